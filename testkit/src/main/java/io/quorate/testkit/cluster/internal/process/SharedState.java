// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.ProcessId;
import io.quorate.testkit.cluster.internal.jvm.SharedLife;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the next user needs to take over a shared cluster. It is stored in the state file as lines of {@code key=value}. */
public record SharedState(String clusterId, Path directory, Map<Integer, Node> nodes) {
    /** A node that was left running: its process, its ports in the order in which they were leased, and the id of its log directory. */
    public record Node(ProcessId process, List<Integer> ports, String directoryId) {}

    public SharedState {
        nodes = Map.copyOf(nodes);
    }

    /**
     * Returns the state of a cluster that is being closed. Returns empty if the cluster cannot be reused: a node was added, a node has no
     * reusable state, or the files are to be kept.
     */
    public static Optional<SharedState> ifReusable(
            ClusterSpec spec, ClusterFiles files, Map<Integer, Optional<Node>> nodes) {
        Map<Integer, Node> asBuilt = new TreeMap<>();
        nodes.forEach((nodeId, node) -> node.ifPresent(known -> asBuilt.put(nodeId, known)));
        boolean complete =
                asBuilt.size() == nodes.size() && nodes.size() == spec.nodes().size();
        return complete && !files.isKept()
                ? Optional.of(new SharedState(spec.clusterId(), files.directory(), asBuilt))
                : Optional.empty();
    }

    public String text(Instant freeUntil) {
        List<String> lines = new ArrayList<>(List.of(
                SharedLife.FREE_UNTIL + freeUntil.toEpochMilli(), "cluster=" + clusterId, "directory=" + directory));
        new TreeMap<>(nodes)
                .forEach((nodeId, node) -> lines.add("node." + nodeId + "="
                        + node.ports().stream().map(String::valueOf).collect(Collectors.joining(",")) + ";"
                        + node.directoryId() + ";" + node.process()));
        return String.join("\n", lines) + "\n";
    }

    public Optional<Node> node(int nodeId) {
        return Optional.ofNullable(nodes.get(nodeId));
    }

    /** Whether the directory still exists and the processes of all nodes are alive. */
    public boolean isAlive() {
        return Files.isDirectory(directory)
                && nodes.values().stream()
                        .allMatch(node -> node.process().find().isPresent());
    }

    /** Parses a state file. Returns empty if the last user did not give the cluster back. */
    static Optional<SharedState> parse(String text) {
        Map<String, String> values = text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        String clusterId = values.get("cluster");
        String directory = values.get("directory");
        if (clusterId == null || directory == null) {
            return Optional.empty();
        }
        Map<Integer, Node> nodes = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith("node.")) {
                node(value).ifPresent(node -> nodes.put(Integer.valueOf(key.substring("node.".length())), node));
            }
        });
        return Optional.of(new SharedState(clusterId, Path.of(directory), nodes));
    }

    private static Optional<Node> node(String value) {
        String[] parts = value.split(";", 3);
        List<Integer> ports =
                Arrays.stream(parts[0].split(",", -1)).map(Integer::valueOf).toList();
        return ProcessId.parse(parts[2]).map(process -> new Node(process, ports, parts[1]));
    }
}
