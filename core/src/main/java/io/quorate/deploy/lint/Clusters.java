// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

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
 * Tells which nodes belong together: those that one tool starts at once, and all, in whichever file, that name the same voters or
 * the same ZooKeeper.
 */
final class Clusters {
    private Clusters() {}

    private record Group(Set<String> signs, Set<KafkaNode> nodes) {}

    static List<Cluster> of(Manifests found) {
        Map<KafkaNode, String> ofCompose = new HashMap<>();
        found.nodes.stream()
                .filter(node -> node.origin == KafkaNode.Origin.COMPOSE)
                .collect(Collectors.groupingBy(node -> node.project))
                .values()
                .forEach(nodes -> ofCompose.putAll(ComposeClusters.of(nodes, found)));
        Map<String, Set<String>> projectHosts = new HashMap<>();
        ofCompose.keySet().forEach(node -> projectHosts
                .computeIfAbsent(node.project, any -> new HashSet<>())
                .addAll(node.hosts));
        return joined(found.nodes, node -> signs(node, ofCompose.getOrDefault(node, ""), projectHosts, found)).stream()
                .map(group ->
                        new Cluster(found.nodes.stream().filter(group::contains).toList(), found))
                .toList();
    }

    /** Puts nodes together that share a sign, directly or by others. */
    static List<Set<KafkaNode>> joined(List<KafkaNode> nodes, Function<KafkaNode, Set<String>> signs) {
        List<Group> groups = new ArrayList<>();
        for (KafkaNode node : nodes) {
            Group joined = new Group(new HashSet<>(signs.apply(node)), new HashSet<>(Set.of(node)));
            for (Group other : List.copyOf(groups)) {
                if (!Collections.disjoint(other.signs(), joined.signs())) {
                    groups.remove(other);
                    other.signs().addAll(joined.signs());
                    other.nodes().addAll(joined.nodes());
                    joined = other;
                }
            }
            groups.add(joined);
        }
        return groups.stream().map(Group::nodes).toList();
    }

    private static Set<String> signs(
            KafkaNode node, String ofCompose, Map<String, Set<String>> projectHosts, Manifests found) {
        Set<String> signs = new HashSet<>();
        signs.add(
                switch (node.origin) {
                    case COMPOSE -> "file " + node.project + " " + ofCompose;
                    case FILE -> "file " + node.place.file();
                    case KUBERNETES -> "Kubernetes " + environment(node, found);
                    case STRIMZI -> "Strimzi " + node.cluster;
                });
        if (node.origin == KafkaNode.Origin.KUBERNETES || node.origin == KafkaNode.Origin.STRIMZI) {
            return signs; // names of pods mean something inside one Kubernetes only
        }
        Set<String> hosts = Voter.of(node).stream()
                .map(Voter::host)
                .filter(host -> !host.equals("localhost"))
                .collect(Collectors.toSet());
        // Compose projects that each start all the voters are environments, not parts of one cluster.
        boolean isCopy = projectHosts.values().stream()
                        .filter(own -> own.containsAll(hosts))
                        .count()
                > 1;
        if ((hosts.size() > 1 && !isCopy) || (hosts.size() == 1 && node.origin == KafkaNode.Origin.FILE)) {
            signs.add(
                    "voters " + Voter.of(node).stream().map(Voter::id).sorted().toList() + " "
                            + hosts.stream().sorted().toList());
        }
        if (node.usesZooKeeper()
                && !ZooKeepers.areAmong(node, found)
                && !node.value("zookeeper.connect").orElse("localhost").contains("localhost")) {
            signs.add("ZooKeeper " + node.value("zookeeper.connect").orElse(""));
        }
        return signs;
    }

    /** Sets of the same name in two directories are the same cluster in two environments. */
    private static String environment(KafkaNode node, Manifests found) {
        boolean twice = found.nodes.stream()
                .anyMatch(other -> other.name.equals(node.name)
                        && !PathNames.directory(other.place.file()).equals(PathNames.directory(node.place.file())));
        return twice ? PathNames.directory(node.place.file()) : "";
    }
}
