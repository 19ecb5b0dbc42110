// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.claim.ClaimException;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.admission.ReplacementBrokers;
import io.quorate.reassignment.internal.ending.BrokerDrain;
import io.quorate.reassignment.internal.ending.CallerRequests;
import io.quorate.reassignment.internal.ending.Cleanup;
import io.quorate.reassignment.internal.ending.GoalCheck;
import io.quorate.reassignment.internal.ending.InFlightCancellation;
import io.quorate.reassignment.internal.ending.IncompleteMark;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.ending.LogDirDrain;
import io.quorate.reassignment.internal.ending.PlacementCheck;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.Cordons;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.LogDirPlacement;
import io.quorate.reassignment.internal.run.MoveLoop;
import io.quorate.reassignment.internal.run.OrderRestoration;
import io.quorate.reassignment.internal.run.ReassignmentRequests;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.internal.run.Stoppable;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.reassignment.plan.internal.placement.GoalBrokers;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.result.OperationResult.Changed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a plan, from its beginning or from where another process left it. The phases are: journal the plan, cordon the brokers that
 * leave, move the replicas ({@link MoveLoop}), elect leaders, move replicas between log dirs, check the goal, and clean up. A cancellation
 * rolls the moves back instead. {@code ReassignmentExecutor} prepares it. It runs on a thread of its own, or as a step of a
 * {@code DurabilityRun}.
 *
 * <p>Each of these packages uses only those after it: {@code execute} (the order of a run's phases), {@code internal.steps} (what a
 * durability step has left to do), {@code internal.ending} (how a run ends), {@code internal.run} (polling and requests),
 * {@code internal.admission} (what may start now) and {@code internal.moves} (how far each move is).
 *
 * <p>A move that amends the plan is stored as a further {@code PlannedMoves} record. The throttle, the window and the limits are in the
 * stored plan's field {@code rates}, and later changes in phases that begin with {@code rates=}. A replaced plan ends at once, and its
 * successor takes over the cleanup that no result has reported yet.
 */
final class ReassignmentRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReassignmentRun.class);
    private static final int MAX_DRAIN_ROUNDS = 15;

    private final RunContext context;
    private final Takeover takeover;
    private final Instant begunAt;

    /** The journal as this process found it. */
    private final RecordedRun journalAtStart;

    /** What the journal keeps beside the plan: the rates, and the durability run that this one is a step of. */
    private final Map<String, String> storedPlanFields;

    private final BrokerWatch brokers;
    private final OnlineBrokers online;
    private final BrokerDrain drain;
    private final LogDirPlacement logDirs;
    private final List<String> facts = new ArrayList<>();
    private final GoalCheck goal;

    /** Whether the run has taken over copies that were in flight at its start. */
    private final boolean hasAdopted;

    private final Cordons cordons;
    private final ReplacementBrokers replacements;

    /** Drained brokers that host nothing at all. The others stay in use. */
    private final Set<Integer> emptied = new HashSet<>();

    /** The partitions whose copies may still be running after the last cancellation. They keep their throttle. */
    private Set<TopicPartition> uncancelled = Set.of();

    private MoveTable table;

    private Ending end = new Ending(Outcome.FAILED, List.of(), Optional.empty());

    private final Latecomers latecomers = new Latecomers();

    private Optional<ReassignmentProgress> lastProgress = Optional.empty();

    /** Prepares a run that owns the journal and has changed nothing yet. */
    ReassignmentRun(
            RunContext context, MoveTable table, Takeover takeover, RecordedRun before, Map<String, String> fields) {
        this.begunAt = before.begun()
                .filter(begun -> before.isResumable())
                .map(JournalRecord.PlanBegun::begunAt)
                .orElseGet(context::now);
        this.journalAtStart = before;
        this.storedPlanFields = fields;
        this.context = context;
        this.takeover = takeover;
        this.drain = new BrokerDrain(
                context, GoalBrokers.of(context.plan().request().goal()).removed());
        this.cordons = new Cordons(context, drain.leaving(), before);
        // An explicit target is kept as it is, unless rerouting was allowed: no broker may replace one of its
        // receivers.
        boolean forbidsReroutes = context.plan().request().goal() instanceof ReassignmentGoal.ExplicitTarget
                && !context.limits().reroutesExplicitTargets();
        this.replacements = new ReplacementBrokers(
                context.plan(),
                table,
                forbidsReroutes ? Set.of() : ReplacementBrokers.allowedBy(context.plan()),
                context.receivers()::accepts);
        this.logDirs = new LogDirPlacement(context);
        logDirs.adopt(before.isInterrupted() ? context.plan().logDirMoves() : takeover.logDirCopies());
        this.brokers = new BrokerWatch(
                context.plan().before().brokers().stream()
                        .filter(broker -> broker.status() == PlacementBroker.Status.OFFLINE)
                        .map(PlacementBroker::id)
                        .toList(),
                context.limits().brokerGrace());
        this.online = new OnlineBrokers(context, brokers);
        this.table = table;
        this.hasAdopted = !table.adopted().isEmpty() || !takeover.logDirCopies().isEmpty();
        this.goal = new GoalCheck(context, facts, new HashSet<>());
        facts.addAll(takeover.facts());
    }

    RunContext context() {
        return context;
    }

    String id() {
        return takeover.planId() + "-" + begunAt.toEpochMilli();
    }

    ReassignmentResult run() {
        long began = context.nanos();
        String clusterId = context.plan().clusterId();
        LOGGER.info("Reassignment started (clusterId: {}, moves: {})", clusterId, table.size());

        ReassignmentProgress progress;
        Duration took;
        context.control().reportStallsTo(context.reporter()::reportStall);
        context.control().allowLoginWaits();
        try {
            try (JournalSession journal = context.journal()) {
                end = runAndCleanUp()
                        .withUnrestoredOrders(table, context.reporter().unrestoredOrders());
                Leftovers.forgetIfSettled(journal);
            }
            // If the pending cleanup of earlier runs has advanced, a rate that this run left in place may be gone.
            if (end.outcome() != Outcome.DETACHED && end.outcome() != Outcome.FAILED && takeover.retryCleanup()) {
                context.throttle().recheckKeptRates();
            }
        } finally {
            context.throttle().releaseClaim();
            // Report the end whatever was thrown, so that no listener or caller of progress() waits forever.
            took = Duration.ofNanos(context.nanos() - began);
            progress = context.reporter()
                    .ended(
                            lastProgress.orElseGet(
                                    () -> new ProgressMeter(table).progress(context.now(), ReassignmentPhase.ENDED)),
                            table);
            context.reporter().report(new ReassignmentEvent.Ended(end.outcome().name(), took));
        }
        facts.addAll(context.throttle().keptRates());
        logDirs.summary().ifPresent(facts::add);
        facts.addAll(context.reporter().warnings());
        LOGGER.info("Reassignment ended (clusterId: {}, outcome: {})", clusterId, end.outcome());
        return new ReassignmentResult(
                end.outcome(),
                progress,
                UnfinishedMoves.of(table, context.reporter().writes()),
                new ReassignmentResult.Effects(
                        changed(), facts, context.reporter().unverified()),
                new ReassignmentResult.Cleanup(end.owed(), takeover.pending()),
                end.publicFailure(),
                context.reporter().timeline(),
                took);
    }

    /** Returns the failure of the ended run before its translation, so that a durability run can add its own warning. */
    Optional<RuntimeException> failure() {
        return end.failure();
    }

    /** Returns the partitions whose election the ended run has confirmed, so that a durability run need not read them again. */
    Set<TopicPartition> confirmedElections() {
        return goal.confirmedElections();
    }

    private Changed changed() {
        boolean keepsCordon = cordons.all().stream()
                .anyMatch(broker -> cordons.isOwn(broker)
                        && (end.outcome() == Outcome.DETACHED
                                || (end.outcome() == Outcome.COMPLETED && emptied.contains(broker))));
        boolean hasStarted = !context.reporter().writes().isEmpty() || journalAtStart.isResumable() || hasAdopted;
        boolean isUndone = table.isRollback() && end.outcome() == Outcome.CANCELLED && !logDirs.hasPlacedAny();
        return end.changed(
                keepsCordon || (hasStarted && !isUndone), context.reporter().writes());
    }

    /** Carries out the plan and cleans up, unless the run loses its journal or its claim. It then changes nothing more. */
    private Ending runAndCleanUp() {
        try {
            return carryOutAndEnd();
        } catch (JournalInUseException e) {
            // The process that fenced the run cleans up only if it reads the same journal.
            return new Ending(Outcome.FAILED, FencedRun.describeLeftovers(context.journal()), Optional.of(e));
        } catch (ClaimException e) {
            CallerRequests.journalAfterFailure(context);
            return Ending.leftRunning(Optional.of(e));
        }
    }

    private Ending carryOutAndEnd() {
        Outcome outcome;
        try {
            outcome = carryOut();
            if (outcome == Outcome.DETACHED) {
                CallerRequests.journal(context);
            }
        } catch (JournalInUseException | ClaimException e) {
            // If the run has given up on a failed login, that is the cause. Otherwise runAndCleanUp handles the error.
            return Ending.afterFailedLogin(
                    context, context.control().logins().givenUpReason().orElseThrow(() -> e));
        } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
            return endAfterFailure(e);
        }
        return cleanUpAndEnd(outcome, Optional.empty());
    }

    /** Cancels the copies in flight and cleans up, unless the run can no longer judge them or reach the cluster. */
    private Ending endAfterFailure(Throwable error) {
        Optional<RuntimeException> failure = Optional.of(HaltException.from("running a reassignment", error));
        Optional<Reason> login = context.control().logins().givenUpReason();
        if (login.isPresent()) {
            return Ending.afterFailedLogin(context, login.get());
        }
        if (context.control().hasLostSight(error)
                || new OwnershipGuard(context.journal(), context.control()).mayHaveBeenReplaced(error)) {
            // The copies may be healthy, or belong to another process by now, so they are left running.
            // Check the claim first: a suspended process sees a timeout, but its user must learn that the
            // claim is lost.
            context.claims().requireHeld();
            CallerRequests.journalAfterFailure(context);
            return Ending.leftRunning(failure);
        }
        context.control().setCopying(false);
        // Before and after: the cancellation can take long, and the process may be killed meanwhile.
        CallerRequests.journalAfterFailure(context);
        boolean allCancelled = cancelInFlightAfterFailure();
        CallerRequests.journalAfterFailure(context);
        if (!allCancelled && context.control().requested() == Stop.DETACH) {
            return Ending.leftRunning(failure);
        }
        // A deliberate halt that leaves nothing in flight is INCOMPLETE. Everything else is FAILED.
        return cleanUpAndEnd(
                allCancelled && error instanceof HaltException ? Outcome.INCOMPLETE : Outcome.FAILED, failure);
    }

    private Ending cleanUpAndEnd(Outcome outcome, Optional<RuntimeException> failure) {
        List<String> owed = cleanUp(outcome, failure);
        if (outcome == Outcome.INCOMPLETE) {
            IncompleteMark.write(
                    context, latecomers.combineWith(table, context.plan()).requests());
        }
        return new Ending(outcome, owed, failure);
    }

    private Outcome carryOut() {
        boolean resumed = journalAtStart.isResumable();
        context.control().setCopying(resumed || !table.adopted().isEmpty());
        if (resumed) {
            context.throttle().resume(journalAtStart);
        } else {
            PlanRecords.write(
                    context.journal(),
                    context.plan(),
                    begunAt,
                    PlanAccess.get().forJournal(context.plan(), storedPlanFields));
        }
        RunHistory.amend(
                context.journal(), table, table.adopted().stream().mapToInt(step -> table.find(step.partition())));
        ReassignmentRequests.journalIntents(context.journal(), JournalRecord.Intent.Action.REASSIGN, table.adopted());
        int moves =
                table.size() > 0 ? table.size() : context.plan().logDirMoves().size();
        context.reporter().report(new ReassignmentEvent.Started(moves, resumed));
        // Passes what the takeover found to the listener as Holding events. The empty list then clears the reasons.
        context.reporter().reportHolding(takeover.facts());
        context.reporter()
                .reportHolding(takeover.pending().stream()
                        .map(item -> "cleanup of an earlier run is pending: " + item)
                        .toList());
        context.reporter().reportHolding(List.of());
        if (resumed && journalAtStart.phase().equals(Optional.of(ReassignmentPhase.GOING_BACK.name()))) {
            return rollBack();
        }
        enter(ReassignmentPhase.MOVING);
        // A new run was checked before it started.
        if (resumed) {
            goal.checkVisibility(table);
        }
        cordonLeavingBrokers();
        boolean allSettled = move(ReassignmentPhase.MOVING, new ProgressMeter(table));
        if (!allSettled && context.control().requested() == Stop.DRAIN) {
            goal.electMoved(table);
            return Outcome.DRAINED;
        }
        return carryOutStopRequest().orElseGet(this::finish);
    }

    private boolean move(ReassignmentPhase phase, ProgressMeter meter) {
        try {
            return loop(table, phase, meter).run();
        } finally {
            lastProgress = context.reporter().last();
        }
    }

    private MoveLoop loop(MoveTable moves, ReassignmentPhase phase, ProgressMeter meter) {
        return new MoveLoop(context, moves, new MoveLoop.Brokers(brokers, cordons, replacements), phase, meter);
    }

    /** Carries out a request to abandon, detach or cancel, and returns its outcome. Empty if there is no request, or only one to drain. */
    private Optional<Outcome> carryOutStopRequest() {
        Stop requested = context.control().requested();
        if (requested == Stop.ABANDON) {
            Stoppable<List<String>> continuing = cancelInFlight();
            continuing.ifFinished(facts::addAll);
            return Optional.of(continuing.map(_ -> Outcome.CANCELLED).orIfStopped(Outcome.DETACHED));
        }
        return requested == Stop.DETACH
                ? Optional.of(Outcome.DETACHED)
                : requested == Stop.CANCEL ? Optional.of(rollBack()) : Optional.empty();
    }

    /**
     * Runs the phases after the moves between brokers, and decides the outcome. Two things are called a drain here: {@code drain} empties
     * brokers, while {@code Stop.DRAIN} and {@code Outcome.DRAINED} are the caller's request to stop once nothing is in flight.
     */
    private Outcome finish() {
        context.control().setCopying(logDirs.isCopying());
        boolean leadersMeetGoal = goal.electLeaders(table);
        context.reporter().enter(ReassignmentPhase.MOVING_LOG_DIRS);
        if (!(logDirs.run() instanceof Stoppable.Finished(List<String> logDirRefusals))) {
            return carryOutStopRequest().orElse(Outcome.DRAINED);
        }
        facts.addAll(logDirRefusals);
        context.reporter().enter(ReassignmentPhase.CHECKING);
        boolean noReplicaMisplaced = emptyForbiddenBrokers();
        // A recreated topic exists without the planned replicas. A drain has checked the new topic as well.
        boolean hasUncheckedRecreatedTopic =
                table.count(MoveState.SKIPPED_RECREATED) > 0 && drain.leaving().isEmpty();
        boolean movesSucceeded =
                noMoveFailed() && leadersMeetGoal && !hasUncheckedRecreatedTopic && logDirRefusals.isEmpty();
        boolean goalMet = movesSucceeded && noReplicaMisplaced && emptyLogDir() && checkPlacement();
        boolean endsOnDrainRequest = movesSucceeded && context.control().requested() == Stop.DRAIN;
        return carryOutStopRequest()
                .orElse(goalMet ? Outcome.COMPLETED : endsOnDrainRequest ? Outcome.DRAINED : Outcome.INCOMPLETE);
    }

    /** Returns whether no replica is left on a broker where the goal forbids it. Also checks for hidden topics, whatever the goal. */
    private boolean emptyForbiddenBrokers() {
        if (!drain.applies()) {
            goal.checkVisibility(table);
            return true;
        }
        Stoppable<BrokerDrain.Remainder> checked = moveRemainingReplicas();
        boolean allVisible = goal.checkVisibility(table);
        if (!(checked instanceof Stoppable.Finished(BrokerDrain.Remainder remainder))) {
            return false;
        }
        facts.addAll(remainder.facts());
        if (allVisible) {
            emptied.addAll(Route.without(drain.leaving(), remainder.inUse()));
        }
        return remainder.isEmpty();
    }

    private boolean emptyLogDir() {
        return !(context.plan().request().goal() instanceof ReassignmentGoal.EmptyLogDir dir)
                || new LogDirDrain(context, dir, logDirs, online::readOrLastKnown).run(facts);
    }

    private boolean checkPlacement() {
        List<String> violations = new PlacementCheck(context, table).run();
        if (!context.control().isAborted()) {
            facts.addAll(violations);
        }
        return violations.isEmpty();
    }

    private boolean noMoveFailed() {
        return table.count(MoveState.DRIFTED) + table.count(MoveState.REFUSED) + table.count(MoveState.IMPOSSIBLE) == 0;
    }

    private void cordonLeavingBrokers() {
        if (!drain.leaving().isEmpty()) {
            context.control()
                    .retryUntilAnswered("cordoning brokers", () -> cordons.cordonLeavingBrokers(online.read()));
        }
    }

    /**
     * Checks that no replica is left on a broker where the goal forbids it, and moves those that have landed there since the plan was made.
     */
    private Stoppable<BrokerDrain.Remainder> moveRemainingReplicas() {
        // A leaving broker that was offline at the start may have come back since.
        cordonLeavingBrokers();
        drain.awaitOtherReassignments();
        // A broker's metadata may be slightly outdated, so the check is repeated. Each round that finds replicas moves
        // those that it can. The rounds end early when none is left, or the run is stopped.
        return context.control()
                .retry(
                        MAX_DRAIN_ROUNDS,
                        () -> context.control()
                                .retryUntilAnswered(
                                        "checking that brokers are empty", () -> drain.remainder(table, replacements)),
                        found -> found.map(left -> left.isEmpty() || !moveLatecomers(left.moves()))
                                .orIfStopped(true));
    }

    /** Moves partitions that the plan did not list. Returns false if the run was stopped before all of these moves were settled. */
    private boolean moveLatecomers(MoveTable moves) {
        latecomers.addRound(moves);
        RunHistory.amend(context.journal(), moves, IntStream.range(0, moves.size()));
        boolean allSettled = moves.isSettled()
                || loop(moves, ReassignmentPhase.MOVING, new ProgressMeter(moves))
                        .run();
        Latecomers.describeMoved(moves).ifPresent(facts::add);
        return allSettled;
    }

    /** Returns every partition to its original replicas and order: cancels the moves in flight, then reverses the completed ones. */
    private Outcome rollBack() {
        enter(ReassignmentPhase.GOING_BACK);
        cordons.rollBack();
        table = latecomers.combineWith(table, context.plan()).forRollback();
        latecomers.clear();
        InFlightCancellation.ofRun(context, table).run(table.topicIds(), table::selectForwardCopy);
        facts.addAll(logDirs.rollBack());
        if (context.control().requested() == Stop.DETACH
                || !move(ReassignmentPhase.GOING_BACK, ProgressMeter.rollingBack(table, lastProgress))) {
            return Outcome.DETACHED;
        }
        goal.electMoved(table);
        takeover.describeMovesNotRolledBack().ifPresent(facts::add);
        UnfinishedMoves.describeKeptByRollback(table).ifPresent(facts::add);
        if (!noMoveFailed()) {
            facts.add(
                    "The run was cancelled, but not every move could be rolled back. The moves counted as done were rolled back.");
            return Outcome.INCOMPLETE;
        }
        return Outcome.CANCELLED;
    }

    /** Returns a sentence for each copy that continues. A detach or an interrupt cuts the cancellation short. */
    private Stoppable<List<String>> cancelInFlight() {
        MoveTable all = latecomers.combineWith(table, context.plan());
        // If the cancellation throws, any move that is not settled may have a copy running.
        uncancelled = InFlightCancellation.unsettled(all);
        return context.control()
                .cancelUrgently(() -> InFlightCancellation.ofRun(context, all)
                        .runToEnd(all.topicIds(), all::hasRequested)
                        .map(left -> {
                            uncancelled = left.keySet();
                            table.markCancelled(uncancelled);
                            return Stream.concat(left.values().stream(), logDirs.cancel().stream())
                                    .toList();
                        }));
    }

    /**
     * Cancels the moves in flight, which would otherwise continue unwatched or hang. Each partition returns to its replicas before its
     * last step. Returns whether all were cancelled.
     */
    private boolean cancelInFlightAfterFailure() {
        try {
            List<String> left = cancelInFlight()
                    .orIfStopped(List.of(
                            "The run was closed or interrupted before its reassignments in flight were cancelled."));
            facts.addAll(left);
            return left.isEmpty();
        } catch (RuntimeException e) {
            facts.add("Reassignments in flight could not be cancelled, and continue in Kafka: "
                    + (e instanceof HaltException halt
                            ? halt.problems().stream().map(Problem::message).collect(Collectors.joining("; "))
                            : AdminErrors.reason(e)));
            return false;
        }
    }

    private List<String> cleanUp(Outcome outcome, Optional<RuntimeException> failure) {
        Set<Integer> retired = outcome == Outcome.COMPLETED ? emptied : Set.of();
        Cleanup cleanup = new Cleanup(context, online::readOrLastKnown, retired, uncancelled);
        List<String> pending = switch (outcome) {
            case DETACHED -> List.of();
            case COMPLETED -> cleanup.run(Optional.of(JournalRecord.Ended.Outcome.FINISHED));
            case CANCELLED, DRAINED -> cleanup.run(Optional.of(JournalRecord.Ended.Outcome.CANCELLED));
            // No end is recorded in the journal, so that the same plan can resume the run.
            case INCOMPLETE, FAILED -> cleanup.run(Optional.empty());
        };
        if (outcome != Outcome.DETACHED
                && outcome != Outcome.COMPLETED
                && !cordons.all().isEmpty()) {
            OrderRestoration.afterLiftingCordons(
                    context,
                    latecomers.combineWith(table, context.plan()),
                    failure.map(error -> HaltException.translate("running a reassignment", error)));
        }
        cordons.all().stream()
                .filter(broker -> outcome == Outcome.DETACHED || retired.contains(broker) || !cordons.isOwn(broker))
                .forEach(broker -> facts.add("broker " + broker
                        + " stays cordoned; delete its cordoned.log.dirs to let it receive replicas again"));
        if (outcome != Outcome.DETACHED) {
            context.throttle().checkWatched();
        }
        return pending;
    }

    private void enter(ReassignmentPhase phase) {
        context.journal().append(new JournalRecord.PhaseEntered(phase.name(), context.now()));
        context.reporter().enter(phase);
    }
}
