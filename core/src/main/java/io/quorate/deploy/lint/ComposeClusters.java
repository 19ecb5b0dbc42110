// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells the clusters of one Compose file apart. Nodes belong together that name the same controller or ZooKeeper, or one that names
 * another; so three brokers that each name only themselves are three clusters to Kafka. That may be a mistake, so they are only taken
 * for what they are if nothing in them expects more brokers.
 */
final class ComposeClusters {
    private static final List<String> EXPECT_OTHERS = List.of(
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
        nodes.forEach(node -> links.put(node, links(node, found)));
        List<Set<KafkaNode>> clusters = Clusters.joined(nodes, links::get);
        boolean apart = nodes.stream().allMatch(ComposeClusters::namesItsQuorum)
                && clusters.stream().allMatch(ComposeClusters::hasItsQuorum)
                && (haveIdsOfTheirOwn(clusters) || clusters.stream().allMatch(ComposeClusters::isComplete));
        Map<KafkaNode, String> names = new HashMap<>();
        for (int i = 0; i < clusters.size(); i++) {
            String name = apart ? "cluster " + i : "";
            clusters.get(i).forEach(node -> names.put(node, name));
        }
        return names;
    }

    private static boolean namesItsQuorum(KafkaNode node) {
        return node.usesZooKeeper() || !Voter.hosts(node).isEmpty();
    }

    /** Brokers alone are no cluster: one that looks for the controller at localhost belongs to the others. */
    private static boolean hasItsQuorum(Set<KafkaNode> cluster) {
        return cluster.stream().anyMatch(node -> node.usesZooKeeper() || node.isController());
    }

    private static Set<String> links(KafkaNode node, Manifests found) {
        if (node.usesZooKeeper()) {
            return ZooKeepers.ensemble(node, found);
        }
        Set<String> hosts = new HashSet<>(node.hosts);
        hosts.addAll(Voter.hosts(node));
        hosts.remove("localhost");
        return hosts;
    }

    /** Ids differ between all clusters, and not within one. */
    private static boolean haveIdsOfTheirOwn(List<Set<KafkaNode>> clusters) {
        Set<String> ids = new HashSet<>();
        for (Set<KafkaNode> cluster : clusters) {
            Set<String> own = new HashSet<>();
            cluster.forEach(
                    node -> own.add(node.clusterId.flatMap(Setting::value).orElse("")));
            if (own.size() != 1 || own.contains("") || !ids.addAll(own)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isComplete(Set<KafkaNode> cluster) {
        long brokers = cluster.stream().filter(KafkaNode::isBroker).count();
        return cluster.stream()
                .allMatch(node -> node.isSet(EXPECT_OTHERS.get(1))
                        && EXPECT_OTHERS.stream()
                                .noneMatch(key -> node.number(key).orElse(0) > brokers));
    }
}
