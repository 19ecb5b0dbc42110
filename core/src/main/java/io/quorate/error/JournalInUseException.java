// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if another run owns the journal, which stores a run's progress. Nothing was written, and the caller must not modify the cluster.
 * Its problem is a {@code CONFLICT}.
 */
public class JournalInUseException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the failed operation, the owner if known, and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalInUseException(String message, @Nullable Throwable cause) {
        super(message, List.of(Reason.of(Problem.Kind.CONFLICT, new Subject.Cluster(), message)), cause);
    }
}
