// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A group of nodes that restart together. The waves in an upgrade plan are a forecast. Before Quorate stops each wave, it decides again
 * which nodes belong to that wave.
 *
 * @param role the role that all its nodes share: controller, broker or combined
 * @param kind whether this is a canary wave, which restarts only the first node of a role
 * @param steps the nodes, in the order in which they are stopped; at least one
 */
public record Wave(NodeRole role, Kind kind, List<NodeStep> steps) {
    /** Distinguishes canary waves from regular ones. */
    public enum Kind {
        /** The first node of its role. It restarts alone, is monitored for longer, and may require approval. */
        CANARY,
        /** Any wave that is not a canary. */
        REGULAR
    }

    /**
     * Copies the steps.
     *
     * @throws IllegalArgumentException if there are no steps, a node does not have the wave's role, or a canary wave has several nodes
     */
    public Wave {
        steps = List.copyOf(steps);
        if (steps.isEmpty() || (kind == Kind.CANARY && steps.size() != 1)) {
            throw new IllegalArgumentException("A " + kind + " wave cannot have " + steps.size() + " nodes");
        }
        for (NodeStep step : steps) {
            if (step.role() != role) {
                throw new IllegalArgumentException(
                        "Node " + step.nodeId() + " is a " + step.role() + ", not a " + role);
            }
        }
    }

    /** {@return the node ids in ascending order} */
    public Set<Integer> nodeIds() {
        return steps.stream().map(NodeStep::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }

    /** {@return the nodes' racks, in alphabetical order} Nodes without a rack are ignored. */
    public Set<String> racks() {
        return steps.stream()
                .map(NodeStep::rack)
                .flatMap(Optional::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** {@return the wave as human-readable text, for example {@code broker 4, 7 (rack b)}} */
    public String describe() {
        return Text.printable((kind == Kind.CANARY ? "canary " : "")
                + role.name().toLowerCase(java.util.Locale.ROOT)
                + " "
                + steps.stream().map(step -> String.valueOf(step.nodeId())).collect(Collectors.joining(", "))
                + (racks().isEmpty() ? "" : " (rack " + String.join(", ", racks()) + ")"));
    }
}
