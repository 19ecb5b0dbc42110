// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.cluster.Topic;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes of a cluster and the role of each: broker, controller or combined. The roles are derived from the registered brokers, the
 * members of the metadata quorum and the controllers that the request names. The planner orders the restarts by these roles, and the
 * preflight checks use them to find the nodes that a request restarts.
 *
 * @param roles roles by node id, in ascending order of ids
 */
public record ClusterNodes(Map<Integer, NodeRole> roles) {
    public static ClusterNodes of(UpgradeSurvey survey, Set<Integer> namedControllers) {
        ClusterState state = survey.state();
        Map<Integer, NodeRole> roles = new TreeMap<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            roles.put(broker.nodeId(), NodeRole.BROKER);
        }
        Optional<MetadataQuorum> quorum = state.quorum().value();
        quorum.ifPresent(observedQuorum -> {
            observedQuorum.voters().stream().map(QuorumReplica::nodeId).forEach(node -> addControllerRole(roles, node));
            // An observer fetches the metadata log without a vote, as every dedicated broker does. An observer that has
            // no role yet is not a listed broker, so it is taken to be a controller.
            observedQuorum.observers().stream()
                    .filter(observer -> isObserverAlive(survey, observedQuorum, observer))
                    .map(QuorumReplica::nodeId)
                    .forEach(node -> roles.putIfAbsent(node, NodeRole.CONTROLLER));
        });
        namedControllers.forEach(node -> addControllerRole(roles, node));
        // Before Kafka 4.0 a broker that is down is not listed, so a combined node would look like a dedicated
        // controller. The replicas that are assigned to it show that it is a broker too.
        if (roles.containsValue(NodeRole.CONTROLLER)) {
            state.topics().orElse(Map.of()).values().forEach(topic -> markReplicaHostsAsCombined(roles, topic));
        }
        return new ClusterNodes(roles);
    }

    /**
     * Whether an observer of the quorum still runs. The lifecycle's status decides if it is known; otherwise the observer must be caught
     * up. Being listed is not enough: the leader lists an observer for five minutes after its last fetch, and a roll must not start a
     * decommissioned broker again.
     */
    private static boolean isObserverAlive(UpgradeSurvey survey, MetadataQuorum quorum, QuorumReplica observer) {
        NodeStatus status = survey.statuses().get(observer.nodeId());
        if (status != null && status.state() != ProcessState.UNKNOWN) {
            return !status.isStopped();
        }
        return quorum.isCaughtUp(observer, QuorumImpact.TOLERANCE);
    }

    /** Changes the role of each controller that hosts a replica of the topic to combined. */
    private static void markReplicaHostsAsCombined(Map<Integer, NodeRole> roles, Topic topic) {
        for (int index = 0; index < topic.partitionCount(); index++) {
            for (int position = 0; position < topic.replicationFactor(index); position++) {
                roles.replace(topic.replica(index, position), NodeRole.CONTROLLER, NodeRole.COMBINED);
            }
        }
    }

    /** Records that the node is a controller. If it is already known as a broker, it becomes a combined node. */
    private static void addControllerRole(Map<Integer, NodeRole> roles, int node) {
        roles.merge(
                node,
                NodeRole.CONTROLLER,
                (knownRole, addedRole) -> knownRole == NodeRole.CONTROLLER ? knownRole : NodeRole.COMBINED);
    }

    /** The ids of the nodes that the request restarts, in ascending order. */
    public Set<Integer> restartedBy(UpgradeRequest request) {
        Set<Integer> restarted = new TreeSet<>(roles.keySet());
        restarted.removeIf(node -> !Changes.restarts(request, node, roles.getOrDefault(node, NodeRole.BROKER)));
        return restarted;
    }

    public List<Integer> nodeIdsWithRole(NodeRole role) {
        return roles.entrySet().stream()
                .filter(entry -> entry.getValue() == role)
                .map(Map.Entry::getKey)
                .toList();
    }
}
