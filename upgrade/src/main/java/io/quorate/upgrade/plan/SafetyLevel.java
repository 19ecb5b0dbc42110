// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/**
 * How healthy the partitions must be before nodes are stopped. The levels are ordered from weakest to strongest. Each level includes the
 * requirements of the weaker ones. The first four follow Cloudera Manager's rolling restart check levels.
 */
public enum SafetyLevel {
    /**
     * Nothing is checked, not even the quorum. Use this level only for a cluster without clients. If the cluster has clients, this level
     * causes outages. If unclean leader election is enabled, this level also causes data loss.
     */
    NONE,
    /** No node is unexpectedly down, and a majority of the quorum remains caught up. */
    READY_FOR_REQUESTS,
    /**
     * Every partition that currently accepts {@code acks=all} writes must continue to accept them. A partition that is already under min
     * ISR does not block the stop, provided that it keeps a leader. That partition may even have a replica on a node that is being stopped.
     */
    HEALTHY_PARTITIONS_STAY_HEALTHY,
    /**
     * In addition to the requirements of the weaker levels, the nodes being stopped must not host a partition that is already under min
     * ISR. Stopping another replica would delay the recovery of that partition. This level is the default.
     */
    ALL_PARTITIONS_STAY_HEALTHY,
    /** In addition to the requirements of the weaker levels, every replica in the cluster must be in sync. */
    FULLY_REPLICATED;

    /**
     * Returns whether this level includes the requirements of another.
     *
     * @param other the level to compare with
     * @return {@code true} if it is the same or stronger
     */
    public boolean demands(SafetyLevel other) {
        return compareTo(other) >= 0;
    }
}
