// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.claim.ClaimException;
import io.quorate.cluster.ClusterState;
import io.quorate.error.JournalInUseException;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.run.Listeners;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.durability.DurabilityStep.AddVoter;
import io.quorate.reassignment.durability.DurabilityStep.AwaitBrokers;
import io.quorate.reassignment.durability.DurabilityStep.AwaitFullIsr;
import io.quorate.reassignment.durability.DurabilityStep.MinIsrChange;
import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.durability.DurabilityStep.SpreadLeaders;
import io.quorate.reassignment.durability.ForgetNode;
import io.quorate.reassignment.durability.ReplaceVoter;
import io.quorate.reassignment.durability.internal.VoterStatus;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.LeaderElection;
import io.quorate.reassignment.internal.run.ReceiverGuard;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.run.RunReporter;
import io.quorate.reassignment.internal.run.Writes;
import io.quorate.reassignment.internal.steps.ClusterSteps;
import io.quorate.reassignment.internal.steps.ReplicaSteps;
import io.quorate.reassignment.internal.steps.StepMeter;
import io.quorate.reassignment.internal.topics.JournalTopics;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.DurabilityEvent.Position;
import io.quorate.reassignment.progress.DurabilityListener;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.progress.StepProgress;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult.Changed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a durability plan for {@link DurabilityExecutor} on the run's thread, and reads the result back. Consecutive replica changes
 * of one kind, or min ISR changes, run as one group. {@link ReplicaSteps} turns replica changes into ordinary reassignment plans, which a
 * {@link ReassignmentRun} carries out. {@link ClusterSteps} does the steps that change neither replicas nor leaders.
 */
final class DurabilityRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(DurabilityRun.class);

    private final DurabilityPlan plan;
    private final ClusterGateway gateway;
    private final RunControl control;
    private final DurabilityListener listener;
    private final ReassignmentExecutor executor;
    private final ReplicaSteps replicas;
    private final Writes writes = new Writes();
    private final List<Problem> unverified = new ArrayList<>();

    /** The id under which the latest step that moves replicas is journaled, by this process or by the one that it resumes. */
    private Optional<String> stepPlanId = Optional.empty();

    /** Whether the resumed run was cancelled. Then only the journal says which copies are its own. */
    private boolean resumesCancellation;

    /** Stays set if a detach overrides the request in {@code control}. */
    private volatile boolean cancelled;

    /** Whether the journal has, or is about to have, a step from which another process could resume the run. */
    private volatile boolean mayBeResumed;

    private boolean wasResumed;

    private boolean hasDoneAllSteps;

    /** Why the latest reassignment has stopped, before its translation. */
    private Optional<RuntimeException> stepFailure = Optional.empty();

    /** The elections that the latest reassignment has confirmed. */
    private Set<TopicPartition> stepElections = Set.of();

    private volatile @Nullable SharedSession stepJournal;
    private final CompletableFuture<Void> cancellationRecorded = new CompletableFuture<>();

    private Optional<Position> current = Optional.empty();
    private volatile @Nullable DurabilityEvent lastEvent;
    private volatile Optional<RunReporter> moving = Optional.empty();

    DurabilityRun(DurabilityPlan plan, ReassignmentExecutor executor, RunControl control, DurabilityListener listener) {
        this.plan = plan;
        this.gateway = control.withLoginWaits(executor.leftovers().gateway());
        this.control = control;
        this.listener = listener;
        this.unverified.addAll(plan.unverified());
        this.executor = executor;
        this.replicas = new ReplicaSteps(gateway, control, plan.policy().dataLossAllowedOn());
    }

    /** Makes this run the continuation of an interrupted one. Must be called before {@link #run}. */
    void continueFrom(UnfinishedRun interrupted) {
        stepPlanId = Optional.of(interrupted.planId());
        wasResumed = true;
        mayBeResumed = true;
        resumesCancellation =
                DurabilityCancellation.isRecordedIn(interrupted.history().state());
    }

    void stop(Stop stop) {
        if (stop == Stop.ABANDON) {
            cancelled = true;
        }
        control.stop(stop);
    }

    /** Journals the cancellation that {@link #stop} has signalled. While no step has the journal open, the run's thread does that. */
    CompletableFuture<Void> recordCancellation(boolean isRunThread) {
        SharedSession journal = stepJournal;
        if (journal != null && !journal.isClosed()) {
            return journal.recordCancellation(
                    DurabilityCancellation.phaseAt(control.time().now()));
        } else if (!isRunThread && mayBeResumed) {
            return cancellationRecorded;
        }
        try {
            // A step of this process has ended by now, or may have lost its journal to another process.
            if (isRunThread && journal == null) {
                stepPlanId.ifPresent(cancellation()::recordIfUnfinished);
            }
            return CompletableFuture.completedFuture(null);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private DurabilityCancellation cancellation() {
        return new DurabilityCancellation(plan.clusterId(), executor.leftovers(), replicas);
    }

    boolean isCancelled() {
        return cancelled || control.requested() == Stop.ABANDON;
    }

    Optional<DurabilityEvent> lastEvent() {
        return Optional.ofNullable(lastEvent);
    }

    Optional<ReassignmentProgress> moving() {
        return moving.flatMap(RunReporter::last);
    }

    DurabilityResult run() {
        long began = control.time().nanos();
        LOGGER.info(
                "Durability run started (clusterId: {}, steps: {})",
                plan.clusterId(),
                plan.steps().size());
        control.allowLoginWaits();
        Outcome outcome;
        Optional<RuntimeException> failure = Optional.empty();
        try {
            outcome = runSteps();
            hasDoneAllSteps = outcome == Outcome.COMPLETED;
        } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
            outcome = Outcome.FAILED;
            failure = Optional.of(HaltException.from("applying a durability plan", e));
        }
        failure.ifPresentOrElse(cancellationRecorded::completeExceptionally, () -> cancellationRecorded.complete(null));
        Duration took = Duration.ofNanos(control.time().nanos() - began);
        LOGGER.info("Durability run ended (clusterId: {}, outcome: {})", plan.clusterId(), outcome);
        try {
            DurabilityReadBack readBack = new DurabilityReadBack(plan, gateway, control);
            Optional<ClusterState> state = readBack.read(outcome);
            Optional<DurabilityChecklist> checklist = state.map(seen -> DurabilityChecklist.of(plan.policy(), seen));
            if (state.filter(this::hasStoppedAtTwoVoters).isPresent()) {
                failure = failure.map(e ->
                        HaltException.withWarning(e, VoterStatus.TWO_VOTERS + ". " + VoterStatus.LEAVE_TWO_VOTERS));
            }
            List<String> missed = outcome == Outcome.COMPLETED
                    ? state.map(readBack::missedTopics).orElse(List.of())
                    : List.of();
            return missed.isEmpty()
                    ? result(outcome, checklist, failure, took)
                    : result(
                            Outcome.FAILED,
                            checklist,
                            Optional.of(new HaltException(
                                    "checking the result", HaltException.problemsOf(Problem.Kind.OUTDATED, missed))),
                            took);
        } catch (KafkaOperationException | KafkaException e) {
            return result(
                    Outcome.FAILED,
                    Optional.empty(),
                    failure.or(() -> Optional.of(HaltException.from("reading the final state", e))),
                    took);
        }
    }

    private DurabilityResult result(
            Outcome outcome,
            Optional<DurabilityChecklist> checklist,
            Optional<RuntimeException> failure,
            Duration took) {
        return new DurabilityResult(
                outcome,
                checklist,
                failure.map(error -> HaltException.translate("applying a durability plan", error)),
                took,
                changed(),
                unverified);
    }

    private Changed changed() {
        if (writes.isEmpty() && !wasResumed) {
            return Changed.NOTHING;
        }
        return hasDoneAllSteps ? Changed.ALL : writes.hasUnconfirmed() ? Changed.UNKNOWN : Changed.PART;
    }

    private boolean hasStoppedAtTwoVoters(ClusterState state) {
        return plan.steps().stream().anyMatch(step -> step instanceof AddVoter || step instanceof ReplaceVoter)
                && state.quorum()
                        .value()
                        .filter(quorum -> quorum.voters().size() == 2)
                        .isPresent();
    }

    private Outcome runSteps() {
        if (resumesCancellation) {
            cancellation().carryOut(List.of(), stepPlanId, cancellationRecorded);
            return Outcome.CANCELLED;
        }
        boolean isStopped = false;
        boolean isCancelled;
        try {
            for (List<Position> group : groupSteps()) {
                if (!runGroup(group)) {
                    isStopped = true;
                    break;
                }
            }
            if (!isStopped) {
                // A throttle may be left by a step of this run, or by a run that was killed after its last move.
                List<String> owed =
                        executor.leftovers().settle(plan.clusterId(), Leftovers.Successor.none(), logged -> {});
                if (!owed.isEmpty()) {
                    throw new HaltException("restoring throttles", HaltException.problemsOf(Problem.Kind.FAILED, owed));
                }
            }
        } finally {
            // A cancellation must leave no copy in flight, also after a failure, and also if an earlier run started it.
            isCancelled = isCancelled();
            if (isCancelled) {
                cancellation().carryOut(plan.steps(), stepPlanId, cancellationRecorded);
            }
        }
        if (!isStopped) {
            return Outcome.COMPLETED;
        }
        return isCancelled ? Outcome.CANCELLED : Outcome.DETACHED;
    }

    /** Returns the steps in order, grouping consecutive steps that can run together. */
    private List<List<Position>> groupSteps() {
        List<List<Position>> all = new ArrayList<>();
        for (int i = 0; i < plan.steps().size(); i++) {
            DurabilityStep step = plan.steps().get(i);
            if (i == 0 || !belongTogether(plan.steps().get(i - 1), step)) {
                all.add(new ArrayList<>());
            }
            all.getLast().add(new Position(i + 1, plan.steps().size(), step));
        }
        return all;
    }

    private static boolean belongTogether(DurabilityStep one, DurabilityStep other) {
        return (one instanceof ReplicaChange && one.getClass() == other.getClass())
                || (one instanceof MinIsrChange && other instanceof MinIsrChange);
    }

    /** Returns false if the run was asked to stop. */
    private boolean runGroup(List<Position> group) {
        current = Optional.of(group.getFirst());
        DurabilityStep step = group.getFirst().step();
        mayBeResumed = wasResumed || step instanceof ReplicaChange || step instanceof SpreadLeaders;
        control.reportStallsTo(this::reportWaiting);
        awaitWindowAndClaim(group.getFirst());
        if (control.requested() != null) {
            return false;
        }
        long began = control.time().nanos();
        group.forEach(position -> report(new DurabilityEvent.StepStarted(position)));
        Position first = group.getFirst();
        boolean done;
        try {
            done = carryOut(group, first);
        } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
            String activity = ReplicaSteps.activity(first.step())
                    + (group.size() > 1 ? ", with the next " + Text.count(group.size() - 1, "step") : "");
            RuntimeException failure = HaltException.from(activity, e);
            report(new DurabilityEvent.StepWaiting(
                    first,
                    List.of(String.valueOf(
                            HaltException.translate(activity, failure).getMessage()))));
            throw failure;
        }
        if (done) {
            Duration took = Duration.ofNanos(control.time().nanos() - began);
            group.forEach(position -> report(new DurabilityEvent.StepFinished(position, took)));
        }
        return done;
    }

    /** Waits until the time window is open and the run holds the claim that the step needs, or until the run is asked to stop. */
    private void awaitWindowAndClaim(Position position) {
        // A replica change waits in its own loop, which also slows down the copies that it adopts.
        // The wait for its receivers, which comes before it, changes nothing.
        if (position.step() instanceof ReplicaChange || position.step() instanceof AwaitBrokers) {
            claimFor(position);
            return;
        }
        // The window may close while the run waits for the claim.
        do {
            awaitWindow(position);
            claimFor(position);
        } while (control.requested() == null && !control.windowReasons().isEmpty());
    }

    /** Moves claim their own brokers, and a step that only waits needs no claim. */
    private void claimFor(Position position) {
        switch (position.step()) {
            case AwaitBrokers _, AwaitFullIsr _ -> executor.claims().release();
            case ReplicaChange _, SpreadLeaders _ -> {}
            case AddVoter _, ReplaceVoter _, ForgetNode _, MinIsrChange _ ->
                executor.claims()
                        .awaitCluster(control, reasons -> report(new DurabilityEvent.StepWaiting(position, reasons)));
        }
    }

    private void awaitWindow(Position position) {
        RunReporter reporter = new RunReporter(executor.listener());
        control.awaitWindow(reasons -> {
            executor.claims().release();
            reporter.reportHolding(reasons);
            if (!reasons.isEmpty()) {
                report(new DurabilityEvent.StepWaiting(position, reasons));
            }
        });
    }

    private boolean carryOut(List<Position> group, Position first) {
        DurabilityStep step = first.step();
        List<DurabilityStep> steps = group.stream().map(Position::step).toList();
        switch (step) {
            case ReplicaChange _ ->
                replicas.planChanges(
                                steps.stream().map(ReplicaChange.class::cast).toList())
                        .ifFinished(moves -> throwIfMovesFailed(
                                step, runReassignment(moves, new StepMeter(group, moves.plan(), this::report))));
            case SpreadLeaders leaders -> spreadLeaders(leaders, first);
            case AwaitBrokers _, AwaitFullIsr _, AddVoter _, ReplaceVoter _, ForgetNode _, MinIsrChange _ -> {
                var later = plan.steps().subList(first.number(), plan.steps().size());
                var poll = new ClusterSteps(plan.clusterId(), gateway, writes, unverified::add).pollFor(steps, later);
                return control.until(
                        ReplicaSteps.activity(step), why -> report(new DurabilityEvent.StepWaiting(first, why)), poll);
            }
        }
        return control.requested() == null;
    }

    /** Reorders replicas, which also elects the new preferred leaders, and elects again unless that has confirmed all elections. */
    private void spreadLeaders(SpreadLeaders step, Position position) {
        replicas.planReorder(step)
                .ifFinished(moves -> runReassignment(moves, event -> {
                    if (event instanceof ReassignmentEvent.Holding holding) {
                        reportWaiting(holding.reasons());
                    }
                }));
        awaitWindow(position);
        if (control.requested() != null) {
            return;
        }
        var receivers = new ReceiverGuard(gateway, control.time(), plan.policy().dataLossAllowedOn());
        List<Problem> left = stepElections.containsAll(step.elections())
                ? List.of()
                : new LeaderElection(gateway, control, writes, receivers::checkElections, receivers::reasonToDelay)
                        .run(step.elections());
        int all = step.elections().size();
        report(new DurabilityEvent.StepAdvanced(position, new StepProgress(Math.max(0, all - left.size()), all, 0, 0)));
        if (!left.isEmpty() && control.requested() == null) {
            throw new HaltException(
                    ReplicaSteps.activity(step), left.stream().limit(10).toList());
        }
    }

    /** Runs a reassignment in this thread. A target that is not online is waited for, or another broker takes its place. */
    @CanIgnoreReturnValue
    private ReassignmentResult runReassignment(ReplicaSteps.StepPlan moves, ReassignmentListener meter) {
        if (stepPlanId.isEmpty()) {
            JournalTopics.createFor(executor.leftovers().journal(), plan.clusterId(), plan.policy());
        }
        ReassignmentRun run = executor.prepareStep(moves, control, meter);
        moving = Optional.of(run.context().reporter());
        stepPlanId = Optional.of(PlanId.of(moves.plan()));
        stepJournal = (SharedSession) run.context().journal();
        if (cancelled) {
            var _ = recordCancellation(true).thenRun(() -> cancellationRecorded.complete(null));
        }
        ReassignmentResult result = run.run();
        writes.add(result.changed());
        unverified.addAll(result.unverified());
        stepFailure = run.failure();
        stepElections = run.confirmedElections();
        if (result.failure()
                .filter(e -> e instanceof JournalInUseException || e instanceof ClaimException)
                .isPresent()) {
            // The journal may now be another process's, and opening it could take it away.
            stepPlanId = Optional.empty();
        }
        control.reportStallsTo(this::reportWaiting);
        if (!result.cleanup().own().isEmpty() && result.failure().orElse(null) instanceof JournalInUseException lost) {
            // Callers recognize a takeover by this type, so only the message gains what the step leaves.
            throw new JournalInUseException(
                    lost.getMessage() + " Pending cleanup: " + String.join("; ", result.pendingCleanup()) + ".", lost);
        }
        // A durability run that continues does the step's pending cleanup at its end. One that ends here must report
        // it.
        if (!result.cleanup().own().isEmpty()
                && (result.outcome() != ReassignmentResult.Outcome.COMPLETED || control.requested() != null)) {
            throw new HaltException(
                    "moving replicas",
                    List.of(result.decisiveProblem().orElseThrow().withMessage(result.describe())),
                    result.failure().orElse(null));
        }
        if (result.outcome() == ReassignmentResult.Outcome.FAILED) {
            throw stepFailure.orElseGet(() -> new OperationFailedException(result));
        }
        return result;
    }

    private void throwIfMovesFailed(DurabilityStep step, ReassignmentResult result) {
        if (stepFailure.isPresent()) {
            throw stepFailure.get();
        }
        List<String> changed = new ArrayList<>();
        List<Problem> failed = new ArrayList<>();
        for (ReassignmentResult.Unfinished move : result.unfinished()) {
            if (move.state() == MoveState.REFUSED || move.state() == MoveState.IMPOSSIBLE) {
                failed.add(move);
            } else if (move.state().isSettled()) {
                changed.add(move.partition() + ": " + move.detail());
            }
        }
        if (!changed.isEmpty()) {
            throw HaltException.stalePlan(changed);
        } else if (!failed.isEmpty()) {
            throw new HaltException(ReplicaSteps.activity(step), failed);
        }
    }

    private void reportWaiting(List<String> reasons) {
        current.filter(step -> !reasons.isEmpty())
                .ifPresent(step -> report(new DurabilityEvent.StepWaiting(step, reasons)));
    }

    private void report(DurabilityEvent event) {
        lastEvent = event;
        Listeners.deliver(event, listener::onEvent, DurabilityEvent::describe);
    }
}
