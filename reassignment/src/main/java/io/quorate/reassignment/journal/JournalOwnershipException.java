// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/** Another run owns the journal of this cluster. Nothing was written, and nothing may be changed on the cluster. */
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
