// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.client.Severity;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The error that several nodes have the same host and port, from {@link TopologyChecks}. */
record NodesShareAddress(List<Integer> nodeIds, Endpoint address) implements NodeFinding {
    /** Returns one finding for each address that more than one node has. */
    static List<NodesShareAddress> find(ClusterTopology topology) {
        Map<Endpoint, Set<Integer>> owners = new LinkedHashMap<>();
        Map<Endpoint, Endpoint> spellings = new HashMap<>();
        for (TopologyNode node : topology.nodes().values()) {
            for (Listener listener : topology.listeners(node)) {
                // Not every release reports the ports of its controllers, and the topology then has the same guess for
                // all of them.
                boolean isGuessed = topology.isReadFromCluster
                        && listener.use() == Listener.Use.CONTROLLER
                        && node.port(listener.name()).isEmpty();
                if (!isGuessed) {
                    Endpoint address = topology.endpoint(node, listener);
                    Endpoint firstSpelling = spellings.computeIfAbsent(normalize(address), _ -> address);
                    owners.computeIfAbsent(firstSpelling, _ -> new TreeSet<>()).add(node.nodeId());
                }
            }
        }
        return owners.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .map(entry -> new NodesShareAddress(List.copyOf(entry.getValue()), entry.getKey()))
                .toList();
    }

    private static Endpoint normalize(Endpoint address) {
        String host = Hosts.canonical(address.host()).toLowerCase(Locale.ROOT);
        return new Endpoint(host.equals("localhost") ? "127.0.0.1" : host, address.port());
    }

    @Override
    public Severity severity() {
        return Severity.ERROR;
    }

    @Override
    public String message() {
        return Text.named("node", nodeIds) + " have the same address " + address
                + ": only one of them can be reached there";
    }

    @Override
    public String remedy() {
        return "Give each node its own host or port. In a running cluster, leave the address with the node that runs there,"
                + " and retire a node that it has replaced (docs/one-to-three.md).";
    }
}
