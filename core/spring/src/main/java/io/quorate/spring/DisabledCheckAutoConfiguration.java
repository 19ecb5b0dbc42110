// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Defines an empty bean {@code quorateTopics} if the start-up check is turned off, so that an application with
 * {@code @DependsOn("quorateTopics")} still starts.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
final class DisabledCheckAutoConfiguration {
    /** Has a type of its own, so that it is no candidate for any of the application's dependencies. */
    static final class DisabledCheck {}

    @Bean(TopicsBeforeClients.CHECK)
    @ConditionalOnMissingBean(name = TopicsBeforeClients.CHECK)
    DisabledCheck quorateTopics() {
        return new DisabledCheck();
    }
}
