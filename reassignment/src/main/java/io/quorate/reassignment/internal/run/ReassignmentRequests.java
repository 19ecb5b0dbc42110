// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.error.JournalException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.DiskWatch;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.MoveTracker;
import io.quorate.reassignment.internal.moves.MoveTracker.Settled;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.run.ClusterGateway.FactorChange;
import io.quorate.reassignment.internal.throttle.InFlightMove;
import io.quorate.reassignment.internal.throttle.LeaseStatus;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;

/**
 * Starts and cancels reassignments for {@link MoveLoop}. To start a step, it writes the journal, then sets the throttle, and then sends the
 * reassignment. A step whose throttle could not be set is not started.
 */
public final class ReassignmentRequests {
    /** The controller learns from a broker's heartbeat that a cordon was lifted. This outlasts the default session of 9 s. */
    static final Duration CORDON_LAG = Duration.ofSeconds(10);

    /** When each cordon, named by Kafka's message, first caused a rejection. */
    private final Map<String, Long> cordonedSince = new HashMap<>();

    /** The steps whose request got no clear answer, and which no poll has decided yet. Kafka may have started them. */
    private final Map<TopicPartition, PartitionMove> unanswered = new HashMap<>();

    private final RunContext context;
    private final MoveTable table;
    private final MoveTracker tracker;
    private final DiskWatch disks;
    private final OrderRestoration restoration;
    private final Map<TopicPartition, List<LogDirMove>> logDirs;

    /**
     * The outcome of {@link #start}.
     *
     * @param count how many moves were requested
     * @param refused the moves that the controller has refused for good
     * @param reasons why other moves were not started
     */
    record Started(int count, List<Settled> refused, List<String> reasons) {}

    ReassignmentRequests(RunContext context, MoveTable table, MoveTracker tracker, DiskWatch disks) {
        this.context = context;
        this.table = table;
        this.tracker = tracker;
        this.disks = disks;
        this.restoration = new OrderRestoration(context, table.requests().orders());
        this.logDirs = context.plan().logDirMoves().stream()
                .collect(Collectors.groupingBy(move -> new TopicPartition(move.topic(), move.partition())));
    }

    /** Cancels reassignments. The caller must have checked that the partitions can do without the replicas that were being added. */
    void cancel(List<ObservedMove> moves) {
        if (moves.isEmpty()) {
            return;
        }
        List<PartitionMove> steps = new ArrayList<>();
        Map<TopicPartition, ReplicaTarget> cancel = new LinkedHashMap<>();
        for (ObservedMove move : moves) {
            TopicPartition partition = table.partition(move.number());
            List<Integer> now = move.reassignment().replicas();
            List<Integer> before = table.requests().orders().before(move.reassignment());
            steps.add(new PartitionMove(partition, now, before));
            cancel.put(partition, new ReplicaTarget.Cancel());
            // Before the request: its answer may be lost.
            tracker.markCancelling(move.number(), before);
        }
        journalIntents(context.journal(), JournalRecord.Intent.Action.CANCEL, steps);
        Map<TopicPartition, KafkaException> errors = context.gateway().reassign(cancel, FactorChange.ALLOWED);
        errors.values().forEach(CallErrors::throwIfFatal);
        moves.stream()
                .filter(move -> !errors.containsKey(move.name()))
                .forEach(move -> restoration.noteCancelled(move.reassignment()));
    }

    /**
     * Restores the orders of replicas that cancellations have changed. It follows all cancellations of a poll, so that it delays none. Moves
     * that still show the changed order are removed from {@code idle}, because their next step must not be based on it.
     */
    void restoreOrders(List<ObservedMove> idle) {
        idle.removeIf(move -> restoration.noteIdle(move.name(), move.partition().replicas()));
        restoration.send();
    }

    /** Cancels moves that no longer fit, reports why, and returns them. */
    List<ObservedMove> cancelForSpace(List<DiskWatch.Overflow> overflows) {
        List<ObservedMove> moves =
                overflows.stream().map(DiskWatch.Overflow::move).distinct().toList();
        try {
            cancel(moves);
        } catch (JournalException e) {
            // The run ends, and may have to leave its other copies running. These would fill a disk meanwhile.
            Map<TopicPartition, ReplicaTarget> cancel = new LinkedHashMap<>();
            moves.forEach(move -> cancel.put(move.name(), new ReplicaTarget.Cancel()));
            var refused =
                    context.control().cancelUrgently(() -> context.gateway().reassign(cancel, FactorChange.ALLOWED));
            refused.values().forEach(e::addSuppressed);
            throw e;
        }
        overflows.stream()
                .collect(Collectors.groupingBy(DiskWatch.Overflow::broker))
                .forEach((broker, all) -> context.reporter()
                        .cancelledForSpace(
                                broker,
                                all.stream().map(one -> one.move().name()).toList(),
                                all.getFirst().reason()));
        return moves;
    }

    List<PartitionMove> steps(List<Candidate> chosen) {
        return chosen.stream()
                .map(step -> new PartitionMove(table.partition(step.move()), step.before(), step.target()))
                .toList();
    }

    /** Starts steps, and makes the throttle fit these and every copy of the run that may be running. */
    Started start(List<Candidate> chosen, List<ObservedMove> inFlight, Ongoing ongoing, Set<Integer> online) {
        List<PartitionMove> steps = steps(chosen);
        List<InFlightMove> running = mayBeRunning(inFlight, ongoing);
        if (steps.isEmpty()
                && running.isEmpty()
                && context.control().closedWindow().isPresent()) {
            context.throttle().suspend(online);
            return new Started(0, List.of(), List.of());
        }
        journalIntents(context.journal(), JournalRecord.Intent.Action.REASSIGN, steps);
        LeaseStatus throttle = context.throttle()
                .renew(
                        lease -> {
                            List<InFlightMove> throttled = new ArrayList<>(running);
                            steps.forEach(step -> throttled.add(InFlightMove.of(step)));
                            return lease.renew(throttled, online);
                        },
                        online);
        List<PartitionMove> covered = steps.stream()
                .filter(step -> throttle.isComplete() || throttle.covers(InFlightMove.of(step), online))
                .toList();
        List<String> reasons = new ArrayList<>();
        List<PartitionMove> ready = requestChosenLogDirs(covered, reasons);
        Started started = new Started(ready.size(), new ArrayList<>(), reasons);
        if (covered.size() < steps.size()) {
            started.reasons()
                    .add(Text.count(steps.size() - covered.size(), "move is", "moves are")
                            + " waiting for the throttle: " + throttle.missing());
        }
        if (!ready.isEmpty()) {
            requestPlannedLogDirs(ready);
            context.reporter().report(new ReassignmentEvent.MovesStarted(ready));
            request(ready).forEach((partition, error) -> handleRefusal(table.find(partition), error, started));
        }
        return started;
    }

    /**
     * Returns the copies that need the throttle. Besides those {@code inFlight}, these are the steps without an answer, and the copies that
     * Kafka still lists although the run does not wait for them: their cancellation may fail, or is not safe yet.
     */
    private List<InFlightMove> mayBeRunning(List<ObservedMove> inFlight, Ongoing ongoing) {
        Map<TopicPartition, InFlightMove> running = new LinkedHashMap<>();
        inFlight.forEach(move -> running.put(move.name(), InFlightMove.of(move.reassignment())));
        var others = ongoing.all().stream()
                .filter(found -> !running.containsKey(found.partition()))
                .toList();
        context.throttle().throttledAmong(others).forEach(move -> running.put(move.partition(), move));
        unanswered
                .keySet()
                .removeIf(partition ->
                        running.containsKey(partition) || table.state(table.find(partition)) != MoveState.IN_FLIGHT);
        unanswered.forEach((partition, step) -> running.put(partition, InFlightMove.of(step)));
        return List.copyOf(running.values());
    }

    private Map<TopicPartition, KafkaException> request(List<PartitionMove> steps) {
        Map<FactorChange, Map<TopicPartition, ReplicaTarget>> requests = new HashMap<>();
        for (PartitionMove step : steps) {
            FactorChange change =
                    step.from().size() == step.to().size() ? FactorChange.FORBIDDEN : FactorChange.ALLOWED;
            requests.computeIfAbsent(change, _ -> new LinkedHashMap<>())
                    .put(step.partition(), new ReplicaTarget.Replicas(step.to()));
            // Before the request: its answer may be lost.
            tracker.markRequested(table.find(step.partition()), step.to());
            table.requests().orders().recordStep(step);
            unanswered.put(step.partition(), step);
        }
        Map<TopicPartition, KafkaException> refused = new HashMap<>();
        requests.forEach((change, targets) -> refused.putAll(context.reporter()
                .writes()
                .record(targets.size(), () -> context.gateway().reassign(targets, change))));
        steps.stream()
                .map(PartitionMove::partition)
                .filter(partition -> !refused.containsKey(partition))
                .forEach(unanswered::remove);
        return refused;
    }

    /**
     * Requests the log dirs that the plan names for new replicas. A broker that gets this request before it has the replica creates it
     * there, though it answers that it has none (ReplicaManager.alterReplicaLogDirs of 4.3.1). Only fatal errors matter, because {@link
     * LogDirPlacement} checks the log dirs after the moves.
     */
    private void requestPlannedLogDirs(List<PartitionMove> steps) {
        List<LogDirMove> chosen = new ArrayList<>();
        for (PartitionMove step : steps) {
            logDirs.getOrDefault(step.partition(), List.of()).stream()
                    .filter(move -> step.adding().contains(move.broker())
                            && !brokers(disks.chosenLogDirsFor(step)).contains(move.broker()))
                    .forEach(chosen::add);
        }
        if (!chosen.isEmpty()) {
            context.gateway().moveLogDirs(chosen).values().forEach(CallErrors::throwIfFatal);
        }
    }

    /**
     * Requests the log dirs that the run has chosen, and returns the steps that may start. This comes just before the reassignment, because
     * a broker cannot be told to forget a log dir. Both need ALTER on the cluster.
     */
    private List<PartitionMove> requestChosenLogDirs(List<PartitionMove> steps, List<String> reasons) {
        var named = steps.stream()
                .flatMap(step -> disks.chosenLogDirsFor(step).stream())
                .toList();
        if (named.isEmpty()) {
            return steps;
        }
        // For a replica that has appeared since the last reading, the request would start a copy between disks.
        var dirs = context.gateway()
                .observeOnly(Set.of(Section.LOG_DIRS), Set.of(), brokers(named))
                .logDirs()
                .orElse(Map.of());
        var absent = named.stream()
                .filter(move -> dirs.containsKey(move.broker())
                        && ProgressMeter.replicaSize(
                                        dirs, move.broker(), new TopicPartition(move.topic(), move.partition()))
                                < 0)
                .collect(Collectors.toSet());
        var errors = new HashMap<>(context.gateway().moveLogDirs(absent));
        // This is the expected answer: the broker has no such replica yet, but remembers the log dir for it.
        errors.values().removeIf(ReplicaNotAvailableException.class::isInstance);
        disks.recordLogDirAnswers(brokers(absent), brokers(errors.keySet()));
        errors.values().stream()
                .limit(1)
                .forEach(error -> reasons.add("could not choose the log dir of a new replica: " + error));
        return steps.stream()
                .filter(step -> disks.chosenLogDirsFor(step).stream()
                        .allMatch(move -> absent.contains(move) && !errors.containsKey(move)))
                .toList();
    }

    private static Set<Integer> brokers(Collection<LogDirMove> moves) {
        return moves.stream().map(LogDirMove::broker).collect(Collectors.toSet());
    }

    private void handleRefusal(int move, KafkaException error, Started started) {
        CallErrors.throwIfFatal(error);
        // After a lost reply or an unknown error the request may have been applied. The move stays in flight until
        // polls show otherwise, so that a drain waits for it.
        boolean mayBeApplied = CallErrors.isRetriable(error) || AdminErrors.isUnknownServerError(error);
        if (!mayBeApplied) {
            tracker.markRefused(move);
        }
        if (mayBeApplied || mayBeUncordoned(error)) {
            started.reasons()
                    .add("Kafka returned a retriable error: " + table.partition(move) + ": " + error.getMessage());
        } else {
            context.reporter().writes().recordRefusedMove(table.partition(move), error);
            started.refused().add(tracker.settle(move, MoveState.REFUSED, error.toString()));
        }
    }

    private boolean mayBeUncordoned(KafkaException error) {
        long now = context.nanos();
        return Cordons.rejected(error)
                && now - cordonedSince.computeIfAbsent(error.toString(), _ -> now) < CORDON_LAG.toNanos();
    }

    public static void journalIntents(
            JournalSession journal, JournalRecord.Intent.Action action, List<PartitionMove> moves) {
        if (!moves.isEmpty()) {
            List<JournalRecord> intents = new ArrayList<>();
            for (int from = 0; from < moves.size(); from += JournalRecord.MOST_MOVES) {
                int to = Math.min(from + JournalRecord.MOST_MOVES, moves.size());
                intents.add(new JournalRecord.Intent(action, moves.subList(from, to)));
            }
            journal.append(intents);
        }
    }
}
