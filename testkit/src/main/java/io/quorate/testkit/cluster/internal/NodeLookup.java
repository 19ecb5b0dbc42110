// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Looks nodes up by id. An unknown id throws an exception that lists the known ids. */
public final class NodeLookup {
    private NodeLookup() {}

    public static <N> N one(Map<Integer, N> nodes, int nodeId) {
        N node = nodes.get(nodeId);
        if (node == null) {
            throw new IllegalArgumentException("No node " + nodeId + ": the cluster has nodes " + nodes.keySet());
        }
        return node;
    }

    public static <N> List<N> some(Map<Integer, N> nodes, int... nodeIds) {
        return Arrays.stream(nodeIds).mapToObj(nodeId -> one(nodes, nodeId)).toList();
    }
}
