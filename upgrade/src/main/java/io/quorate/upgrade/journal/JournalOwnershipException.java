// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalInUseException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when another upgrade coordinator owns the cluster's {@link UpgradeJournal}. A coordinator runs an upgrade and stores its progress
 * in the journal. Only one coordinator at a time may own the journal. Nothing was written, and the caller must not modify the cluster.
 */
public final class JournalOwnershipException extends JournalInUseException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the operation that failed, the current owner if known, and the remedy
     * @param cause the cause, or {@code null}
     */
    public JournalOwnershipException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
