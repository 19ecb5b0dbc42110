// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.InheritedConfigs;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster before a change, as it was declared or observed.
 *
 * @param declared the topology from which its files were generated; empty if it was read from the running cluster
 * @param release the release, if known; of an observed one, only the first two numbers
 * @param voters the ids of the quorum's voters
 * @param offline the nodes that are known to be down
 * @param replicas the replication factors that its topics have, or get by default
 */
record Predecessor(
        String clusterId,
        Optional<ClusterTopology> declared,
        Optional<Release> release,
        QuorumKind quorum,
        SortedMap<Integer, FormerNode> nodes,
        Set<Integer> voters,
        Set<Integer> offline,
        Replicas replicas) {

    /**
     * Replication factors.
     *
     * @param ofNewTopics the lowest default of a broker
     * @param ofOffsets that of the topic with the groups' offsets
     * @param highest that of the topic with the most replicas
     */
    record Replicas(int ofNewTopics, int ofOffsets, int highest) {}

    static Predecessor of(ClusterTopology topology) {
        Map<Integer, String> pods = topology.podNames();
        SortedMap<Integer, FormerNode> nodes = new TreeMap<>();
        topology.nodes()
                .forEach((id, node) -> nodes.put(
                        id,
                        new FormerNode(
                                node.roles(),
                                node.rack(),
                                endpoints(topology, node),
                                Optional.ofNullable(pods.get(id)),
                                topology.nodeProperties(id),
                                Set.of(),
                                topicDefaults(topology.nodeProperties(id)),
                                Map.of(),
                                Map.of())));
        int usual = topology.durability().replicationFactor();
        int internal = topology.durability().internalReplicationFactor();
        return new Predecessor(
                topology.clusterId(),
                Optional.of(topology),
                Optional.of(topology.release()),
                topology.quorum(),
                nodes,
                voters(topology),
                Set.of(),
                new Replicas(usual, internal, Math.min(topology.brokers().size(), Math.max(usual, internal))));
    }

    static Map<String, ConfigValue> topicDefaults(Map<String, String> file) {
        Map<String, ConfigValue> values = new TreeMap<>();
        file.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.STATIC_BROKER)));
        return InheritedConfigs.withSources(new ConfigSet(values));
    }

    Origin origin(TopologyNode node) {
        FormerNode former = nodes.get(node.nodeId());
        if (former == null) {
            return Origin.DECLARED;
        } else if (declared.isPresent()) {
            return RunningNodes.origin(declared.get(), declared.get().node(node.nodeId()));
        }
        boolean mayBeGenerated = !former.hasProperties()
                || Stream.of(
                                "default.replication.factor",
                                "unclean.leader.election.enable",
                                "auto.create.topics.enable")
                        .allMatch(key -> former.properties().containsKey(key)
                                || former.unknownKeys().contains(key));
        // The restart of an earlier change may have added these keys.
        return mayBeGenerated && node.origin != Origin.OWN_FILES ? Origin.RUNNING : Origin.OWN_FILES;
    }

    boolean hasControllerProperties() {
        return nodes.values().stream()
                .anyMatch(node -> node.hasProperties() && node.roles().contains(NodeRole.CONTROLLER));
    }

    static Set<Integer> voters(ClusterTopology topology) {
        return topology.controllers().stream().map(TopologyNode::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }

    static Map<String, Endpoint> endpoints(ClusterTopology topology, TopologyNode node) {
        Map<String, Endpoint> endpoints = new TreeMap<>();
        topology.listeners(node).forEach(listener -> endpoints.put(listener.name(), topology.endpoint(node, listener)));
        return endpoints;
    }

    /** Returns the namespace of its pods, if its addresses show that it runs from generated Kubernetes manifests. */
    Optional<String> namespace() {
        return nodes.values().stream()
                .flatMap(node -> node.endpoints().values().stream())
                .flatMap(endpoint -> Pods.Address.of(endpoint.host()).stream())
                .map(Pods.Address::namespace)
                .findFirst();
    }
}
