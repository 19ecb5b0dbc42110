// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.progress.ReassignmentPhase;

/**
 * Journals a change of the throttle or a cancellation that the caller requested just before the run detached or failed. The process that
 * resumes the run must know them. {@code ReassignmentRun} calls it.
 */
public final class CallerRequests {
    private CallerRequests() {}

    public static void journal(RunContext context) {
        // A journal may refuse the writes of an interrupted thread.
        boolean interrupted = Thread.interrupted();
        try {
            context.throttle().journalChangedRates();
            if (context.control().wasCancelled()) {
                context.journal()
                        .append(new JournalRecord.PhaseEntered(ReassignmentPhase.GOING_BACK.name(), context.now()));
                context.reporter().enter(ReassignmentPhase.GOING_BACK);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A failure of the journal is only a warning here, so that it does not hide the run's own. */
    public static void journalAfterFailure(RunContext context) {
        try {
            journal(context);
        } catch (JournalException | JournalInUseException e) {
            context.reporter()
                    .warn("Repeat your last request to the resumed run, because it was not recorded: "
                            + e.getMessage());
        }
    }
}
