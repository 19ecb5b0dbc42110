// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that form one Kafka cluster in the linted files. Each {@link Rules} class is run once for each cluster.
 *
 * @param nodes its nodes
 * @param found everything that was read from the files, including Services and other clusters
 * @param brokers the brokers among its nodes; kept, like the workloads, because rules ask for them once per node
 * @param workloads the Kubernetes workloads that hold no nodes of other clusters
 * @param hasAllNodes whether the files are known to hold all nodes. A properties file describes only one node, and a Compose file may be
 *     for one machine of several
 * @param isWhole whether they hold all nodes, and also give each of them its roles or a ZooKeeper ensemble
 */
record LintedCluster(
        List<KafkaNode> nodes,
        Manifests found,
        List<KafkaNode> brokers,
        List<Workload> workloads,
        boolean hasAllNodes,
        boolean isWhole) {
    LintedCluster(List<KafkaNode> nodes, Manifests found) {
        this(
                nodes,
                found,
                nodes.stream().filter(KafkaNode::isBroker).toList(),
                found.workloads.stream()
                        .filter(workload -> nodes.containsAll(workload.nodes()))
                        .toList(),
                holdsAllNodes(nodes, found),
                holdsAllNodes(nodes, found) && nodes.stream().noneMatch(KafkaNode::lacksMode));
    }

    List<KafkaNode> controllers() {
        return nodes.stream().filter(KafkaNode::isController).toList();
    }

    List<KafkaNode> composeNodes() {
        return nodes.stream()
                .filter(node -> node.origin == KafkaNode.Origin.COMPOSE)
                .toList();
    }

    /**
     * Returns the number of brokers, or empty if the files may not hold all of them. A node that lacks its roles counts as a broker, so that
     * a wrong replication factor is reported together with the missing roles.
     */
    OptionalInt exactBrokerCount() {
        return hasAllNodes ? OptionalInt.of(brokers().size()) : OptionalInt.empty();
    }

    /** Returns its nodes and their peers. Files of a dynamic quorum name no voters, but the same bootstrap servers. */
    List<KafkaNode> nodesWithPeers() {
        return withPeers(nodes).distinct().toList();
    }

    /** Returns a lower bound of the number of brokers: its own and their peers, counted by id. */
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
                .filter(servers -> !servers.contains(Clusters.HOST_OF_SAMPLES))
                .collect(Collectors.toSet());
        Stream<KafkaNode> peers = found.nodes.stream()
                .filter(node -> node.value(key).filter(quorums::contains).isPresent());
        return Stream.concat(members.stream(), peers);
    }

    /**
     * Whether every node is a container or Strimzi node whose mode is known or known to be missing, and no Compose service is global or
     * refers to other machines.
     */
    private static boolean holdsAllNodes(List<KafkaNode> nodes, Manifests found) {
        Set<String> here = nodes.stream().flatMap(each -> each.hosts.stream()).collect(Collectors.toSet());
        Set<String> ids =
                nodes.stream().flatMap(each -> each.value("node.id").stream()).collect(Collectors.toSet());
        return !nodes.isEmpty()
                && nodes.stream()
                        .allMatch(node -> node.origin != KafkaNode.Origin.FILE
                                && (node.isSet("process.roles") || node.isSet("zookeeper.connect") || node.lacksMode()))
                && nodes.stream()
                        .noneMatch(node -> node.service.at("deploy", "mode").is("global")
                                || refersToOtherMachines(node, here, ids, found));
    }

    /** Whether a node of Compose names machines that are not in the files. */
    private static boolean refersToOtherMachines(KafkaNode node, Set<String> here, Set<String> ids, Manifests found) {
        if (node.origin != KafkaNode.Origin.COMPOSE) {
            return false;
        }
        if (node.usesZooKeeper()) {
            return !ZooKeepers.areAllInProject(node, found) || ZooKeepers.mayHaveOtherMembers(node, found);
        }
        return Voters.of(node).stream()
                .filter(voter -> !ids.contains(voter.id()) && !here.contains(voter.host()))
                // A loopback address is the container itself, unless that shares another network.
                .filter(voter -> !Hosts.isLoopback(voter.host())
                        || !node.service.at("network_mode").isMissing())
                .anyMatch(voter -> mayBeOtherMachine(node, voter.host()));
    }

    /** Whether the host name may refer to another machine rather than to a service of the same Compose file. */
    static boolean mayBeOtherMachine(KafkaNode node, String host) {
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
