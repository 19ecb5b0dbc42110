// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.LogDir;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.internal.topic.Partitions;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.DiskLedger.Copy;
import io.quorate.reassignment.internal.admission.DiskLedger.Place;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which copies between brokers fit, before and while they run. It needs only the log dirs of their leaders and receivers, and not
 * at every poll. {@code MoveLoop} gives it each poll, and {@code StartDecision} asks it about new copies. Not thread-safe.
 */
public final class DiskWatch {

    /** Kafka deletes a moved replica a minute late ({@code file.delete.delay.ms}), so a shorter lack of space may pass. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /**
     * How often a copy that runs out of space is tried. Each attempt counts as progress, so the stall timeout would never end them. It also
     * limits the failed requests in a row for a broker's log dirs.
     */
    public static final int MAX_ATTEMPTS = 3;

    /** In bytes per second: more than a broker is expected to write to one disk. */
    private static final long FASTEST_FILL = 2_000_000_000L;

    private final MoveTable table;
    private final Map<Place, Long> planned = new HashMap<>();

    /** The copies since the log dirs were read. One that has ended is still missing from the free space of that reading. */
    private final Map<Replica, Copy> copies = new HashMap<>();

    private final Map<Replica, Long> shortSince = new HashMap<>();
    private final Map<Replica, Integer> cancellations = new HashMap<>();

    /** The log dirs that the run, and not its plan, has chosen. */
    private final Map<Replica, String> chosenLogDirs = new HashMap<>();

    /** How many requests for such log dirs have failed in a row, by broker. */
    private final Map<Integer, Integer> logDirRequestFailures = new HashMap<>();

    private final List<String> uncancelled = new ArrayList<>();
    private Map<Integer, List<LogDir>> dirs = Map.of();
    private long now;

    private record Replica(TopicPartition name, int broker) {}

    /** A move to cancel, because its copy no longer fits on a broker. */
    public record Overflow(ObservedMove move, int broker, String reason) {}

    public DiskWatch(MoveTable table, ReassignmentPhase phase) {
        this.table = table;
        // The table of a rollback also lists the partitions that never moved.
        for (int move = 0; phase != ReassignmentPhase.GOING_BACK && move < table.size(); move++) {
            for (int broker : table.move(move).adding()) {
                planned.merge(new Place(broker, table.logDir(move, broker)), Math.max(0, table.bytes(move)), Long::sum);
            }
        }
    }

    /** Takes a poll, and returns the moves to cancel. The copies of other clients need space too. */
    public List<Overflow> poll(PolledCluster view, List<ObservedMove> inFlight, long nanos) {
        now = nanos;
        dirs = view.logDirs();
        // This poll has no reading of the log dirs, so there is no new free space to judge by.
        if (view.state().logDirs().value().isEmpty()) {
            return List.of();
        }
        copies.clear();
        uncancelled.clear();
        DiskLedger empty = ledger();
        for (OngoingReassignment found : view.ongoing().all()) {
            int leader = Partitions.find(view.state(), found.partition())
                    .map(Partition::leader)
                    .or(() -> Route.without(found.replicas(), found.adding()).stream()
                            .findFirst())
                    .orElse(Partition.NO_LEADER);
            found.adding()
                    .forEach(broker -> copies.put(
                            new Replica(found.partition(), broker),
                            requestedCopy(empty, found.partition(), leader, broker)));
        }
        return allocateSpace(inFlight, move -> mayBeCancelled(move, view));
    }

    /**
     * Returns the copies to cancel, counts their cancellations, and keeps the others in {@link #copies}. The space goes first to copies
     * that cannot be cancelled, then to repairs, and then to the copies that are closest to their end.
     */
    private List<Overflow> allocateSpace(List<ObservedMove> inFlight, Predicate<ObservedMove> mayBeCancelled) {
        record Running(ObservedMove move, boolean mayBeCancelled, Map<Replica, Copy> copies) {}
        List<Running> all = new ArrayList<>();
        for (ObservedMove move : inFlight) {
            Map<Replica, Copy> own = new LinkedHashMap<>();
            for (int broker :
                    Route.without(move.reassignment().adding(), move.partition().isr())) {
                // Takes the copy out of the map, so that the ledger below starts without the copies to be judged.
                own.computeIfAbsent(new Replica(move.name(), broker), copies::remove);
            }
            all.add(new Running(move, mayBeCancelled.test(move), own));
        }
        all.sort(Comparator.comparing(Running::mayBeCancelled)
                .thenComparing(one -> !table.isRepair(one.move().number()))
                .thenComparingLong(one -> one.copies().values().stream()
                        .mapToLong(Copy::remaining)
                        .sum()));
        DiskLedger ledger = ledger();
        List<Overflow> cancel = new ArrayList<>();
        for (Running one : all) {
            List<Overflow> found = one.copies().values().stream()
                    .flatMap(copy ->
                            ledger
                                    .overflow(copy)
                                    .map(why -> new Overflow(
                                            one.move(), copy.place().broker(), why))
                                    .stream())
                    .toList();
            if (!found.isEmpty() && one.mayBeCancelled()) {
                cancel.addAll(found);
                found.forEach(
                        full -> cancellations.merge(new Replica(one.move().name(), full.broker()), 1, Integer::sum));
            } else {
                found.forEach(
                        full -> uncancelled.add(
                                full.reason() + ", and " + one.move().name()
                                        + " cannot be cancelled, because too few of its original replicas are in sync: free space now"));
                copies.putAll(one.copies());
                one.copies().values().forEach(ledger::add);
            }
        }
        return cancel;
    }

    /** While no new replica is in sync, a cancellation takes nothing from the ISR, even of a partition that is under its minimum. */
    private static boolean mayBeCancelled(ObservedMove move, PolledCluster view) {
        boolean keepsIsr = Collections.disjoint(
                move.reassignment().adding(), move.partition().isr());
        return Ongoing.mayBeCancelled(
                move.partition(),
                move.reassignment(),
                keepsIsr ? 1 : view.minIsr().applyAsInt(move.name().topic()));
    }

    /** Returns how long after the last reading the copies still fit, with the largest reserve, if their disks fill at full speed. */
    public Duration safeFor() {
        long toCome = copies.values().stream().mapToLong(Copy::remaining).sum();
        long spare = copies.keySet().stream()
                .mapToLong(replica -> dirs.getOrDefault(replica.broker(), List.of()).stream()
                        .mapToLong(dir -> dir.problem().isPresent()
                                ? 0
                                : DiskSpace.of(dir).beyondReserve())
                        .min()
                        .orElse(0))
                .min()
                .orElse(0);
        return Duration.ofSeconds((spare - toCome) / FASTEST_FILL);
    }

    /** Names the copies that no longer fit, and must continue. */
    public List<String> uncancelled() {
        return uncancelled;
    }

    /** Notes steps that are about to be requested. */
    public void recordStarting(List<Candidate> steps) {
        DiskLedger empty = new DiskLedger(dirs, planned);
        for (Candidate step : steps) {
            TopicPartition name = table.partition(step.move());
            step.adding()
                    .forEach(broker ->
                            copies.put(new Replica(name, broker), requestedCopy(empty, name, step.leader(), broker)));
        }
    }

    /**
     * Returns a new ledger of the copies under way. It first forgets the copies of {@code standing} moves, which were requested but are not
     * running.
     */
    DiskLedger ledgerWithout(List<ObservedMove> standing) {
        for (ObservedMove move : standing) {
            Route.without(move.route().to(), move.partition().replicas())
                    .forEach(broker -> copies.remove(new Replica(move.name(), broker)));
        }
        return ledger();
    }

    private DiskLedger ledger() {
        DiskLedger ledger = new DiskLedger(dirs, planned);
        copies.values().forEach(ledger::add);
        return ledger;
    }

    /** Returns a copy that is yet to start. It gets a log dir if its broker might choose one without room. */
    Copy copy(DiskLedger ledger, TopicPartition name, int leader, int broker) {
        Copy copy = ledger.copy(name, broker, plannedDir(name, broker), size(name, leader));
        // A broker remembers an earlier request until it creates the replica.
        Optional<String> earlier = Optional.ofNullable(chosenLogDirs.get(new Replica(name, broker)));
        return mayChooseLogDir(name, broker)
                        && (earlier.isPresent() || ledger.shortage(copy).isPresent())
                ? ledger.inLogDirWithRoom(copy, earlier).orElse(copy)
                : copy;
    }

    /** Whether no usable log dir is planned, the broker lacks the replica (a negative size), and its requests do not keep failing. */
    private boolean mayChooseLogDir(TopicPartition name, int broker) {
        return plannedDir(name, broker).isEmpty()
                && ProgressMeter.replicaSize(dirs, broker, name) < 0
                && logDirRequestFailures.getOrDefault(broker, 0) < MAX_ATTEMPTS;
    }

    /** Adds an admitted {@link #copy} to the ledger, and keeps its log dir if the run chose it. */
    void reserve(DiskLedger ledger, TopicPartition name, Copy copy) {
        ledger.add(copy);
        Replica replica = new Replica(name, copy.place().broker());
        chosenLogDirs.remove(replica);
        copy.place()
                .logDir()
                .filter(dir -> mayChooseLogDir(name, replica.broker()))
                .ifPresent(dir -> chosenLogDirs.put(replica, dir));
    }

    /** Returns the log dirs that brokers must accept before an admitted step may start. */
    public List<LogDirMove> chosenLogDirsFor(PartitionMove step) {
        TopicPartition name = step.partition();
        return step.adding().stream()
                .flatMap(broker -> Stream.ofNullable(chosenLogDirs.get(new Replica(name, broker)))
                        .map(dir -> new LogDirMove(name.topic(), name.partition(), broker, dir)))
                .toList();
    }

    /** Notes how a request for log dirs ended. A broker that keeps failing it chooses by itself again. */
    public void recordLogDirAnswers(Set<Integer> asked, Set<Integer> failed) {
        asked.forEach(broker -> logDirRequestFailures.put(
                broker, failed.contains(broker) ? logDirRequestFailures.getOrDefault(broker, 0) + 1 : 0));
    }

    private Copy requestedCopy(DiskLedger ledger, TopicPartition name, int leader, int broker) {
        var dir = plannedDir(name, broker).or(() -> Optional.ofNullable(chosenLogDirs.get(new Replica(name, broker))));
        return ledger.copy(name, broker, dir, size(name, leader));
    }

    /** Empty if that log dir has since failed or been cordoned, so that the run may choose another. */
    private Optional<String> plannedDir(TopicPartition name, int broker) {
        int move = table.find(name);
        return move < 0
                ? Optional.empty()
                : table.logDir(move, broker).filter(path -> !DiskLedger.isClosed(dirs, broker, path));
    }

    /** Goes by the present size of the leader, so that lowering the retention lets a copy fit. */
    private long size(TopicPartition name, int leader) {
        int move = table.find(name);
        long size = ProgressMeter.replicaSize(dirs, leader, name);
        return Math.max(0, size < 0 && move >= 0 ? table.bytes(move) : size);
    }

    /** Whether a copy should go to another broker: it does not fit, and was cancelled for that or has waited long enough. */
    boolean isFull(DiskLedger ledger, ObservedMove move, int broker) {
        Replica replica = new Replica(move.name(), broker);
        if (ledger.shortage(copy(ledger, move.name(), move.partition().leader(), broker))
                .isEmpty()) {
            shortSince.remove(replica);
            return false;
        }
        return cancellations.containsKey(replica)
                || now - shortSince.computeIfAbsent(replica, _ -> now) >= PATIENCE.toNanos();
    }

    /** Returns why a copy to one of these brokers is not tried again. */
    Optional<String> reasonToGiveUp(TopicPartition name, List<Integer> brokers) {
        return brokers.stream()
                .filter(broker -> cancellations.getOrDefault(new Replica(name, broker), 0) >= MAX_ATTEMPTS)
                .findFirst()
                .map(broker -> "its copy ran out of space on broker " + broker + " " + MAX_ATTEMPTS + " times; "
                        + DiskLedger.REMEDY);
    }
}
