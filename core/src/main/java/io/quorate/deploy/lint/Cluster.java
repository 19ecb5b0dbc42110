// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of one cluster, and all that was read.
 *
 * @param nodes its nodes
 * @param found everything, for what is around them
 * @param brokers the brokers among its nodes; kept, like the workloads, because rules ask for them once per node
 * @param workloads the Kubernetes workloads that hold no nodes of other clusters
 * @param isWhole whether the files hold all nodes: one file of properties is one node, and one Compose file may be for one machine
 */
record Cluster(
        List<KafkaNode> nodes, Manifests found, List<KafkaNode> brokers, List<Workload> workloads, boolean isWhole) {
    Cluster(List<KafkaNode> nodes, Manifests found) {
        this(
                nodes,
                found,
                nodes.stream().filter(KafkaNode::isBroker).toList(),
                found.workloads.stream()
                        .filter(workload -> nodes.containsAll(workload.nodes()))
                        .toList(),
                areAll(nodes, found));
    }

    List<KafkaNode> controllers() {
        return nodes.stream().filter(KafkaNode::isController).toList();
    }

    List<KafkaNode> ofCompose() {
        return nodes.stream()
                .filter(node -> node.origin == KafkaNode.Origin.COMPOSE)
                .toList();
    }

    /** How many brokers there are, if these are all: then advice can be given that they can bear. */
    OptionalInt size() {
        return isWhole() ? OptionalInt.of(brokers().size()) : OptionalInt.empty();
    }

    /** Returns its nodes and their peers. Files of a dynamic quorum name no voters, but the same bootstrap servers. */
    List<KafkaNode> nodesWithPeers() {
        return withPeers(nodes).distinct().toList();
    }

    /** The least number of brokers. */
    int knownBrokers() {
        return (int) withPeers(brokers)
                .filter(KafkaNode::isBroker)
                .map(node ->
                        node.value("node.id").or(() -> node.value("broker.id")).orElse(node.name))
                .distinct()
                .count();
    }

    private Stream<KafkaNode> withPeers(List<KafkaNode> members) {
        String key = "controller.quorum.bootstrap.servers";
        Set<String> quorums = members.stream()
                .flatMap(node -> node.value(key).stream())
                .filter(servers -> !servers.contains("localhost"))
                .collect(Collectors.toSet());
        Stream<KafkaNode> peers = found.nodes.stream()
                .filter(node -> node.value(key).filter(quorums::contains).isPresent());
        return Stream.concat(members.stream(), peers);
    }

    private static boolean areAll(List<KafkaNode> nodes, Manifests found) {
        Set<String> here = nodes.stream().flatMap(each -> each.hosts.stream()).collect(Collectors.toSet());
        Set<String> ids =
                nodes.stream().flatMap(each -> each.value("node.id").stream()).collect(Collectors.toSet());
        return !nodes.isEmpty()
                && nodes.stream()
                        .allMatch(node -> node.origin != KafkaNode.Origin.FILE
                                && (node.isSet("process.roles") || node.isSet("zookeeper.connect")))
                && nodes.stream()
                        .noneMatch(node ->
                                node.service.at("deploy", "mode").is("global") || knowsOthers(node, here, ids, found));
    }

    /** Whether a node of Compose names machines that are not in the files. */
    private static boolean knowsOthers(KafkaNode node, Set<String> here, Set<String> ids, Manifests found) {
        if (node.origin != KafkaNode.Origin.COMPOSE) {
            return false;
        }
        if (node.usesZooKeeper()) {
            return !ZooKeepers.areAmong(node, found) || ZooKeepers.mayHaveOtherMembers(node, found);
        }
        return Voter.of(node).stream()
                .filter(voter -> !ids.contains(voter.id()) && !here.contains(voter.host()))
                .anyMatch(voter -> isElsewhere(node, voter.host()));
    }

    /** Whether a name leads to a machine rather than to a service of the same file. */
    static boolean isElsewhere(KafkaNode node, String host) {
        Yaml hosts = node.service.at("extra_hosts");
        return host.contains(".")
                || node.service.at("network_mode").is("host")
                || hosts.entries().containsKey(host)
                || hosts.items().stream()
                        .anyMatch(item -> item.textOr("").split("[:=]", 2)[0].equals(host));
    }

    Optional<Manifests.Resource> resource(String kind, String name) {
        return found.resource(kind, name);
    }

    List<Manifests.Resource> resources(String kind) {
        return found.resources(kind);
    }
}
