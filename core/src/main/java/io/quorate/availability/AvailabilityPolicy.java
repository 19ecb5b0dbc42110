// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import java.util.Set;

/**
 * What must stay available while nodes are down. {@link RestartSafety} gives the same answer for the same state and policy.
 *
 * @param level what must be true of nodes and partitions
 * @param isrMargin in-sync replicas that must stay beyond {@code min.insync.replicas}, 0 or more
 * @param quorumRule what must be true of the controllers
 * @param interruptibleTopics topics whose partitions may be offline, or refuse {@code acks=all}, meanwhile
 */
public record AvailabilityPolicy(Level level, int isrMargin, QuorumRule quorumRule, Set<String> interruptibleTopics) {
    /** Every partition stays available to {@code acks=all}, no margin, one voter more than the majority, no exceptions. */
    public static final AvailabilityPolicy DEFAULT =
            new AvailabilityPolicy(Level.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAJORITY_AND_ONE_MORE, Set.of());

    /** What must be true of nodes and partitions, from weak to strong. */
    public enum Level {
        /** Every other node is up. */
        READY_FOR_REQUESTS,
        /** As before, and partitions that are available to {@code acks=all} stay so; all keep a leader. */
        HEALTHY_PARTITIONS_STAY_HEALTHY,
        /** As before, and none with a replica on the nodes is under min ISR already: its recovery would be delayed. */
        ALL_PARTITIONS_STAY_HEALTHY,
        /** As before, and every partition of the cluster has its full ISR. */
        FULLY_REPLICATED
    }

    /** How many voters that are caught up must stay when controllers go. Brokers go only while there is a majority. */
    public enum QuorumRule {
        /** One more than the majority, where there are enough voters for that: not with three. */
        MAJORITY_AND_ONE_MORE,
        /** The majority. */
        MAJORITY,
        /** None. */
        MAY_BE_LOST,
        /** There is no quorum: the cluster keeps its metadata in ZooKeeper. */
        ABSENT
    }

    /**
     * Copies the topics and checks the margin.
     *
     * @throws IllegalArgumentException if the margin is negative
     */
    public AvailabilityPolicy {
        interruptibleTopics = Set.copyOf(interruptibleTopics);
        if (isrMargin < 0) {
            throw new IllegalArgumentException("isrMargin must be 0 or more, not " + isrMargin);
        }
    }
}
