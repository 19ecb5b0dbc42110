// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import java.util.Set;

/**
 * The availability required while nodes are down. {@link RestartSafety} uses this policy to decide whether nodes can be stopped. The same
 * cluster state and policy always give the same decision.
 *
 * @param level the requirement for nodes and partitions
 * @param isrMargin how many in-sync replicas each partition must keep in addition to {@code min.insync.replicas}; must not be negative
 * @param quorumRule the requirement for the metadata quorum
 * @param interruptibleTopics topics whose partitions may be offline, or refuse {@code acks=all}, while the nodes are down
 */
public record AvailabilityPolicy(Level level, int isrMargin, QuorumRule quorumRule, Set<String> interruptibleTopics) {
    /**
     * The default policy: every partition must keep accepting {@code acks=all} writes, and the quorum must meet
     * {@link QuorumRule#MAJORITY_AND_ONE_MORE}. The ISR margin is 0, and no topic is exempt.
     */
    public static final AvailabilityPolicy DEFAULT =
            new AvailabilityPolicy(Level.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAJORITY_AND_ONE_MORE, Set.of());

    /** The requirement for nodes and partitions, from weakest to strongest. Each level includes the previous ones. */
    public enum Level {
        /** All nodes must be up, apart from those being stopped. */
        READY_FOR_REQUESTS,
        /** In addition, partitions that accept {@code acks=all} writes must continue to do so, and all partitions must keep a leader. */
        HEALTHY_PARTITIONS_STAY_HEALTHY,
        /**
         * In addition, the nodes to be stopped must not host a replica of a partition that is already under min ISR. Stopping them would
         * delay the recovery of that partition.
         */
        ALL_PARTITIONS_STAY_HEALTHY,
        /** In addition, every partition in the cluster must have a full ISR. */
        FULLY_REPLICATED
    }

    /**
     * How many caught-up voters must remain when controllers stop. If only brokers stop, every rule except {@link #ABSENT} requires that a
     * majority of the voters is caught up.
     */
    public enum QuorumRule {
        /** One voter more than a majority must remain, if the quorum is large enough; with three voters, a majority suffices. */
        MAJORITY_AND_ONE_MORE,
        /** A majority of the voters must remain. */
        MAJORITY,
        /** No voter has to remain: the quorum may be lost. */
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
