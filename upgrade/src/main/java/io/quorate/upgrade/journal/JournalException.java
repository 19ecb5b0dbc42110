// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/** Thrown when a journal (the stored progress of an upgrade) cannot be read or written, or its contents are invalid. */
public final class JournalException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the operation that failed, what was observed, and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
