// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;

/** Thrown if the restore of a backup failed or was incomplete. */
public final class RestoreException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient RestoreResult result;

    RestoreException(RestoreResult result) {
        super(
                Reasons.from(
                        "Could not fully restore the backup to cluster "
                                + result.plan().targetId() + ":\n"
                                + result.describe()
                                + "Plan again, review the plan, and apply it. Completed steps are not rolled back.",
                        result.describe()),
                (Throwable) null); // BRIDGE
        this.result = result;
    }

    /** {@return the result of the restore, with the outcome of each step; {@code null} if this exception was deserialized} */
    public RestoreResult result() {
        return result;
    }
}
