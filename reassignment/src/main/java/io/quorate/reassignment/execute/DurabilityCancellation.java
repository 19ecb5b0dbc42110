// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.OperationInterruptedException;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.internal.ending.InFlightCancellation;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.internal.steps.ReplicaSteps;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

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

    static boolean isRecordedIn(RecordedRun journal) {
        return journal.phase().equals(Optional.of(PHASE));
    }

    static JournalRecord.PhaseEntered phaseAt(Instant now) {
        return new JournalRecord.PhaseEntered(PHASE, now);
    }

    /**
     * Cancels the copies of these steps, and ends the step that is unfinished in the journal.
     *
     * @param stepPlanId the id under which the run's latest step is journaled, if there is one
     * @param recorded is completed once the journal is up to date
     */
    void carryOut(List<DurabilityStep> steps, Optional<String> stepPlanId, CompletableFuture<Void> recorded) {
        boolean isUnfinished = false;
        List<String> unrestoredOrders = new ArrayList<>();
        try {
            isUnfinished = stepPlanId.isPresent() && recordIfUnfinished(stepPlanId.get());
            recorded.complete(null);
        } finally {
            cancelCopies(steps, unrestoredOrders::add);
        }
        List<String> owed = isUnfinished ? endStep(stepPlanId.orElseThrow(), unrestoredOrders::add) : List.of();
        if (!unrestoredOrders.isEmpty()) {
            throw HaltException.withWarning(
                    new HaltException(
                            "cancelling reassignments",
                            HaltException.problemsOf(
                                    Problem.Kind.FAILED,
                                    Stream.concat(unrestoredOrders.stream(), owed.stream())
                                            .toList())),
                    "Restore that order before you run a new plan");
        } else if (!owed.isEmpty()) {
            throw new HaltException("restoring throttles", HaltException.problemsOf(Problem.Kind.FAILED, owed));
        }
    }

    /** Returns the cleanup that stays pending. A copy that cannot be cancelled keeps its throttle, as after a cancellation without a detach. */
    private List<String> endStep(String planId, Consumer<String> unrestoredOrders) {
        RunControl control = newDetachedControl();
        boolean keepsThrottle;
        try (JournalSession session = leftovers.journal().open(clusterId, planId)) {
            RunHistory history = RunHistory.of(session);
            keepsThrottle = !history.state().throttlesOwed().isEmpty()
                    && !new InFlightCancellation(
                                    leftovers.gateway(),
                                    control,
                                    history.requests().orders(),
                                    unrestoredOrders)
                            .runToEnd(history.topicIds(), history.requests()::hasRequested)
                            .orThrowIfStopped(
                                    () -> new OperationInterruptedException("the cancellation of reassignments"))
                            .isEmpty();
            if (keepsThrottle) {
                PlanRecords.markIncomplete(session, leftovers.time().now());
            }
        }
        return keepsThrottle
                ? leftovers.restoreAfterEndedRuns(
                        control.retryOnce(() -> leftovers.gateway().observe(Set.of(), name -> false)), planId::equals)
                : leftovers.settle(clusterId, Leftovers.Successor.none(), logged -> {});
    }

    private RunControl newDetachedControl() {
        return new RunControl(leftovers.time(), DETACHED_STALL_TIMEOUT, DETACHED_POLL);
    }

    /** Returns whether the step is unfinished. Only for the run's thread, while it has no session open. */
    @CanIgnoreReturnValue
    boolean recordIfUnfinished(String planId) {
        if (!leftovers.journal().unfinished(clusterId).contains(planId)) {
            return false;
        }
        try (JournalSession session = leftovers.journal().open(clusterId, planId)) {
            boolean isInterrupted = RecordedRun.of(session).isInterrupted();
            if (isInterrupted) {
                session.append(phaseAt(leftovers.time().now()));
            }
            return isInterrupted;
        }
    }

    private void cancelCopies(List<DurabilityStep> steps, Consumer<String> unrestoredOrders) {
        if (steps.isEmpty()) {
            return;
        }
        replicas.cancel(steps, unrestoredOrders);
        // A detach ends every wait of the run's own control, including the one above.
        if (replicas.control().requested() == Stop.DETACH) {
            var control = newDetachedControl();
            new ReplicaSteps(replicas.gateway(), control, replicas.dataLossAllowedOn()).cancel(steps, unrestoredOrders);
        }
    }
}
