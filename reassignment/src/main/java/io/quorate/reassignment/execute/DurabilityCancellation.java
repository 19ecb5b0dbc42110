// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.steps.ReplicaSteps;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Carries out the cancellation of a {@link DurabilityRun}, also if the run was detached right afterwards. If a step is left unfinished in
 * the journal, the cancellation is recorded there first, so that {@link DurabilityExecutor#resume()} finishes the cancellation and not
 * the plan.
 */
record DurabilityCancellation(String clusterId, Leftovers leftovers, ReplicaSteps replicas) {
    /** The phase that marks the journal of a step as cancelled. It is a stored format. */
    private static final String PHASE = "DURABILITY_CANCELLED";

    /** The limits after a detach, whose caller waits in {@code close()}. */
    private static final Duration DETACHED_STALL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration DETACHED_POLL = Duration.ofMillis(250);

    static boolean isRecordedIn(JournalState journal) {
        return journal.phase().equals(Optional.of(PHASE));
    }

    /**
     * Cancels the copies of these steps, and ends the step that is unfinished in the journal.
     *
     * @param stepPlanId the id under which the run's latest step is journaled, if there is one
     */
    void carryOut(List<DurabilityStep> steps, Optional<String> stepPlanId) {
        boolean isUnfinished = false;
        try {
            isUnfinished = stepPlanId.isPresent() && recordIfUnfinished(stepPlanId.get());
        } finally {
            cancelCopies(steps);
        }
        if (isUnfinished) {
            List<String> owed = leftovers.settle(clusterId, Leftovers.Successor.none(), logged -> {});
            if (!owed.isEmpty()) {
                throw new OperationHaltedException("restoring throttles", owed, null);
            }
        }
    }

    private boolean recordIfUnfinished(String planId) {
        if (!leftovers.journal().unfinished(clusterId).contains(planId)) {
            return false;
        }
        try (JournalSession session = leftovers.journal().open(clusterId, planId)) {
            boolean isInterrupted = JournalState.of(session).isInterrupted();
            if (isInterrupted) {
                session.append(
                        new JournalRecord.PhaseEntered(PHASE, leftovers.time().now()));
            }
            return isInterrupted;
        }
    }

    private void cancelCopies(List<DurabilityStep> steps) {
        if (steps.isEmpty()) {
            return;
        }
        replicas.cancel(steps);
        // A detach ends every wait of the run's own control, including the one above.
        if (replicas.control().requested() == Stop.DETACH) {
            var control = new RunControl(leftovers.time(), DETACHED_STALL_TIMEOUT, DETACHED_POLL);
            new ReplicaSteps(replicas.gateway(), control, replicas.dataLossAllowedOn()).cancel(steps);
        }
    }
}
