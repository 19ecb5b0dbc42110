// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Creates a topic for a test. An annotated {@code String} parameter receives the topic's name, and an annotated {@code Workload} parameter
 * writes to it. The topic exists and all its replicas are in sync when the test begins.
 *
 * <p>The name consists of the given prefix, the test's name and a number, so that no two tests of a cluster share a topic.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface KafkaTopic {
    /**
     * Returns the prefix of the topic name.
     *
     * @return letters, digits, {@code .}, {@code _} and {@code -}. If not set, the parameter's name where the compiler keeps
     *     it ({@code -parameters}), else {@code arg0} and so on
     */
    String value() default "";

    /**
     * Returns the number of partitions.
     *
     * @return 1 or more. If not set, 1
     */
    int partitions() default 1;

    /**
     * Returns the replication factor.
     *
     * @return 1 or more, or 0 for as many as there are brokers, but at most 3. If not set, 0
     */
    int replicas() default 0;

    /**
     * Returns the topic configs.
     *
     * @return Kafka topic configs, each as {@code key=value}. If not set, the cluster's defaults apply
     */
    String[] properties() default {};
}
