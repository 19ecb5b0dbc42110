// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** How soon the nodes of a cluster notice that one of them is gone. */
public enum Timeouts {
    /** Short ones: a killed broker is fenced after about two seconds, and another controller leads soon after. */
    FAST,
    /** None is set: Kafka's own, for tests that show what users get by default. */
    KAFKA_DEFAULTS
}
