// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import static io.quorate.reassignment.internal.run.LogDirCancellation.current;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.admission.DiskLedger;
import io.quorate.reassignment.internal.moves.LogDirMeter;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Puts replicas into the log dirs that the plan names, and waits until they are there (KIP-113). {@code ReassignmentRun} runs it after the
 * moves between brokers, and {@code LogDirDrain} again for replicas that are left in a log dir.
 */
public final class LogDirPlacement {
    private static final String ACTIVITY = "moving replicas between log dirs";

    /** A broker creates the directory of a copy first, and forgets it if a later step fails. {@code Admin} cannot see it. */
    private static final String ORPHAN =
            " If it left an empty -future directory in that log dir, delete that before you"
                    + " repeat the move, or the log dir can fail at the broker's next start.";

    private final RunContext context;
    private final LeaderEpochRenewal epochs;
    private final LogDirCancellation cancellation;
    private final LogDirAdmission admission;
    private final LogDirMeter meter = new LogDirMeter();
    private final LogDirStalls stalls = new LogDirStalls();
    private final CatchUpAdvice advice = new CatchUpAdvice();
    private final Map<LogDirMove, String> refused = new HashMap<>();

    private final Set<LogDirMove> moves;

    /** The copies that this or an earlier process may have requested, and that were not seen to end. */
    private final Set<LogDirMove> inFlight = new HashSet<>();

    /** The moves without a copy at the last poll. One may have just ended, so they count as in flight until the next. */
    private final Set<LogDirMove> idle = new HashSet<>();

    /** The moves of new replicas that were created in another log dir, because the planned one accepts none. */
    private Set<LogDirMove> diverted = Set.of();

    private int placed;

    /**
     * What one poll has found of the moves that are not done.
     *
     * @param reporting those of their brokers that have reported their log dirs
     * @param futures the future replicas, which is Kafka's name for the copies that brokers are making in the target log dirs
     */
    private record Copies(List<LogDirMove> pending, Set<Integer> reporting, Map<LogDirMove, ReplicaInfo> futures) {}

    public LogDirPlacement(RunContext context) {
        this.context = context;
        this.epochs = new LeaderEpochRenewal(context);
        this.cancellation = new LogDirCancellation(context.gateway(), context.control(), context.reporter()::alert);
        this.admission = new LogDirAdmission(context, cancellation);
        this.moves = new LinkedHashSet<>(context.plan().logDirMoves());
    }

    /** Takes over the copies that an earlier process may have started. */
    public void adopt(Collection<LogDirMove> copies) {
        copies.stream().filter(moves::contains).forEach(inFlight::add);
    }

    /** Adds moves that the plan did not list. They replace others of the same replica. */
    public void add(List<LogDirMove> more) {
        Set<TopicPartitionReplica> replicas =
                more.stream().map(LogDirPlacement::replica).collect(Collectors.toSet());
        moves.removeIf(move -> replicas.contains(replica(move)));
        moves.addAll(more);
    }

    private static TopicPartitionReplica replica(LogDirMove move) {
        return new TopicPartitionReplica(move.topic(), move.partition(), move.broker());
    }

    /** Polls until each move is done or refused. Returns a sentence for each refused move. */
    public Stoppable<List<String>> run() {
        RunControl control = context.control();
        BooleanSupplier stopped = () ->
                control.requested() == Stop.DRAIN ? inFlight.isEmpty() && epochs.isDone() : control.requested() != null;
        boolean done = moves.isEmpty() || control.until(ACTIVITY, missing -> {}, this::poll, stopped);
        return done ? new Stoppable.Finished<>(List.copyOf(refused.values())) : new Stoppable.Stopped<>();
    }

    /** Whether a copy may be under way. */
    public boolean isCopying() {
        return !idle.containsAll(inFlight);
    }

    /** Counts the moves that were read back as done. Empty if the plan has none. */
    public Optional<String> summary() {
        return Optional.of(moves.size())
                .filter(all -> all > 0)
                .map(all ->
                        placed + " of " + Text.count(all, "log dir move") + " confirmed as done" + describeDiverted());
    }

    /** Whether a replica is in its planned log dir. A rollback does not undo that. */
    public boolean hasPlacedAny() {
        return placed > 0;
    }

    private String describeDiverted() {
        List<String> closed = diverted.stream()
                .map(move -> move.logDir() + " of broker " + move.broker())
                .distinct()
                .sorted()
                .toList();
        return closed.isEmpty()
                ? ""
                : "; " + Text.count(diverted.size(), "new replica is", "new replicas are")
                        + " in another log dir, because the planned one has failed or is cordoned: "
                        + String.join(", ", closed);
    }

    /** Cancels the copies that are under way. Returns a sentence for each that may continue. */
    public List<String> cancel() {
        List<String> left = cancellation.run(inFlight);
        if (!inFlight.isEmpty() || !epochs.isDone()) {
            renewEpochsOfFinishedCopies();
        }
        return left;
    }

    /** A failure is only a warning, because the cancellation must go on. */
    private void renewEpochsOfFinishedCopies() {
        RunControl control = context.control();
        try {
            epochs.noteEmptyCopies(
                    inFlight,
                    control.retryOnce(() -> context.gateway().observe(Set.of(Section.LOG_DIRS), name -> false)));
            var _ = control.retry(3, () -> control.retryOnce(epochs::attempt), List::isEmpty);
        } catch (ClusterObservationException | KafkaException | HaltException e) {
            String warning = "Could not check empty partitions that have changed their log dir: " + e.getMessage();
            context.reporter().warn(warning);
            context.reporter()
                    .noteUnverified(
                            Reason.causedBy(HaltException.translate(ACTIVITY, e), new Subject.Cluster(), warning));
        }
        epochs.giveUp();
    }

    /** Cancels the copies, and finishes under the throttle those that Kafka refuses to cancel, as out of a cordoned log dir. */
    public List<String> rollBack() {
        List<String> left = cancel();
        if (left.isEmpty()) {
            return left;
        }
        RunControl control = context.control();
        Set<LogDirMove> running = control.retryOnce(() -> context.gateway()
                        .futureReplicas(context.gateway()
                                .observe(Set.of(), name -> false)
                                .onlineBrokers()))
                .keySet();
        if (Collections.disjoint(running, inFlight)) {
            return left;
        }
        moves.retainAll(running);
        control.until(ACTIVITY, missing -> {}, this::poll, () -> control.requested() == Stop.DETACH);
        return List.of("Kafka refused to cancel " + Text.count(moves.size(), "copy", "copies")
                + " between log dirs, as it does if the source is cordoned, so the run kept the throttle for them.");
    }

    /**
     * One poll: finds the moves that are not done, admits those that fit on their disks, claims and throttles their brokers, requests them,
     * and reports the progress. Outside the time window, and while the run is paused or stopping, it requests no new copy.
     */
    private PollResult poll() {
        ClusterState state = context.gateway().observe(Set.of(Section.LOG_DIRS), name -> false);
        RunControl.requireLogDirs(state);
        List<LogDirMove> pending = dropSettled(applicableMoves(state), state);
        List<String> missing = Stream.concat(
                        pending.stream().map(move -> move + " is pending"), epochs.attempt().stream())
                .toList();
        Copies copies = readCopies(state, pending);
        LogDirAdmission.Decision decided = admission.poll(state, pending, sizes(copies.futures()));
        refused.putAll(decided.abandoned());
        stalls.poll(state.logDirs().orElse(Map.of()), copies.futures(), context.nanos());
        List<String> obstacles =
                new ArrayList<>(decided.reasons().stream().limit(3).toList());
        obstacles.addAll(stalls.describe(pending, context.control().stallWarningAfter(), context.nanos()));
        List<String> holding = new ArrayList<>(obstacles);
        List<String> closedWindowReasons = context.control().windowReasons();
        if (!closedWindowReasons.isEmpty()) {
            holding.addAll(closedWindowReasons);
            waitOutsideWindow(state, copies, holding);
            // The stall timeout does not run.
            return new PollResult(missing, RunControl.WAITING, Optional.empty());
        }
        Set<Integer> online = state.onlineBrokers();
        Set<Integer> ready = claimAndThrottle(pending, online);
        boolean paused = context.control().isPaused() && context.control().requested() == null;
        if (paused) {
            holding.add("the run is paused");
        } else if (context.control().requested() == null) {
            List<LogDirMove> toRequest = new ArrayList<>(pending);
            toRequest.removeIf(move ->
                    !ready.contains(move.broker()) || !decided.admitted().contains(move));
            request(toRequest, copies.futures().keySet());
        }
        reportProgressAndHolding(state, copies, holding);
        return new PollResult(
                        Stream.concat(obstacles.stream(), missing.stream()).toList(),
                        paused || context.claims().waitsForRival()
                                ? RunControl.WAITING
                                : List.of(missing, stalls.progressMark()),
                        Optional.empty())
                .blindIfPresent(
                        ClusterView.unmeasured(inFlight.stream().map(LogDirMove::broker), online, copies.reporting()));
    }

    /** Returns the moves without those that no longer apply. */
    private List<LogDirMove> applicableMoves(ClusterState state) {
        List<LogDirMove> applicable = new ArrayList<>(moves);
        if (!context.plan().moves().isEmpty()
                && !(context.plan().request().goal() instanceof ReassignmentGoal.ExplicitTarget)) {
            // The planner chose these for new replicas. One that was rerouted or not copied needs no log dir here. An
            // online broker that has not reported its log dirs may have the replica, so its moves are kept.
            Set<Integer> onlineWithoutLogDirs = new HashSet<>(state.onlineBrokers());
            onlineWithoutLogDirs.removeAll(state.logDirs().orElse(Map.of()).keySet());
            applicable.removeIf(
                    move -> current(state, move).isEmpty() && !onlineWithoutLogDirs.contains(move.broker()));
            // Nor does one that is in another log dir because the planned one has failed or been cordoned.
            diverted = diverted(applicable, state);
            applicable.removeAll(diverted);
        } else {
            // These moves were asked for as such, so a replica that no log dir lists is waited for, unless it is no
            // longer assigned to its broker.
            moves.removeAll(unassigned(applicable.stream()
                    .filter(move ->
                            !refused.containsKey(move) && current(state, move).isEmpty())
                    .toList()));
            applicable.retainAll(moves);
        }
        return applicable;
    }

    /** Returns the moves that are neither refused nor in their log dir, and stops counting the others as in flight. */
    private List<LogDirMove> dropSettled(List<LogDirMove> applicable, ClusterState state) {
        // A copy that ended during the previous poll was requested again, which a cordoned target refuses.
        refused.keySet().removeIf(move -> current(state, move).equals(Optional.of(move)));
        List<LogDirMove> pending = applicable.stream()
                .filter(move ->
                        !refused.containsKey(move) && !current(state, move).equals(Optional.of(move)))
                .toList();
        epochs.noteEmptyCopies(inFlight, state);
        inFlight.retainAll(Set.copyOf(pending));
        // These had no copy at the previous poll. readCopies adds any again that has one now.
        inFlight.removeAll(idle);
        placed = applicable.size() - refused.size() - pending.size();
        return pending;
    }

    /** Asks the brokers which of the pending moves have a copy, and notes those as in flight. */
    private Copies readCopies(ClusterState state, List<LogDirMove> pending) {
        Set<Integer> reporting = new HashSet<>(brokersOf(pending));
        reporting.retainAll(state.logDirs().orElse(Map.of()).keySet());
        Map<LogDirMove, ReplicaInfo> futures =
                reporting.isEmpty() ? Map.of() : context.gateway().futureReplicas(reporting);
        idle.clear();
        pending.stream()
                .filter(move -> reporting.contains(move.broker()))
                .forEach(move -> (futures.containsKey(move) ? inFlight : idle).add(move));
        context.control().setCopying(isCopying());
        return new Copies(pending, reporting, futures);
    }

    private static Set<Integer> brokersOf(List<LogDirMove> moves) {
        return moves.stream().map(LogDirMove::broker).collect(Collectors.toCollection(HashSet::new));
    }

    /** While the time window is closed, running copies go on, and nothing is requested. */
    private void waitOutsideWindow(ClusterState state, Copies copies, List<String> holding) {
        Set<Integer> online = state.onlineBrokers();
        context.reporter().reportHolding(copies.pending().isEmpty() ? List.of() : holding);
        throttleOutsideWindow(brokersOf(copies.pending()), online);
        claim(inFlight, online);
        meter.excuse(copies.pending());
        reportProgress(state, copies.pending(), copies.futures());
    }

    /** Returns the brokers that may get a request: claimed by this run, online, and not lacking a throttle. */
    private Set<Integer> claimAndThrottle(List<LogDirMove> pending, Set<Integer> online) {
        Set<Integer> brokers = brokersOf(pending);
        claim(pending, online);
        brokers.removeIf(id -> online.contains(id) && !context.claims().covers(Set.of(id)));
        var unthrottled = context.throttle()
                .renew(lease -> lease.renewLogDirs(brokers, online), online)
                .missing();
        brokers.retainAll(online);
        brokers.removeIf(id -> unthrottled.containsKey(new ConfigResource(ConfigResource.Type.BROKER, id.toString())));
        return brokers;
    }

    /** Reports the progress, and then what holds the moves up, in addition to {@code holding}. */
    private void reportProgressAndHolding(ClusterState state, Copies copies, List<String> holding) {
        Set<Integer> online = state.onlineBrokers();
        List<LogDirMove> offline = copies.pending().stream()
                .filter(move -> !online.contains(move.broker()))
                .toList();
        meter.excuse(offline);
        reportProgress(state, copies.pending(), copies.futures());
        holding.addAll(context.claims().reasons());
        offline.stream().limit(3).forEach(move -> holding.add(move + " waits for its broker, which is offline"));
        advice.describe(context, meter.behindFor(context.limits().stalledAfter(), context.nanos()), "")
                .ifPresent(text -> holding.add("the log dir copy of " + text));
        context.reporter().reportHolding(holding);
    }

    /**
     * Selects the moves of replicas that the plan adds to a broker, and that are not in their log dir, which has failed or is cordoned.
     * A move whose copy is under way is not selected, because it still needs its throttle.
     */
    private Set<LogDirMove> diverted(List<LogDirMove> candidates, ClusterState state) {
        Map<Integer, List<LogDir>> dirs = state.logDirs().orElse(Map.of());
        List<LogDirMove> closed = candidates.stream()
                .filter(move -> DiskLedger.isClosed(dirs, move.broker(), move.logDir())
                        && !current(state, move).equals(Optional.of(move)))
                .toList();
        if (closed.isEmpty()) {
            return Set.of();
        }
        Set<TopicPartitionReplica> added = new HashSet<>();
        for (PartitionMove move : context.plan().moves()) {
            TopicPartition name = move.partition();
            move.adding()
                    .forEach(broker -> added.add(new TopicPartitionReplica(name.topic(), name.partition(), broker)));
        }
        Set<LogDirMove> running = context.gateway()
                .futureReplicas(closed.stream().map(LogDirMove::broker).collect(Collectors.toSet()))
                .keySet();
        return closed.stream()
                .filter(move -> added.contains(replica(move)) && !running.contains(move))
                .collect(Collectors.toSet());
    }

    private void request(List<LogDirMove> toRequest, Set<LogDirMove> running) {
        inFlight.addAll(toRequest);
        toRequest.forEach(idle::remove);
        // A broker that is already copying accepts the same request again, unless the target was cordoned meanwhile.
        Map<LogDirMove, KafkaException> errors = toRequest.isEmpty()
                ? Map.of()
                : context.reporter()
                        .writes()
                        .record(toRequest.size(), () -> context.gateway().moveLogDirs(toRequest));
        context.control().setCopying(isCopying());
        // A request also cancels a copy of its replica to another log dir.
        var copying = running.stream().map(LogDirPlacement::replica).collect(Collectors.toSet());
        cancellation.warnOfRetention(toRequest.stream()
                .filter(move -> !running.contains(move) && copying.contains(replica(move)) && !errors.containsKey(move))
                .toList());
        errors.forEach((move, error) -> {
            CallErrors.throwIfFatal(error);
            if (CallErrors.isRetriable(error)) {
                return;
            }
            if (running.contains(move)) {
                // The refusal does not stop the copy, so the run must keep watching and throttling it.
                context.reporter()
                        .alert(
                                "Broker " + move.broker() + " accepts no further moves to " + move.logDir() + " ("
                                        + error.getClass().getSimpleName()
                                        + "), as happens if that log dir is cordoned. The run lets the copies that are under way finish.");
            } else {
                refused.put(
                        move,
                        move + " was refused: " + error + (AdminErrors.isUnknownServerError(error) ? ORPHAN : ""));
            }
        });
    }

    private void claim(Collection<LogDirMove> copies, Set<Integer> online) {
        context.claims()
                .hold(
                        copies.stream()
                                .map(LogDirMove::broker)
                                .distinct()
                                .filter(online::contains)
                                .map(Set::of)
                                .toList(),
                        online,
                        context);
    }

    /** Selects the moves whose topic was deleted, or whose replica another client has moved to another broker. */
    private Set<LogDirMove> unassigned(List<LogDirMove> absent) {
        if (absent.isEmpty()) {
            return Set.of();
        }
        Set<String> topics = absent.stream().map(LogDirMove::topic).collect(Collectors.toSet());
        ClusterState state = context.gateway().observe(Set.of(Section.TOPICS), topics::contains);
        return absent.stream()
                .filter(move -> state.topics().isComplete()
                        && Partitions.find(state, new TopicPartition(move.topic(), move.partition()))
                                .filter(partition -> partition.replicas().contains(move.broker()))
                                .isEmpty())
                .collect(Collectors.toSet());
    }

    /** Measures the pending copies that were not refused, and reports the progress. */
    private void reportProgress(ClusterState state, List<LogDirMove> pending, Map<LogDirMove, ReplicaInfo> futures) {
        List<LogDirMove> left =
                pending.stream().filter(move -> !refused.containsKey(move)).toList();
        meter.excuse(stalls.caughtUp());
        meter.countAlreadyDone(
                moves.stream().filter(move -> current(state, move).equals(Optional.of(move))),
                state.logDirs().orElse(Map.of()));
        meter.measure(left, state.logDirs().orElse(Map.of()), futures, context.nanos());
        int flying = (int) left.stream().filter(inFlight::contains).count();
        var counts = new HashMap<>(Map.of(
                MoveState.DONE,
                placed,
                MoveState.REFUSED,
                refused.size(),
                MoveState.IN_FLIGHT,
                flying,
                MoveState.PENDING,
                left.size() - flying));
        counts.values().removeIf(count -> count == 0);
        context.reporter().reportProgress(meter.progress(context.now(), counts, context.nanos()));
    }

    private static Map<LogDirMove, Long> sizes(Map<LogDirMove, ReplicaInfo> futures) {
        return futures.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, copy -> copy.getValue().size()));
    }

    /**
     * Outside the time window, throttles the brokers if a copy may be running, and otherwise suspends the throttle. The brokers are asked
     * for their copies too, because a killed process may have started some.
     */
    private void throttleOutsideWindow(Set<Integer> brokers, Set<Integer> online) {
        Set<Integer> alive = brokers.stream().filter(online::contains).collect(Collectors.toSet());
        if (inFlight.stream().allMatch(move -> alive.contains(move.broker()))
                && (alive.isEmpty() || context.gateway().futureReplicas(alive).isEmpty())) {
            inFlight.clear();
            context.throttle().suspend(online);
        } else {
            context.throttle().renew(lease -> lease.renewLogDirs(brokers, online), online);
        }
    }
}
