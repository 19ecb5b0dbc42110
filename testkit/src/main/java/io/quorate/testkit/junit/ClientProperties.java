// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Configures a producer or consumer that JUnit injects, as in {@code @ClientProperties("linger.ms=5") Producer<..> p}. */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClientProperties {
    /** {@return the Kafka client configs, each as {@code key=value}} They override the testkit's defaults. */
    String[] value();
}
