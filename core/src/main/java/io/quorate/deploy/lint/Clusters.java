// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.VoterEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Groups the nodes of all files into clusters. Nodes belong together if one tool starts them together, or if they name the same voters or
 * the same ZooKeeper ensemble, in whichever file. Each such fact is a string key, and nodes that share a key are merged.
 */
final class Clusters {
    /** Unrelated files often share this host, as Kafka's samples do, so it links none. Other loopback hosts do link files. */
    static final String HOST_OF_SAMPLES = "localhost";

    private Clusters() {}

    private record Group(Set<String> keys, Set<KafkaNode> nodes) {}

    static List<LintedCluster> of(Manifests found) {
        Map<KafkaNode, String> composeCluster = new HashMap<>();
        found.nodes.stream()
                .filter(node -> node.origin == KafkaNode.Origin.COMPOSE)
                .collect(Collectors.groupingBy(node -> node.project))
                .values()
                .forEach(nodes -> composeCluster.putAll(ComposeClusters.of(nodes, found)));
        Map<String, Set<String>> projectHosts = new HashMap<>();
        composeCluster
                .keySet()
                .forEach(node -> projectHosts
                        .computeIfAbsent(node.project, _ -> new HashSet<>())
                        .addAll(node.hosts));
        return groupBySharedKey(
                        found.nodes,
                        node -> groupingKeys(node, composeCluster.getOrDefault(node, ""), projectHosts, found))
                .stream()
                .map(group -> new LintedCluster(
                        found.nodes.stream().filter(group::contains).toList(), found))
                .toList();
    }

    /** Groups nodes that share a key, directly or through other nodes. */
    static List<Set<KafkaNode>> groupBySharedKey(List<KafkaNode> nodes, Function<KafkaNode, Set<String>> keysOf) {
        List<Group> groups = new ArrayList<>();
        for (KafkaNode node : nodes) {
            Group joined = new Group(new HashSet<>(keysOf.apply(node)), new HashSet<>(Set.of(node)));
            for (Group other : List.copyOf(groups)) {
                if (!Collections.disjoint(other.keys(), joined.keys())) {
                    groups.remove(other);
                    other.keys().addAll(joined.keys());
                    other.nodes().addAll(joined.nodes());
                    joined = other;
                }
            }
            groups.add(joined);
        }
        return groups.stream().map(Group::nodes).toList();
    }

    private static Set<String> groupingKeys(
            KafkaNode node, String composeCluster, Map<String, Set<String>> projectHosts, Manifests found) {
        Set<String> keys = new HashSet<>();
        keys.add(
                switch (node.origin) {
                    case COMPOSE -> "file " + node.project + " " + composeCluster;
                    case FILE -> "file " + node.place.file();
                    case KUBERNETES -> "Kubernetes " + environment(node, found);
                    case STRIMZI -> "Strimzi " + node.cluster;
                });
        if (node.origin == KafkaNode.Origin.KUBERNETES || node.origin == KafkaNode.Origin.STRIMZI) {
            return keys; // names of pods mean something inside one Kubernetes only
        }
        Set<String> hosts = Voters.of(node).stream()
                .map(VoterEntry::host)
                .filter(host -> !host.equals(HOST_OF_SAMPLES))
                .collect(Collectors.toSet());
        // Compose projects that each start all the voters are environments, not parts of one cluster.
        boolean isCopy = projectHosts.values().stream()
                        .filter(own -> own.containsAll(hosts))
                        .count()
                > 1;
        // A single voter host links only properties files. Compose nodes with one stay within their project.
        if ((hosts.size() > 1 && !isCopy) || (hosts.size() == 1 && node.origin == KafkaNode.Origin.FILE)) {
            keys.add("voters "
                    + Voters.of(node).stream().map(VoterEntry::id).sorted().toList() + " "
                    + hosts.stream().sorted().toList());
        }
        if (node.usesZooKeeper()
                && !ZooKeepers.areAllInProject(node, found)
                && !node.value("zookeeper.connect").orElse(HOST_OF_SAMPLES).contains(HOST_OF_SAMPLES)) {
            keys.add("ZooKeeper " + node.value("zookeeper.connect").orElse(""));
        }
        return keys;
    }

    /**
     * Returns the node's directory if another directory has a node of the same name, and otherwise an empty string. Such nodes are copies
     * for different environments, and must not be checked as one cluster.
     */
    private static String environment(KafkaNode node, Manifests found) {
        boolean twice = found.nodes.stream()
                .anyMatch(other -> other.name.equals(node.name)
                        && !PathNames.directory(other.place.file()).equals(PathNames.directory(node.place.file())));
        return twice ? PathNames.directory(node.place.file()) : "";
    }
}
