// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/**
 * The partition health required before nodes are stopped, from weakest to strongest. Each level includes the requirements of the weaker
 * ones. The first four follow Cloudera Manager's rolling restart check levels.
 */
public enum SafetyLevel {
    /**
     * Nothing is checked, not even the quorum. Use this level only for a cluster without clients: otherwise it causes outages and, with
     * unclean leader election, data loss.
     */
    NONE,
    /** No node is unexpectedly down, and a majority of the quorum remains caught up. */
    READY_FOR_REQUESTS,
    /**
     * Every partition that accepts {@code acks=all} writes now continues to accept them. Partitions that are under min ISR already are
     * ignored, even those with a replica on the nodes being stopped, as long as they keep a leader.
     */
    HEALTHY_PARTITIONS_STAY_HEALTHY,
    /**
     * In addition, no partition with a replica on the nodes being stopped is under min ISR already: taking another of its replicas away
     * would delay its recovery. The default.
     */
    ALL_PARTITIONS_STAY_HEALTHY,
    /** In addition, every partition of the cluster has its full ISR. */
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
