// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/** The values of the topic config {@code cleanup.policy}. */
public enum CleanupPolicy {
    /** Deletes records beyond the retention. This is Kafka's default. */
    DELETE("delete"),
    /** Retains the latest record of each key. */
    COMPACT("compact"),
    /** Compacts, and also deletes records beyond the retention. */
    COMPACT_AND_DELETE("compact,delete");

    private final String value;

    CleanupPolicy(String value) {
        this.value = value;
    }

    String value() {
        return value;
    }
}
