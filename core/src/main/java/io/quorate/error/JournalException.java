// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown if a journal cannot be read or written, or has invalid content. A journal stores a run's progress, so that it can be resumed. */
public final class JournalException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose problem follows from its cause.
     *
     * @param message the failed operation, what was observed, and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Creates an exception.
     *
     * @param message the failed operation, what was observed, and the remedy
     * @param problems what went wrong
     * @param cause the cause; if {@code null}, it follows from the decisive problem
     */
    public JournalException(String message, List<? extends Problem> problems, @Nullable Throwable cause) {
        super(message, problems, cause);
    }
}
