// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.plan.NodeStep;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Turns the steps of a roll or a wave into their node ids, for the classes of this package. */
final class NodeSteps {
    private NodeSteps() {}

    /** Returns a new sorted set, which the caller may change. */
    static Set<Integer> ids(List<NodeStep> steps) {
        return steps.stream().map(NodeStep::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }
}
