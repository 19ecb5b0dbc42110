// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.util.Arrays;

/** The state of a group. This enum mirrors Kafka's {@code GroupState}, but works with every version of kafka-clients. */
public enum GroupPhase {
    /** The coordinator reported no state, or an unrecognized one. */
    UNKNOWN("Unknown"),
    /** The coordinator is waiting for the members to rejoin. */
    PREPARING_REBALANCE("PreparingRebalance"),
    /** The members have joined and are waiting for their assignments. */
    COMPLETING_REBALANCE("CompletingRebalance"),
    /** Every member has its assignment. */
    STABLE("Stable"),
    /** The group no longer exists. */
    DEAD("Dead"),
    /** The group has no members, but may have committed offsets. */
    EMPTY("Empty"),
    /** The coordinator is computing the target assignment (KIP-848). */
    ASSIGNING("Assigning"),
    /** Members are revoking and acquiring partitions to reach the target assignment (KIP-848). */
    RECONCILING("Reconciling"),
    /** A streams group is not ready, for example because a topic is missing (KIP-1071). */
    NOT_READY("NotReady");

    private final String kafkaName;

    GroupPhase(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    /**
     * Parses Kafka's name for a group state.
     *
     * @param kafkaName for example {@code PreparingRebalance}, case-insensitive
     * @return the phase; {@code UNKNOWN} if the name is not recognized
     */
    public static GroupPhase parse(String kafkaName) {
        return Arrays.stream(values())
                .filter(phase -> phase.kafkaName.equalsIgnoreCase(kafkaName))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** {@return Kafka's name for the state, for example {@code PreparingRebalance}} */
    @Override
    public String toString() {
        return kafkaName;
    }
}
