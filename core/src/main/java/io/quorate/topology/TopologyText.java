// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Renders a topology as text, for {@link ClusterTopology#describe}: a summary, a grid with a column for each rack, the failure tolerance
 * and the findings. {@link TopologyPage} shares the static helpers.
 */
final class TopologyText {
    private static final String NO_RACK = "no rack";
    private static final int MIN_COLUMN_WIDTH = 22;

    private final ClusterTopology topology;

    TopologyText(ClusterTopology topology) {
        this.topology = topology;
    }

    /** Groups the nodes by rack, in alphabetical order. Nodes without a rack come last. */
    static Map<String, List<TopologyNode>> nodesByRack(ClusterTopology topology) {
        Map<String, List<TopologyNode>> racks = new TreeMap<>();
        List<TopologyNode> nodesWithoutRack = new ArrayList<>();
        topology.nodes()
                .values()
                .forEach(node -> node.rack()
                        .ifPresentOrElse(
                                rack -> racks.computeIfAbsent(rack, name -> new ArrayList<>())
                                        .add(node),
                                () -> nodesWithoutRack.add(node)));
        Map<String, List<TopologyNode>> ordered = new java.util.LinkedHashMap<>(racks);
        if (!nodesWithoutRack.isEmpty()) {
            ordered.put(NO_RACK, nodesWithoutRack);
        }
        return ordered;
    }

    static String roles(TopologyNode node) {
        return node.roles().stream().map(ProcessRole::configValue).collect(Collectors.joining("+"));
    }

    static String summary(ClusterTopology topology) {
        return topology.name() + ": " + describeRelease(topology)
                + switch (topology.quorum()) {
                    case STATIC -> "static quorum";
                    case DYNAMIC -> "dynamic quorum";
                    case ZOOKEEPER -> "ZooKeeper";
                }
                + ", " + Text.count(topology.brokers().size(), "broker") + ", "
                + Text.count(topology.controllers().size(), "controller") + ", replication factor "
                + topology.durability().replicationFactor() + ", min.insync.replicas="
                + topology.durability().minInSyncReplicas();
    }

    /**
     * Returns the release for the summary. Running brokers reveal only the major and minor version, which are stored with the patch number
     * 0. The builder's default has another patch number, so in a topology that was read it means that the release is unknown.
     */
    private static String describeRelease(ClusterTopology topology) {
        Release release = topology.release();
        if (topology.isReadFromCluster && release.equals(new ClusterTopologyBuilder(topology.clusterId()).release)) {
            return "";
        }
        return "Kafka " + (topology.isReadFromCluster ? release.major() + "." + release.minor() : release) + ", ";
    }

    String render() {
        Map<String, List<TopologyNode>> racks = nodesByRack(topology);
        List<List<String>> columns = racks.entrySet().stream()
                .map(rack -> {
                    List<String> cells = new ArrayList<>();
                    cells.add(rack.getKey().equals(NO_RACK) ? NO_RACK : "rack " + Text.printable(rack.getKey()));
                    rack.getValue().forEach(node -> cells.add(node.nodeId() + " " + roles(node)));
                    return cells;
                })
                .toList();
        int width = columns.stream()
                .flatMap(List::stream)
                .mapToInt(String::length)
                .max()
                .orElse(0);
        String text = summary(topology) + "\n\n" + grid(columns, Math.max(MIN_COLUMN_WIDTH, width)) + "\n"
                + topology.failureTolerance().describe() + "\n";
        return text
                + topology.check().stream()
                        .map(finding -> Lines.terminated(finding.describe()))
                        .collect(Collectors.joining());
    }

    private static String grid(List<List<String>> columns, int width) {
        String rule = "+" + ("-".repeat(width + 2) + "+").repeat(columns.size()) + "\n";
        int height = columns.stream().mapToInt(List::size).max().orElse(0);
        StringBuilder text = new StringBuilder(rule);
        for (int row = 0; row < height; row++) {
            for (List<String> column : columns) {
                String cell = row < column.size() ? column.get(row) : "";
                text.append("| ").append(cell).append(" ".repeat(width - cell.length() + 1));
            }
            text.append("|\n");
            if (row == 0) {
                text.append(rule);
            }
        }
        return text.append(rule).toString();
    }
}
