// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings that the restart step of a topology change writes to the file of a remaining node, and the keys that it removes.
 * {@link RemainingNode} chooses the keys, and {@link TopologyChange} publishes the edits.
 */
record NodeEdits(SortedMap<String, String> set, SortedSet<String> unset) {
    static final NodeEdits NONE = new NodeEdits(new TreeMap<>(), new TreeSet<>());

    /** Returns edits that give each of the keys its value in the new file, and remove those keys that the new file lacks. */
    static NodeEdits of(Collection<String> keys, Map<String, String> newFile) {
        NodeEdits edits = new NodeEdits(new TreeMap<>(newFile), new TreeSet<>(keys));
        edits.set.keySet().retainAll(keys);
        edits.unset.removeAll(newFile.keySet());
        return edits;
    }

    /**
     * Returns the edits of each node that needs a restart. A node whose old file is unknown, such as a dedicated controller, is assumed to be
     * as outdated as the others, so each node is told which keys change on any of them.
     */
    static Map<Integer, NodeEdits> byNode(Map<Integer, RemainingNode> remaining) {
        Set<String> changedOnAnyNode = new TreeSet<>();
        remaining.values().forEach(node -> changedOnAnyNode.addAll(node.changedKeys()));
        Map<Integer, NodeEdits> edits = new TreeMap<>();
        remaining.forEach((id, node) -> edits.put(id, node.edits(changedOnAnyNode)));
        edits.values().removeIf(NONE::equals);
        return edits;
    }
}
