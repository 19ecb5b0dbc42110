// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.progress.RunProblem;
import java.util.List;

/**
 * Reports nodes that cannot work with their new release or settings. The restart and the checks after it throw this to ask for a revert:
 * {@link NodeRoller} catches it and calls {@link NodeRevert}. A failure that calls for no revert is a {@code RunStoppedException}.
 */
final class NodeFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<NodeStep> steps;
    private final transient RunProblem problem;

    NodeFailedException(List<NodeStep> steps, List<String> reasons) {
        this(steps, RunProblems.of(Problem.Kind.FAILED, RunProblems.nodes(NodeSteps.ids(steps)), reasons));
    }

    NodeFailedException(List<NodeStep> steps, RunProblem problem) {
        super(problem.message());
        this.steps = List.copyOf(steps);
        this.problem = problem;
    }

    RunProblem problem() {
        return problem;
    }

    List<NodeStep> steps() {
        return steps;
    }

    List<String> reasons() {
        return problem.sentences();
    }
}
