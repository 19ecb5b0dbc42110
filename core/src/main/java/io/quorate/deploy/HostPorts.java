// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.cluster.Endpoint;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.TopologyNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The ports that a Compose file publishes: those of listeners outside the internal network. */
record HostPorts(ClusterTopology topology) {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String REMEDY = "Give each node its own port with TopologyNode.Builder.port(listener, port).";

    List<String> of(TopologyNode node) {
        return addresses(node).stream()
                .map(address -> LOOPBACK + ":" + address.port() + ":" + address.port())
                .toList();
    }

    /** Returns a warning for the Compose file if no port is published, or if two nodes publish the same port. */
    Optional<String> caveat() {
        if (topology.nodes().values().stream().allMatch(node -> addresses(node).isEmpty())) {
            return Optional.of(
                    "No port is published. For clients on the host, declare an internal client listener and a second one"
                            + " with inNetwork(\"host\"), and give each broker host(\"host\", \"127.0.0.1\") and its own port(listener, port).");
        }
        List<String> shared = portConflicts();
        return shared.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "These services cannot all start on one machine: " + String.join("; ", shared) + ". " + REMEDY);
    }

    private List<String> portConflicts() {
        Map<Integer, Integer> owners = new HashMap<>();
        List<String> shared = new ArrayList<>();
        for (TopologyNode node : topology.nodes().values()) {
            for (Endpoint address : addresses(node)) {
                int owner = owners.computeIfAbsent(address.port(), _ -> node.nodeId());
                if (owner != node.nodeId()) {
                    shared.add("nodes " + owner + " and " + node.nodeId() + " both publish port " + address.port());
                }
            }
        }
        return shared;
    }

    private List<Endpoint> addresses(TopologyNode node) {
        return topology.listeners(node).stream()
                .filter(listener -> !listener.network().equals(Listener.INTERNAL))
                .map(listener -> topology.endpoint(node, listener))
                .toList();
    }
}
