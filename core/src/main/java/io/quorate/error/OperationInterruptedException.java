// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;

/**
 * Thrown when the calling thread is interrupted while it waits for the cluster. The thread's interrupt flag is set again. Operations
 * already started on the cluster continue.
 */
public final class OperationInterruptedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param what a description of what the thread was waiting for
     */
    public OperationInterruptedException(String what) {
        String message =
                "Interrupted while waiting for " + what + ". Operations already started on the cluster continue.";
        super(message, List.of(Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), message)));
    }
}
