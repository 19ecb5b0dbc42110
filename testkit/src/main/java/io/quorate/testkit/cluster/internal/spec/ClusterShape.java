// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a builder's explicit nodes, or its node counts, into the list of nodes, and assigns racks to the brokers that have none. */
public record ClusterShape(
        List<NodeSpec> explicit,
        @Nullable Integer nodes,
        @Nullable Integer brokers,
        @Nullable Integer controllers,
        List<String> racks) {
    private static final int FIRST_BROKER = 1;
    private static final int FIRST_CONTROLLER = 101;
    private static final int DEFAULT_NODES = 3;

    public List<NodeSpec> nodes(Layout layout) {
        return inRacks(placed(layout));
    }

    private List<NodeSpec> placed(Layout layout) {
        if (!explicit.isEmpty()) {
            failIfSet("node(...)", nodes, brokers, controllers);
            return explicit;
        }
        if (layout == Layout.ZOOKEEPER) {
            failIfSet("Layout.ZOOKEEPER", brokers, controllers);
            return range(FIRST_BROKER, nodes).mapToObj(NodeSpec::broker).toList();
        }
        if (layout == Layout.COMBINED) {
            failIfSet("Layout.COMBINED", brokers, controllers);
            return range(FIRST_BROKER, nodes).mapToObj(NodeSpec::combined).toList();
        }
        failIfSet("Layout.SEPARATE", nodes);
        return Stream.concat(
                        range(FIRST_BROKER, brokers).mapToObj(NodeSpec::broker),
                        range(FIRST_CONTROLLER, controllers).mapToObj(NodeSpec::controller))
                .toList();
    }

    private static void failIfSet(String with, @Nullable Integer... counts) {
        if (Stream.of(counts).anyMatch(count -> count != null)) {
            throw new IllegalArgumentException("A node count conflicts with " + with
                    + ". Use nodes(n) with Layout.COMBINED or ZOOKEEPER, brokers(n) and"
                    + " controllers(n) with Layout.SEPARATE, or node(...) without a count.");
        }
    }

    private static IntStream range(int first, @Nullable Integer count) {
        return IntStream.range(first, first + (count == null ? DEFAULT_NODES : count));
    }

    private List<NodeSpec> inRacks(List<NodeSpec> placed) {
        if (racks.isEmpty()) {
            return placed;
        }
        List<NodeSpec> result = new ArrayList<>();
        int next = 0;
        for (NodeSpec node : placed) {
            boolean needsRack = node.isBroker() && node.rack().isEmpty();
            result.add(needsRack ? node.withRack(racks.get(next++ % racks.size())) : node);
        }
        return result;
    }
}
