// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.InheritedConfigs;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster before a topology change, with which {@link TopologyChange#between} compares the new topology. A predecessor is either
 * <i>declared</i>, which {@link #of} derives from an earlier topology, or <i>observed</i>, which {@link ObservedPredecessor} reads from the
 * running cluster. A declared one has complete files, but knows no dynamic configs and no nodes that are down. An observed one has only
 * what the cluster reports.
 *
 * @param declared the topology from which its files were generated; empty if the predecessor is observed
 * @param release the Kafka release, if known; for an observed predecessor, only the major and minor version are meaningful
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
     * The replication factors of the cluster. For a declared predecessor, they are inferred from its defaults.
     *
     * @param ofNewTopics the lowest {@code default.replication.factor} of any broker
     * @param ofOffsets the replication factor of {@code __consumer_offsets}, or its configured one if that topic was not observed
     * @param highest the highest replication factor of any topic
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
        int defaultReplicas = topology.durability().replicationFactor();
        int internalReplicas = topology.durability().internalReplicationFactor();
        return new Predecessor(
                topology.clusterId(),
                Optional.of(topology),
                Optional.of(topology.release()),
                topology.quorum(),
                nodes,
                controllerIds(topology),
                Set.of(),
                new Replicas(
                        defaultReplicas,
                        internalReplicas,
                        Math.min(topology.brokers().size(), Math.max(defaultReplicas, internalReplicas))));
    }

    /** Returns the values that topics inherit from a properties file, by topic-level key. Kafka's own defaults are not included. */
    static Map<String, ConfigValue> topicDefaults(Map<String, String> file) {
        Map<String, ConfigValue> values = new TreeMap<>();
        file.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.STATIC_BROKER)));
        return InheritedConfigs.topicDefaultsWithSources(new ConfigSet(values));
    }

    /** Decides whether a node of the given id exists in a running cluster, and if so, whether it may run from generated files. */
    Origin origin(TopologyNode node) {
        FormerNode former = nodes.get(node.nodeId());
        if (former == null) {
            return Origin.DECLARED;
        } else if (declared.isPresent()) {
            return GeneratedFileGuard.effectiveOrigin(
                    declared.get(), declared.get().node(node.nodeId()));
        }
        // Every generated file has these three keys. A file that cannot be read may have them too.
        boolean mayBeGenerated = !former.hasKnownProperties()
                || Stream.of(
                                "default.replication.factor",
                                "unclean.leader.election.enable",
                                "auto.create.topics.enable")
                        .allMatch(key -> former.properties().containsKey(key)
                                || former.keysWithUnknownValue().contains(key));
        // A node that an earlier change found to have its own files stays so: that change's restart may have added the
        // keys.
        return mayBeGenerated && node.origin != Origin.OWN_FILES ? Origin.RUNNING : Origin.OWN_FILES;
    }

    /** Returns whether the settings of any controller are known. In an observed cluster, that takes a combined node. */
    boolean hasKnownControllerProperties() {
        return nodes.values().stream()
                .anyMatch(node -> node.hasKnownProperties() && node.roles().contains(ProcessRole.CONTROLLER));
    }

    static Set<Integer> controllerIds(ClusterTopology topology) {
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
