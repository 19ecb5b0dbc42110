// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

/**
 * The partition filters of {@code kafka-topics.sh --describe}. Each has the same meaning as in that script. A partition can match several
 * filters. For example, a partition without a leader is both {@link #UNAVAILABLE} and {@link #UNDER_MIN_ISR}.
 *
 * <p>Other parts of Quorate define these conditions differently. {@code Quorate.health()} reports a partition without a leader only as
 * offline, and never reports a partition as at min ISR if all its replicas are in sync. {@code Partition.isUnderMinIsr} caps the min ISR at
 * the number of replicas, as brokers do since Kafka 3.7. {@code Partition.isUnderReplicated()} compares the ISR with the target replicas of
 * an ongoing reassignment.
 */
public enum PartitionCondition {
    /** The partition has no leader. */
    UNAVAILABLE,
    /** The partition's ISR is smaller than its replica list, not counting the replicas that a reassignment is adding. */
    UNDER_REPLICATED,
    /** The partition has no leader, or its ISR is smaller than the configured {@code min.insync.replicas}. */
    UNDER_MIN_ISR,
    /** The partition's ISR has exactly {@code min.insync.replicas} members, even if that is all of its replicas. */
    AT_MIN_ISR
}
