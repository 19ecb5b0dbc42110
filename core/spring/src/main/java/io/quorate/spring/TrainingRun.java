// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * A run that only fills the JVM's AOT cache, usually while an image is built and there is no Kafka. Spring ends it before any listener starts,
 * so a cluster that cannot be reached is no reason to fail it. A cluster that responds is checked, because {@code KafkaAdmin} changes it.
 */
final class TrainingRun {
    private TrainingRun() {}

    static boolean isActive() {
        return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
                SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
    }
}
