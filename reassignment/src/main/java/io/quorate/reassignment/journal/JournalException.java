// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/** A journal could not be read or written, or has invalid content. A journal stores a reassignment's state for crash recovery. */
public final class JournalException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the failed operation, the reason and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
