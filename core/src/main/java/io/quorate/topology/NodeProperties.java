// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives the static configuration of a node from its topology. */
final class NodeProperties {
    /** With this, a controller adds itself to the voters, and replaces the entry of its lost disk. */
    static final String AUTO_JOIN = "controller.quorum.auto.join.enable";

    private NodeProperties() {}

    static Map<String, String> of(ClusterTopology topology, TopologyNode node) {
        Map<String, String> all = new LinkedHashMap<>();
        if (topology.quorum() == QuorumKind.ZOOKEEPER) {
            all.put("broker.id", String.valueOf(node.nodeId()));
            all.put("zookeeper.connect", topology.zooKeeper().orElseThrow());
        } else {
            quorum(topology, node, all);
        }
        listeners(topology, node, all);
        all.put("log.dirs", String.join(",", node.logDirs()));
        if (node.isBroker()) {
            node.rack().ifPresent(rack -> all.put("broker.rack", rack));
        }
        all.putAll(topology.durability().brokerConfigs(topology.release()));
        topology.security().ifPresent(security -> new SecurityProperties(topology, security).addTo(all));
        all.putAll(topology.properties());
        if (!node.isController() && Boolean.parseBoolean(all.get(AUTO_JOIN))) {
            // Kafka would refuse to start this node.
            all.remove(AUTO_JOIN);
        }
        return all;
    }

    private static void quorum(ClusterTopology topology, TopologyNode node, Map<String, String> all) {
        all.put(
                "process.roles",
                node.roles().stream().map(NodeRole::configValue).collect(Collectors.joining(",")));
        all.put("node.id", String.valueOf(node.nodeId()));
        Listener listener = topology.controllerListener().orElseThrow();
        all.put(
                "controller.listener.names",
                topology.listeners().stream()
                        .filter(any -> any.use() == Listener.Use.CONTROLLER)
                        .map(Listener::name)
                        .collect(Collectors.joining(",")));
        if (topology.quorum() == QuorumKind.STATIC) {
            all.put(
                    "controller.quorum.voters",
                    topology.controllers().stream()
                            .map(voter -> voter.nodeId() + "@" + topology.endpoint(voter, listener))
                            .collect(Collectors.joining(",")));
        } else {
            all.put(
                    "controller.quorum.bootstrap.servers",
                    topology.controllers().stream()
                            .map(voter -> topology.endpoint(voter, listener).toString())
                            .collect(Collectors.joining(",")));
            if (canAutoJoin(topology, node) && !withholdsAutoJoin(topology, node)) {
                all.put(AUTO_JOIN, "true");
            }
        }
    }

    /** With auto-join, a new controller would vote as soon as it starts, and stopping it again could end the quorum. */
    static boolean withholdsAutoJoin(ClusterTopology topology, TopologyNode node) {
        Set<Integer> voters = topology.existingVoters;
        return canAutoJoin(topology, node)
                && voters != null
                && !voters.contains(node.nodeId())
                && !topology.properties().containsKey(AUTO_JOIN);
    }

    private static boolean canAutoJoin(ClusterTopology topology, TopologyNode node) {
        return node.isController()
                && topology.quorum() == QuorumKind.DYNAMIC
                && topology.release().isAtLeast(4, 2);
    }

    private static void listeners(ClusterTopology topology, TopologyNode node, Map<String, String> all) {
        all.put(
                "listeners",
                topology.listeners(node).stream()
                        .map(listener -> listener.name() + "://" + node.bindAddress() + ":"
                                + topology.endpoint(node, listener).port())
                        .collect(Collectors.joining(",")));
        // Before 3.9 no controller may be there: others know it by controller.quorum.voters alone.
        Set<Listener.Use> hidden = topology.release().isAtLeast(3, 9) ? Set.of() : Set.of(Listener.Use.CONTROLLER);
        String advertised = topology.listeners(node).stream()
                .filter(listener -> !hidden.contains(listener.use()))
                .map(listener -> listener.name() + "://" + topology.endpoint(node, listener))
                .collect(Collectors.joining(","));
        if (!advertised.isEmpty()) {
            all.put("advertised.listeners", advertised);
        }
        all.put(
                "listener.security.protocol.map",
                topology.listeners().stream()
                        .map(listener -> listener.name() + ":" + listener.protocol())
                        .collect(Collectors.joining(",")));
        // Mere controllers speak to brokers never, but check that the name is in the map above.
        all.put("inter.broker.listener.name", topology.interBrokerListener().name());
    }
}
