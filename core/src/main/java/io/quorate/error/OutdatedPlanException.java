// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;

/**
 * A plan (the changes that an operation would make) no longer matches the state of the cluster, or differs from the plan that was approved.
 * Create and review a new plan. This exception is attached as the cause of the operation's failure.
 */
public final class OutdatedPlanException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what was not done, and why
     */
    public OutdatedPlanException(String message) {
        this(Reason.outdated(new Subject.Cluster(), message));
    }

    OutdatedPlanException(Problem problem) {
        super(problem);
    }
}
