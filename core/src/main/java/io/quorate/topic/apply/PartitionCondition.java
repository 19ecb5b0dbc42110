// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

/**
 * The partition filters of {@code kafka-topics.sh --describe}, with the script's meaning. They overlap, whereas {@code Quorate.health()}
 * reports a partition without a leader only as offline.
 *
 * <p>Unlike these filters, health never counts a full ISR as being at its minimum, {@code Partition.isUnderMinIsr} uses
 * the value that brokers enforce, and {@code Partition.isUnderReplicated()} compares with the target of a reassignment.
 */
public enum PartitionCondition {
    /** The partition has no leader. */
    UNAVAILABLE,
    /** Its ISR is smaller than its replica list, not counting the replicas that a reassignment is adding. */
    UNDER_REPLICATED,
    /** It has no leader, or its ISR is smaller than the configured {@code min.insync.replicas}. */
    UNDER_MIN_ISR,
    /** Its ISR has exactly {@code min.insync.replicas} members, even if that is all of its replicas. */
    AT_MIN_ISR
}
