// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test once for each of the given Kafka releases. On a method, this annotation replaces {@code @Test}. If this annotation is on a
 * class, all tests and nested classes run on one release before any test runs on the next release. JUnit calls the class's
 * {@code @BeforeAll} and {@code @AfterAll} methods only once, and no cluster is injected into them. Needs JUnit 5.13 or later.
 *
 * <pre>{@code
 * @KafkaVersions({"3.9.2", "4.3.1"})
 * void readsWhatItWrote(TestCluster cluster, @KafkaTopic String orders) { ... }
 * }</pre>
 *
 * <p>Other cluster settings come from the nearest {@link KafkaTest}. If that {@code KafkaTest} is on a class, the tests of the class share
 * one cluster per release until the last test ends. If it is on the method, each invocation gets its own cluster. If there is no
 * {@code KafkaTest}, the default settings apply, and tests share a cluster only if {@code KafkaVersions} is on a class.
 *
 * <p>A method or nested class cannot declare releases if its enclosing class already does. This annotation can be used as a meta-annotation
 * to define a team's standard releases.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@TestTemplate
@ClassTemplate
@ExtendWith(KafkaVersionsProvider.class)
public @interface KafkaVersions {
    /** {@return the Kafka releases, such as {@code 3.9.2}, in the order in which the test runs on them} At least one is required. */
    String[] value();
}
