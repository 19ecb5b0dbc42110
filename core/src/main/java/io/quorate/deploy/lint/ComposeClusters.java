// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Hosts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Splits the nodes of one Compose project into clusters, for {@link Clusters}. Nodes are grouped by the controllers or the ZooKeeper
 * ensemble that they name, so three nodes that each name only themselves form three groups.
 *
 * <p>Such a split may come from a mistake in a voter list. The groups therefore count as separate clusters only if every node names its
 * quorum, every group has one, and either each group has its own cluster id or none needs more brokers than it has. Otherwise all nodes are
 * checked as one cluster.
 */
final class ComposeClusters {
    private static final List<String> REPLICA_COUNT_KEYS = List.of(
            "default.replication.factor",
            "offsets.topic.replication.factor",
            "transaction.state.log.replication.factor",
            "min.insync.replicas");

    private ComposeClusters() {}

    /**
     * Names the cluster of each node.
     *
     * @param nodes all of one file
     * @return the same name for nodes of the same cluster
     */
    static Map<KafkaNode, String> of(List<KafkaNode> nodes, Manifests found) {
        Map<KafkaNode, Set<String>> links = new HashMap<>();
        nodes.forEach(node -> links.put(node, groupingKeys(node, found)));
        List<Set<KafkaNode>> clusters = Clusters.groupBySharedKey(nodes, links::get);
        boolean areSeparate = nodes.stream().allMatch(ComposeClusters::namesItsQuorum)
                && clusters.stream().allMatch(ComposeClusters::hasItsQuorum)
                && (haveIdsOfTheirOwn(clusters) || clusters.stream().allMatch(ComposeClusters::hasEnoughBrokers));
        Map<KafkaNode, String> names = new HashMap<>();
        for (int i = 0; i < clusters.size(); i++) {
            String name = areSeparate ? "cluster " + i : "";
            clusters.get(i).forEach(node -> names.put(node, name));
        }
        return names;
    }

    private static boolean namesItsQuorum(KafkaNode node) {
        return node.usesZooKeeper() || !Voters.hosts(node).isEmpty();
    }

    /**
     * A group of brokers without a controller or ZooKeeper is not a cluster. For example, a broker that lists localhost as its controller
     * by mistake belongs to the other nodes.
     */
    private static boolean hasItsQuorum(Set<KafkaNode> cluster) {
        return cluster.stream().anyMatch(node -> node.usesZooKeeper() || node.isController());
    }

    private static Set<String> groupingKeys(KafkaNode node, Manifests found) {
        if (node.usesZooKeeper()) {
            return ZooKeepers.ensembleKeys(node, found);
        }
        Set<String> hosts = new HashSet<>(node.hosts);
        hosts.addAll(Voters.hosts(node));
        // A loopback address links only containers that share a network: the host's, or that of a service.
        boolean hadLoopback = hosts.removeIf(Hosts::isLoopback);
        String mode = node.service.at("network_mode").textOr("");
        if (hadLoopback && (mode.equals("host") || mode.contains(":"))) {
            hosts.add(mode.substring(mode.indexOf(':') + 1));
        }
        return hosts;
    }

    /** Ids differ between all clusters, and not within one. */
    private static boolean haveIdsOfTheirOwn(List<Set<KafkaNode>> clusters) {
        Set<String> ids = new HashSet<>();
        for (Set<KafkaNode> cluster : clusters) {
            Set<String> own = new HashSet<>();
            cluster.forEach(
                    node -> own.add(node.clusterId.flatMap(LintedSetting::value).orElse("")));
            if (own.size() != 1 || own.contains("") || !ids.addAll(own)) {
                return false;
            }
        }
        return true;
    }

    /** Whether every node sets {@code offsets.topic.replication.factor}, and no replication factor or min ISR exceeds the brokers. */
    private static boolean hasEnoughBrokers(Set<KafkaNode> cluster) {
        long brokers = cluster.stream().filter(KafkaNode::isBroker).count();
        return cluster.stream()
                .allMatch(node -> node.isSet(REPLICA_COUNT_KEYS.get(1))
                        && REPLICA_COUNT_KEYS.stream()
                                .noneMatch(key -> node.number(key).orElse(0) > brokers));
    }
}
