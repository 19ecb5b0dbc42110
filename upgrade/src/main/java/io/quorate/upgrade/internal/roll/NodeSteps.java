// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.plan.NodeStep;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads lists of steps. */
final class NodeSteps {
    private NodeSteps() {}

    static Set<Integer> ids(List<NodeStep> steps) {
        return steps.stream().map(NodeStep::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }
}
