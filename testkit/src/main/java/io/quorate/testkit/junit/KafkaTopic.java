// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Creates a topic for a test. An annotated {@code String} parameter receives the topic's name. An annotated {@code Workload} parameter
 * receives test producers and consumers that use the topic. The topic exists and all its replicas are in sync when the test begins.
 *
 * <p>The name consists of the given prefix, the test's name and a number, so that tests that use the same cluster never share a topic.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface KafkaTopic {
    /**
     * {@return the prefix of the topic name} The prefix may contain letters, digits, {@code .}, {@code _} and {@code -}. The default is the
     * parameter's name. If the test was compiled without {@code -parameters}, that name is {@code arg0}, {@code arg1} and so on.
     */
    String value() default "";

    /** {@return the number of partitions; at least 1} The default is 1. */
    int partitions() default 1;

    /** {@return the replication factor} The default is 0, which stands for the number of brokers, up to 3. */
    int replicas() default 0;

    /** {@return the Kafka topic configs, each as {@code key=value}} If none are set, the cluster's defaults apply. */
    String[] properties() default {};
}
