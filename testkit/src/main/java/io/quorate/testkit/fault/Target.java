// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import org.apache.kafka.common.TopicPartition;

/** Selects the node that a fault, such as a crash, affects. The target is resolved to a node when the fault is injected. */
@FunctionalInterface
public interface Target {
    /**
     * Resolves the target against the current state of the cluster.
     *
     * @param cluster the cluster to query
     * @return a node id
     * @throws FaultException if no node matches
     */
    int nodeId(TestCluster cluster);

    /**
     * Returns a target that selects the node with the given id.
     *
     * @param nodeId the id
     * @return the target
     */
    static Target node(int nodeId) {
        return cluster -> cluster.node(nodeId).nodeId();
    }

    /**
     * {@return a target that selects the active controller} This is the leader of the metadata quorum or, in ZooKeeper mode, the broker
     * that was elected as the controller.
     */
    static Target activeController() {
        return cluster -> new Roles(cluster).activeController();
    }

    /**
     * Returns a target that selects the current leader of a partition.
     *
     * @param partition a partition
     * @return the target
     */
    static Target leaderOf(TopicPartition partition) {
        return cluster -> new Roles(cluster).leaderOf(partition);
    }

    /**
     * Returns a target that selects the current leader of a partition.
     *
     * @param topic a topic
     * @param partition the number of one of its partitions
     * @return the target
     */
    static Target leaderOf(String topic, int partition) {
        return leaderOf(new TopicPartition(topic, partition));
    }

    /**
     * Returns a target that selects the current coordinator of a consumer group.
     *
     * @param groupId the id of a group that a client has already used
     * @return the target
     */
    static Target coordinatorOf(String groupId) {
        return cluster -> new Roles(cluster).coordinatorOf(groupId);
    }
}
