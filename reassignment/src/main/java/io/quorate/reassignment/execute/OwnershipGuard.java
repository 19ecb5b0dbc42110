// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.JournalException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.JournalSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a run from working on the cluster once another process may have taken its journal over. {@link ReassignmentExecutor} puts it before
 * the calls of a run. Only a known takeover stops an {@linkplain RunControl#cancelUrgently urgent cancellation}, because the copies may do
 * harm, and there may be no other process that would cancel them.
 */
record OwnershipGuard(JournalSession session, RunControl control) {
    private static final Logger LOGGER = LoggerFactory.getLogger(OwnershipGuard.class);

    void beforePoll() {
        try {
            session.requireNoKnownTakeover();
        } catch (JournalException e) {
            if (!control.isCancellingUrgently()) {
                throw e;
            }
            LOGGER.debug("Could not check the owner of the journal before a cancellation", e);
        }
    }

    void beforeWrite() {
        if (control.isCancellingUrgently()) {
            beforePoll();
        } else {
            session.requireOwnership();
        }
    }

    /** Whether a run has failed because of its journal and cannot show that it is still the owner, so that its copies may be another's. */
    boolean mayHaveBeenReplaced(Throwable failure) {
        if (!(failure instanceof JournalException) || control.isAborted()) {
            return false;
        }
        try {
            session.requireOwnership();
            return false;
        } catch (JournalException _) {
            return true;
        }
    }
}
