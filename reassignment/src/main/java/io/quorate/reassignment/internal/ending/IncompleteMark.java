// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.RequestLog;
import io.quorate.reassignment.internal.run.RunContext;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that a run has ended {@code INCOMPLETE}, and whether its copies have ended too. Its journal stays until the plan is started again
 * or replaced, and must not claim a copy that somebody starts in the meantime. {@code ReassignmentRun} calls it.
 */
public final class IncompleteMark {
    private static final Logger LOGGER = LoggerFactory.getLogger(IncompleteMark.class);

    private IncompleteMark() {}

    public static void write(RunContext context, RequestLog requests) {
        if (mayHaveCopyInFlight(context, requests)) {
            PlanRecords.markIncomplete(context.journal(), context.now());
        } else {
            PlanRecords.markIncompleteWithoutCopies(context.journal(), context.now());
        }
    }

    /** Asks the controller, because a move is also settled if its copy could not be cancelled. */
    private static boolean mayHaveCopyInFlight(RunContext context, RequestLog requests) {
        try {
            ClusterState state = context.gateway().observe(Set.of(Section.REASSIGNMENTS), name -> false);
            return !state.reassignments().isComplete()
                    || Ongoing.in(state).all().stream().anyMatch(requests::hasRequested);
        } catch (RuntimeException e) {
            // The run has its outcome, and must be marked whatever has failed here.
            LOGGER.warn("Could not check whether the incomplete run has copies in flight", e);
            return true;
        }
    }
}
