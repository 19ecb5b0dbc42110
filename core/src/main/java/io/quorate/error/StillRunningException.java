// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;

/** Thrown if a run does not end within the caller's timeout. The run continues, so its problem is an {@code OUTCOME_UNKNOWN}. */
public final class StillRunningException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message how long the caller has waited, how far the run is, and what the caller can do
     */
    public StillRunningException(String message) {
        super(Reason.of(Problem.Kind.OUTCOME_UNKNOWN, new Subject.Cluster(), message));
    }
}
