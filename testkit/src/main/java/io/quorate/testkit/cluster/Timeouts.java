// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** How quickly the nodes of a cluster detect a failed peer. */
public enum Timeouts {
    /** Short timeouts: a killed broker is fenced after about two seconds, and controller failover follows soon after. */
    FAST,
    /** Kafka's default timeouts, for tests of the behavior that users get by default. */
    KAFKA_DEFAULTS
}
