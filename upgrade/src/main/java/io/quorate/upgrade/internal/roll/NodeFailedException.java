// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.plan.NodeStep;
import java.util.List;

/**
 * Reports nodes that cannot work with their new release or settings. The restart and the checks after it throw this to ask for a revert:
 * {@link NodeRoller} catches it and calls {@link NodeRevert}. A failure that calls for no revert is a {@code RunStoppedException}.
 */
final class NodeFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<NodeStep> steps;
    private final transient List<String> reasons;

    NodeFailedException(List<NodeStep> steps, List<String> reasons) {
        super(String.join(" ", reasons));
        this.steps = List.copyOf(steps);
        this.reasons = List.copyOf(reasons);
    }

    List<NodeStep> steps() {
        return steps;
    }

    List<String> reasons() {
        return reasons;
    }
}
