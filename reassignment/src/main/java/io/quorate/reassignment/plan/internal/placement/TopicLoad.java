// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.ReplicaMap;

/**
 * Counts the replicas of each topic on each broker, so that {@link ReplicaSlots} can enforce the topic cap. If the request has no such cap,
 * nothing is counted and all counts are 0.
 */
final class TopicLoad {
    private static final TopicLoad NOT_COUNTED = new TopicLoad(0, 1);

    private final int brokerCount;

    /** Indexed by topic and then by broker: the number of replicas. A topic's row is created when it is first needed. */
    private final int[][] replicaCounts;

    private TopicLoad(int topicCount, int brokerCount) {
        this.brokerCount = brokerCount;
        this.replicaCounts = new int[topicCount][];
    }

    static TopicLoad forTopicCap(int cap, ReplicaMap cluster) {
        return cap == PlacementTask.NO_CAP
                ? NOT_COUNTED
                : new TopicLoad(cluster.topics().size(), cluster.brokers().size());
    }

    void add(int topic, int broker, int change) {
        if (replicaCounts.length > 0) {
            if (replicaCounts[topic] == null) {
                replicaCounts[topic] = new int[brokerCount];
            }
            replicaCounts[topic][broker] += change;
        }
    }

    int replicaCount(int topic, int broker) {
        return replicaCounts.length == 0 || replicaCounts[topic] == null ? 0 : replicaCounts[topic][broker];
    }
}
