// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Generates the settings of a node's properties file from its topology, for {@link ClusterTopology#nodeProperties}. The order of the keys
 * is that of the file. Declared properties are applied last, so they replace generated values of the same key.
 */
final class NodeProperties {
    /** With this setting (Kafka 4.2 or later), a controller adds itself to the voters, and replaces the voter entry of its lost disk. */
    static final String AUTO_JOIN = "controller.quorum.auto.join.enable";

    private NodeProperties() {}

    static Map<String, String> of(ClusterTopology topology, TopologyNode node) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (topology.quorum() == QuorumKind.ZOOKEEPER) {
            settings.put("broker.id", String.valueOf(node.nodeId()));
            settings.put("zookeeper.connect", topology.zooKeeper().orElseThrow());
        } else {
            addKRaftSettings(topology, node, settings);
        }
        addListenerSettings(topology, node, settings);
        settings.put("log.dirs", String.join(",", node.logDirs()));
        if (node.isBroker()) {
            node.rack().ifPresent(rack -> settings.put("broker.rack", rack));
        }
        settings.putAll(topology.durability().brokerConfigs(topology.release()));
        topology.security().ifPresent(security -> new SecurityProperties(topology, security).addTo(settings));
        settings.putAll(topology.properties());
        if (!node.isController() && Boolean.parseBoolean(settings.get(AUTO_JOIN))) {
            // Declared properties apply to all nodes, but Kafka refuses to start a mere broker with auto-join enabled.
            settings.remove(AUTO_JOIN);
        }
        return settings;
    }

    private static void addKRaftSettings(ClusterTopology topology, TopologyNode node, Map<String, String> settings) {
        settings.put(
                "process.roles",
                node.roles().stream().map(ProcessRole::configValue).collect(Collectors.joining(",")));
        settings.put("node.id", String.valueOf(node.nodeId()));
        Listener listener = topology.controllerListener().orElseThrow();
        settings.put(
                "controller.listener.names",
                topology.listeners().stream()
                        .filter(any -> any.use() == Listener.Use.CONTROLLER)
                        .map(Listener::name)
                        .collect(Collectors.joining(",")));
        if (topology.quorum() == QuorumKind.STATIC) {
            settings.put(
                    "controller.quorum.voters",
                    topology.controllers().stream()
                            .map(voter -> voter.nodeId() + "@" + topology.endpoint(voter, listener))
                            .collect(Collectors.joining(",")));
        } else {
            settings.put(
                    "controller.quorum.bootstrap.servers",
                    topology.controllers().stream()
                            .map(voter -> topology.endpoint(voter, listener).toString())
                            .collect(Collectors.joining(",")));
            if (canAutoJoin(topology, node) && !withholdsAutoJoin(topology, node)) {
                settings.put(AUTO_JOIN, "true");
            }
        }
    }

    /**
     * Returns whether a controller's file leaves out auto-join because the controller is not a voter before the topology change, and the
     * user has not declared the key. With auto-join, it would vote as soon as it starts, and stopping it again could cost the quorum its
     * majority.
     */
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

    private static void addListenerSettings(ClusterTopology topology, TopologyNode node, Map<String, String> settings) {
        settings.put(
                "listeners",
                topology.listeners(node).stream()
                        .map(listener -> listener.name() + "://" + node.bindAddress() + ":"
                                + topology.endpoint(node, listener).port())
                        .collect(Collectors.joining(",")));
        // Before Kafka 3.9, a controller listener must not be advertised. Other nodes find it in
        // controller.quorum.voters.
        Set<Listener.Use> unadvertisedUses =
                topology.release().isAtLeast(3, 9) ? Set.of() : Set.of(Listener.Use.CONTROLLER);
        String advertised = topology.listeners(node).stream()
                .filter(listener -> !unadvertisedUses.contains(listener.use()))
                .map(listener -> listener.name() + "://" + topology.endpoint(node, listener))
                .collect(Collectors.joining(","));
        if (!advertised.isEmpty()) {
            settings.put("advertised.listeners", advertised);
        }
        settings.put(
                "listener.security.protocol.map",
                topology.listeners().stream()
                        .map(listener -> listener.name() + ":" + listener.protocol())
                        .collect(Collectors.joining(",")));
        // A dedicated controller does not use this listener, but still checks that its name is in the protocol map.
        settings.put(
                "inter.broker.listener.name", topology.interBrokerListener().name());
    }
}
