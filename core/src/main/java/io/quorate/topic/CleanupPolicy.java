// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/** The values of the topic config {@code cleanup.policy}. */
public enum CleanupPolicy {
    /** Deletes records that exceed the retention time or size. This is Kafka's default. */
    DELETE("delete"),
    /** Retains the latest record of each key. */
    COMPACT("compact"),
    /** Compacts the log, and also deletes records that exceed the retention time or size. */
    COMPACT_AND_DELETE("compact,delete");

    private final String value;

    CleanupPolicy(String value) {
        this.value = value;
    }

    String value() {
        return value;
    }
}
