// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the {@code bootstrap.servers} of the clients in a network, for {@link ClusterTopology#bootstrapServers}. The list has every broker
 * with a client listener in that network, and alternates between racks: first one broker of each rack, then a second, and so on.
 */
record BootstrapServers(ClusterTopology topology, String network) {
    String join() {
        Map<String, Integer> brokersSoFarByRack = new TreeMap<>();
        String servers = topology.brokers().stream()
                .flatMap(node -> firstClientListener(node).map(listener -> Map.entry(node, listener)))
                .map(entry -> Map.entry(
                        brokersSoFarByRack.merge(entry.getKey().rack().orElse(""), 1, Integer::sum),
                        topology.endpoint(entry.getKey(), entry.getValue()).toString()))
                .sorted(Comparator.comparing(Map.Entry::getKey))
                .map(Map.Entry::getValue)
                .collect(Collectors.joining(","));
        if (servers.isEmpty()) {
            throw new IllegalArgumentException(
                    "No broker of " + topology.name() + " is reachable from network \"" + network
                            + "\". Networks with a client listener: "
                            + topology.listeners().stream()
                                    .filter(listener -> listener.use() == Listener.Use.CLIENTS)
                                    .map(Listener::network)
                                    .collect(Collectors.toCollection(TreeSet::new)));
        }
        return servers;
    }

    private Stream<Listener> firstClientListener(TopologyNode node) {
        return topology.listeners(node).stream()
                .filter(listener -> listener.use() == Listener.Use.CLIENTS)
                .filter(listener -> listener.network().equals(network))
                .limit(1);
    }
}
