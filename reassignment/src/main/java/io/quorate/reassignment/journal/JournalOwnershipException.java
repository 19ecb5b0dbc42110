// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when another run (an execution of a reassignment plan) owns the cluster's journal, which records progress for crash recovery.
 * Nothing was written, and the caller must not modify the cluster.
 */
public final class JournalOwnershipException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the failed operation, the owner if known, and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalOwnershipException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
