// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.admission.DiskWatch;
import io.quorate.reassignment.internal.admission.HealthGate;
import io.quorate.reassignment.internal.admission.LargeCopies;
import io.quorate.reassignment.internal.admission.MoveOrder;
import io.quorate.reassignment.internal.admission.PolledCluster;
import io.quorate.reassignment.internal.admission.ReplacementBrokers;
import io.quorate.reassignment.internal.admission.StartDecision;
import io.quorate.reassignment.internal.admission.StartDecision.Decision;
import io.quorate.reassignment.internal.admission.StartRate;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.MoveTracker;
import io.quorate.reassignment.internal.moves.MoveTracker.Observation;
import io.quorate.reassignment.internal.moves.MoveTracker.Settled;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.run.MovePolls.Poll;
import io.quorate.reassignment.internal.run.ReassignmentRequests.Started;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The main loop of a run, and of its rollback. Each poll reads the cluster, updates the states of the moves, cancels those that cannot end
 * or no longer fit, and starts the next ones, until every move is settled. It does not matter who started what is in flight, or whether an
 * answer was lost: each poll begins from what the cluster shows. {@code ReassignmentRun} creates one for each table of moves.
 */
public final class MoveLoop {
    private final RunContext context;
    private final RunReporter reporter;
    private final MoveTable table;
    private final ReassignmentPhase phase;
    private final BrokerWatch brokers;
    private final DiskWatch disks;
    private final Cordons cordons;
    private final MoveTracker tracker;
    private final MoveOrder order;
    private final ProgressMeter meter;
    private final ClusterView view;
    private final StartDecision decision;
    private final ReassignmentRequests requests;
    private final StartRate startRate;
    private final FutileReassignments futile;
    private final StallWatch stalls;
    private final MovePolls polls;
    private final StepClearance clearance;
    /** The brokers that send or receive copies. */
    private final RateClaims.Claim rateClaim;

    private HealthGate gate = HealthGate.open();
    private boolean isFirstPoll = true;
    private Set<String> pendingReasons = Set.of();

    /** What the loops of one run know about its brokers. */
    public record Brokers(BrokerWatch watch, Cordons cordons, ReplacementBrokers replacements) {}

    /**
     * What one poll has started.
     *
     * @param chosen the steps that were requested, or that only wait for the throttle
     * @param waitsForThrottle whether another throttled reassignment must end first
     * @param inFlightCount the moves in flight, including the new ones
     */
    private record Starts(List<Candidate> chosen, boolean waitsForThrottle, int inFlightCount) {}

    public MoveLoop(RunContext context, MoveTable table, Brokers shared, ReassignmentPhase phase, ProgressMeter meter) {
        this.context = context;
        this.reporter = context.reporter();
        this.table = table;
        this.phase = phase;
        this.brokers = shared.watch();
        this.cordons = shared.cordons();
        Set<Integer> copying = IntStream.range(0, table.size())
                .mapToObj(table::route)
                .filter(route -> !route.from().containsAll(route.to()))
                .flatMap(route -> route.own().stream())
                .collect(Collectors.toSet());
        this.rateClaim =
                new RateClaims.Claim(context.gateway().clusterKey(context.plan().clusterId()), copying);
        this.tracker = new MoveTracker(table);
        this.order = new MoveOrder(table, context.limits().order());
        this.meter = meter;
        this.stalls = new StallWatch(context, meter);
        this.view = new ClusterView(context.gateway(), context.plan().before());
        this.disks = new DiskWatch(table, phase);
        this.decision = new StartDecision(
                table,
                order,
                brokers,
                disks,
                shared.replacements(),
                context.receivers(),
                isGoingBack() ? Optional.of(context.control().stallTimeout()) : Optional.empty(),
                context.limits().pace());
        this.requests = new ReassignmentRequests(context, table, tracker, disks);
        this.futile = new FutileReassignments(reporter, requests, view, brokers, isGoingBack());
        this.startRate = new StartRate(context.limits().startsPerSecond(), context.nanos());
        this.polls = new MovePolls(context, table, view, stalls, disks, startRate);
        this.clearance = new StepClearance(context, table, brokers, isGoingBack());
    }

    private boolean isGoingBack() {
        return phase == ReassignmentPhase.GOING_BACK;
    }

    /** Returns false if it was asked to stop before everything was settled. */
    public boolean run() {
        reporter.enter(phase);
        boolean done = table.isSettled()
                || context.control().until("moving replicas", missing -> {}, this::poll, this::isStopped);
        reporter.reportHolding(List.of());
        return done;
    }

    /** A drain ends the loop once a poll has found nothing in flight. Any other stop ends it at once, but only a detach ends a rollback. */
    private boolean isStopped() {
        Stop requested = context.control().requested();
        if (requested == Stop.DRAIN) {
            return !isGoingBack() && !isFirstPoll && table.count(MoveState.IN_FLIGHT) == 0;
        }
        return requested == Stop.DETACH || (requested != null && !isGoingBack());
    }

    private PollResult poll() {
        Poll poll = polls.read(topicsToPoll());
        ClusterState state = poll.state();
        List<String> gaps = describeGapsOrHalt(state);
        if (!gaps.isEmpty()) {
            return PollResult.blind(gaps, gaps.size()).causedByGapsOf(state.reassignments(), state.topics());
        }
        isFirstPoll = false;
        updateBrokers(poll);
        Observation observation = tracker.update(state, poll.cluster().ongoing(), poll.topics(), poll.now());
        // Some moves in flight were not observed, and the topics could not all be read.
        boolean undescribed = !state.topics().isComplete()
                && table.count(MoveState.IN_FLIGHT) > observation.inFlight().size();
        context.control().setCopying(undescribed || !observation.inFlight().isEmpty());
        updateHealth(poll, observation);
        recordProgress(poll, observation);
        List<ObservedMove> inFlight = cancelWhatCannotContinue(poll, observation);
        requests.restoreOrders(observation.idle());
        List<String> holdReasons = describeObstacles(inFlight);
        Starts starts = startNextMoves(poll, observation.idle(), inFlight, holdReasons);
        ForeignCopies foreign = ForeignCopies.in(observation, brokers);
        reportHoldingAndProgress(holdReasons, foreign);

        Optional<RunControl.WakeUpCheck> wakeUp = chooseWakeUp(poll, inFlight, starts);
        List<String> missing = table.isSettled() ? List.of() : describeMissing(inFlight, holdReasons);
        // Waiting for another run to free the throttle, or for another tool to release its claim, is no stall.
        Object mark = starts.waitsForThrottle()
                        || (starts.inFlightCount() == 0 && context.claims().waitsForRival())
                ? RunControl.WAITING
                : progressMark(foreign);
        return new PollResult(missing, mark, wakeUp)
                .blindIfPresent(
                        undescribed
                                ? Optional.of("the topics of some copies cannot be described")
                                : view.unmeasured(inFlight, brokers.online()));
    }

    /** Describes the gaps that make a poll useless, and halts the run if another poll cannot help. */
    private List<String> describeGapsOrHalt(ClusterState state) {
        // Only a run that copies data needs the log dirs. One that just reorders or removes replicas does not.
        if (!rateClaim.brokers().isEmpty()) {
            RunControl.requireLogDirs(state);
        }
        List<String> gaps = RunControl.describeGapsOrHalt(state.reassignments());
        // Gaps in the topics end the poll only if the topics could not be read at all.
        if (state.topics().value().isEmpty()) {
            gaps.addAll(RunControl.describeGapsOrHalt(state.topics()));
        }
        return gaps;
    }

    private void updateBrokers(Poll poll) {
        // recordPoll returns the excess of a very long pause between polls, which must not count towards a stall.
        stalls.excuse(brokers.recordPoll(poll.state().onlineBrokers(), poll.now()));
        updateCordons(poll.cluster());
    }

    /** Updates the failed disks and, after a full poll, the health gate. */
    private void updateHealth(Poll poll, Observation observation) {
        ClusterState state = poll.state();
        state.logDirs()
                .value()
                .ifPresent(dirs -> brokers.failedDisks().update(dirs, observation.inFlight(), poll.now()));
        if (poll.isFull()) {
            // The gate ignores partitions that this run has yet to finish moving, and those that waiting cannot heal.
            gate = view.updateGate(
                    gate,
                    state,
                    (name, found) -> hasUnsettledMove(name) || brokers.dependsOnLostReplicas(name, found),
                    poll.now());
        }
    }

    /** Reports the moves that have settled, and measures the copies. */
    private void recordProgress(Poll poll, Observation observation) {
        observation.settled().forEach(this::reportSettled);
        observation.idle().forEach(meter::recordReplicasToCopyBack);
        observation.inFlight().forEach(meter::recordReplicasToCopyBack);
        observation.idle().forEach(move -> meter.forgetCopy(move.number()));
        poll.state().logDirs().value().ifPresent(dirs -> measure(observation.inFlight(), dirs, poll.now()));
        brokers.setReceivedBytes(meter.received());
    }

    /** Cancels the reassignments that cannot end or no longer fit on their disks, and returns those that stay in flight. */
    private List<ObservedMove> cancelWhatCannotContinue(Poll poll, Observation observation) {
        List<ObservedMove> inFlight = new ArrayList<>(observation.inFlight());
        inFlight.removeAll(futile.cancel(observation));
        inFlight.removeAll(requests.cancelForSpace(disks.poll(poll.cluster(), inFlight, poll.now())));
        return inFlight;
    }

    /** Returns why the health gate is not open, and what holds up the copies in flight. */
    private List<String> describeObstacles(List<ObservedMove> inFlight) {
        List<String> holdReasons = new ArrayList<>(gate.reasons());
        disks.uncancelled().stream().limit(3).forEach(holdReasons::add);
        stalls.describeFallingBehind(brokers.online()).ifPresent(holdReasons::add);
        StallWatch.offlineReplicas(inFlight, brokers.online()).ifPresent(holdReasons::add);
        inFlight.stream()
                .flatMap(move ->
                        brokers
                                .failedDisks()
                                .obstacle(move)
                                .or(() -> stalls.describeIsrWait(move, brokers.online()))
                                .stream())
                .limit(3)
                .forEach(holdReasons::add);
        futile.uncancelled().stream().limit(3).forEach(holdReasons::add);
        return holdReasons;
    }

    /** Starts what may start, and adds to {@code holdReasons} why the rest may not. */
    private Starts startNextMoves(
            Poll poll, List<ObservedMove> idle, List<ObservedMove> inFlight, List<String> holdReasons) {
        PolledCluster cluster = poll.cluster();
        List<Candidate> admitted = admit(idle, inFlight, poll, holdReasons);
        List<Candidate> chosen = clearance.checkReceivers(
                poll.state(), clearance.claimBrokers(admitted, inFlight), idle, inFlight, holdReasons);
        holdReasons.addAll(context.claims().reasons());
        Optional<String> conflict = inFlight.isEmpty() ? throttleConflict(chosen, cluster) : Optional.empty();
        conflict.ifPresent(holdReasons::add);
        disks.recordStarting(chosen);
        Started started = requests.start(
                conflict.isPresent() ? List.of() : chosen, inFlight, cluster.ongoing(), brokers.online());
        startRate.recordStarts(started.count());
        started.refused().forEach(this::reportSettled);
        holdReasons.addAll(started.reasons());
        polls.setOnlyWaits(gate.opening() == HealthGate.Opening.OPEN
                && table.count(MoveState.IN_FLIGHT) == inFlight.size()
                && table.count(MoveState.WAITING_FOR_OTHERS) == 0
                && admitted.isEmpty()
                && !inFlight.isEmpty());
        int inFlightCount = inFlight.size() + started.count();
        // If nothing runs, the next poll reads the topics of the next pending moves. This is not the time window.
        if (inFlightCount == 0) {
            order.advanceWindow();
        } else {
            context.control().setCopying(true);
            order.resetWindow();
        }
        return new Starts(chosen, conflict.isPresent(), inFlightCount);
    }

    private void reportHoldingAndProgress(List<String> holdReasons, ForeignCopies foreign) {
        // These come first, because a halt shows only the first few reasons.
        holdReasons.addAll(0, foreign.endless().stream().limit(3).toList());
        foreign.awaited().stream().limit(3).forEach(holdReasons::add);
        reporter.reportHolding(holdReasons);
        reporter.reportProgress(meter.progress(context.now(), reporter.phase()));
    }

    /**
     * Polls again early once a quarter of the copies have ended, to refill their slots. With nothing left to start, only the end of all
     * copies does that, and the next poll may be put off for 20 times as long as this one took to read, to spare busy brokers.
     */
    private Optional<RunControl.WakeUpCheck> chooseWakeUp(Poll poll, List<ObservedMove> inFlight, Starts starts) {
        var wakeUp = hasMoreToStart(inFlight, starts.chosen())
                ? new RunControl.WakeUpCheck(() -> areInFlightAtMost(starts.inFlightCount() * 3 / 4), 0)
                : new RunControl.WakeUpCheck(() -> areInFlightAtMost(0), 20 * poll.readNanos());
        return starts.inFlightCount() > 0 ? Optional.of(wakeUp) : Optional.empty();
    }

    private void updateCordons(PolledCluster cluster) {
        Set<Integer> toLift = cordons.liftUnwanted(brokers.online());
        Set<Integer> all = cordons.all();
        cluster.logDirs().forEach((broker, dirs) -> {
            if (!dirs.isEmpty() && dirs.stream().allMatch(LogDir::cordoned)) {
                all.add(broker);
            }
        });
        brokers.setCordons(all, toLift);
    }

    /** Another run may have begun since this one was checked, for example while the time window was closed. */
    private Optional<String> throttleConflict(List<Candidate> chosen, PolledCluster cluster) {
        var others = cluster.ongoing().all().stream()
                .filter(found -> table.find(found.partition()) < 0)
                .toList();
        return context.throttle().conflict(rateClaim, requests.steps(chosen), others, brokers.online());
    }

    private Set<String> topicsToPoll() {
        Set<String> topics = new LinkedHashSet<>();
        if (isFirstPoll) {
            table.topics().forEach(topic -> topics.add(topic.name()));
        } else {
            tracker.active().forEach(move -> topics.add(table.partition(move).topic()));
            topics.addAll(order.topics());
        }
        return topics;
    }

    private boolean hasUnsettledMove(TopicPartition partition) {
        int move = table.find(partition);
        return move >= 0 && !table.state(move).isSettled();
    }

    private void reportSettled(Settled move) {
        meter.recordSettled(move.move());
        order.resetWindow();
        String detail = isGoingBack() && move.state() == MoveState.DONE
                ? "rolled back to " + table.route(move.move()).to()
                : move.detail();
        reporter.report(new ReassignmentEvent.MoveSettled(table.partition(move.move()), move.state(), detail));
    }

    private void measure(List<ObservedMove> inFlight, Map<Integer, List<LogDir>> dirs, long now) {
        inFlight.forEach(move -> meter.measure(move, dirs, now));
        context.throttle().rate().ifPresent(meter::setThrottle);
        meter.updateRates(now);
        stalls.poll(now);
    }

    /** Returns what may start now, and adds to {@code holding} why the rest may not. Only a full poll starts moves. */
    private List<Candidate> admit(
            List<ObservedMove> idle, List<ObservedMove> inFlight, Poll poll, List<String> holding) {
        List<String> closedWindowReasons = context.control().windowReasons();
        holding.addAll(closedWindowReasons);
        if (context.control().requested() == Stop.DRAIN && !isGoingBack()) {
            holding.add("the run is draining");
        } else if (context.control().isPaused() && !isGoingBack()) {
            holding.add("the run is paused");
        } else if (!poll.isFull()) {
            holding.addAll(pendingReasons);
        } else if (gate.opening() != HealthGate.Opening.CLOSED) {
            // While the time window is closed, only steps of a rollback that copy nothing may start. A rollback that
            // only restores the order of replicas must not keep a cancelled run alive until the window opens.
            List<ObservedMove> allowed = closedWindowReasons.isEmpty()
                    ? idle
                    : idle.stream()
                            .filter(move -> isGoingBack()
                                    && move.partition()
                                            .replicas()
                                            .containsAll(move.route().to()))
                            .toList();
            LargeCopies large = context.largeCopies();
            inFlight.forEach(move -> large.addRunning(
                    move, table.bytes(move.number()), meter.writeRate(move.number()), brokers.online()));
            Decision decided = decision.decide(
                    allowed,
                    poll.cluster(),
                    gate.slots(context.limits().slots()),
                    large,
                    startRate.allowed(context.nanos()));
            RunHistory.amend(
                    context.journal(),
                    table,
                    decided.redirected().keySet().stream().mapToInt(move -> move));
            applyDecision(decided);
            pendingReasons = decided.reasons();
            holding.addAll(pendingReasons);
            return decided.start();
        }
        return List.of();
    }

    private boolean hasMoreToStart(List<ObservedMove> inFlight, List<Candidate> chosen) {
        return table.count(MoveState.PENDING) > 0
                || !inFlight.stream().allMatch(ObservedMove::isOnLastStep)
                || !chosen.stream().allMatch(step -> table.route(step.move()).endsAt(step.target()));
    }

    private void applyDecision(Decision decided) {
        if (phase == ReassignmentPhase.MOVING && !table.isSettled()) {
            reporter.enter(decided.onlySingleReplicas() ? ReassignmentPhase.MOVING_SINGLE_REPLICAS : phase);
        }
        decided.redirected().forEach((move, before) -> {
            meter.recordRedirect(move, before);
            reporter.report(new ReassignmentEvent.Redirected(table.move(move), before.to()));
        });
        decided.impossible()
                .forEach((move, reason) -> reportSettled(tracker.settle(move, MoveState.IMPOSSIBLE, reason)));
    }

    /** Whether at most this many of the run's moves are still in flight. It costs a single request to the controller. */
    private boolean areInFlightAtMost(int moves) {
        try {
            Set<TopicPartition> all = context.gateway().reassigning();
            boolean haveEnded = all.stream().filter(this::hasUnsettledMove).count() <= moves;
            if (haveEnded) {
                view.noteEndedCopies();
            }
            return haveEnded;
        } catch (ClusterObservationException | KafkaException e) {
            if (CallErrors.isFatal(e)) {
                throw e;
            }
            // The next poll meets the same error, and handles it.
            return false;
        }
    }

    /** Describes what the loop is waiting for, for the messages of a stall or a timeout. */
    private List<String> describeMissing(List<ObservedMove> inFlight, List<String> holding) {
        List<String> missing = new ArrayList<>();
        inFlight.stream().limit(5).forEach(move -> missing.add(StallWatch.describeReassignment(move)));
        List<String> untiered = context.receivers().lackingTiering(inFlight);
        missing.addAll(untiered);
        if (untiered.isEmpty()
                && inFlight.stream()
                        .filter(StallWatch::isCopying)
                        .anyMatch(move -> brokers.failedDisks().obstacle(move).isEmpty())) {
            missing.add(LostNodeRemedies.CORRUPT_SOURCE);
        }
        missing.addAll(holding);
        if (missing.isEmpty()) {
            missing.add(Text.count(table.count(MoveState.PENDING), "move is", "moves are") + " pending");
        }
        return missing;
    }

    /**
     * Returns a value that changes whenever the run makes progress, or {@link RunControl#WAITING} if the stall timeout must not run: while
     * the time window is closed or a receiver restarts, and, except in a rollback, while the run is paused, the health gate is closed, or moves wait for copies of other
     * clients that can end. A copy that grows is progress even if its lag rises, because a write peak may pass.
     */
    private Object progressMark(ForeignCopies foreign) {
        boolean waits = !isGoingBack()
                && (context.control().isPaused()
                        || gate.opening() == HealthGate.Opening.CLOSED
                        || table.count(MoveState.WAITING_FOR_OTHERS)
                                > futile.uncancelled().size()
                                        + foreign.endless().size());
        return waits || context.control().closedWindow().isPresent() || stalls.awaitsRestart(brokers, context.nanos())
                ? RunControl.WAITING
                : List.of(table.counts(), meter.growth());
    }
}
