// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.progress.BrokerProgress;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures the progress of copies between brokers from the sizes in their log dirs: bytes, rates, the ETA, and which copies fall behind. A
 * new replica counts with at most its leader's size. {@code offsetLag} is not used, because it is always 0 for a replica that catches up
 * (seen on 4.3.1). {@code ReassignmentRun} creates one for each {@code MoveLoop}, which updates it.
 *
 * <p>Not thread-safe.
 */
public final class ProgressMeter {
    private final MoveTable table;
    /** The bytes that each move has copied, over all its new replicas. */
    private final long[] copied;

    private final Map<Integer, Flows> brokers = new TreeMap<>();
    private final Flow all = new Flow();
    private final Map<Integer, Copy> copies = new HashMap<>();
    /** In a rollback, the brokers that were seen to lack each partition. The others never lost it. */
    private final Map<Integer, Set<Integer>> lacking = new HashMap<>();

    private final Direction direction;

    private enum Direction {
        FORWARD,
        ROLLBACK
    }

    private long growth;

    /** The most bytes per second that one partition has gained on its leader. */
    private double fastestCopy;

    private double throttle = Double.POSITIVE_INFINITY;

    /** The bytes that go into one broker, out of one broker, or through the whole run. */
    private static final class Flow {
        private final TransferRate rate = new TransferRate();
        /** How fast what is left shrinks: the rate, less what producers add. The pause between two copies must not add hours to an ETA. */
        private final TransferRate net = new TransferRate(Duration.ofMinutes(10));

        private long done;
        private long total;
        /** The part of the total that producers have added during the copies. */
        private long written;

        void carry(long bytes) {
            done += bytes;
            total += bytes;
        }

        long copied() {
            return Math.min(done, total);
        }

        OptionalDouble secondsLeft() {
            return net.seconds(total - copied());
        }
    }

    private record Flows(Flow in, Flow out) {}

    /** {@code sizes} has the last reported size of each new replica, which is kept while its broker is away. */
    private record Copy(
            PartitionProgress progress,
            ObservedMove seen,
            long leaderSize,
            Map<Integer, Long> sizes,
            Lag lag,
            boolean fallsBehind) {}

    public ProgressMeter(MoveTable table) {
        this(table, Direction.FORWARD);
    }

    private ProgressMeter(MoveTable table, Direction direction) {
        this.table = table;
        this.direction = direction;
        this.copied = new long[table.size()];
        for (int move = 0; move < table.size(); move++) {
            addExpectedBytes(move, table.route(move), partitionSize(move));
        }
    }

    /** Starts from what the run has copied, and adds only what must be copied back. */
    public static ProgressMeter rollingBack(MoveTable table, Optional<ReassignmentProgress> reached) {
        ProgressMeter meter = new ProgressMeter(table, Direction.ROLLBACK);
        reached.ifPresent(forward -> {
            meter.all.carry(forward.copied().bytes());
            for (BrokerProgress broker : forward.brokers()) {
                meter.flowsOf(broker.broker()).in.carry(broker.bytesIn());
                meter.flowsOf(broker.broker()).out.carry(broker.bytesOut());
            }
        });
        return meter;
    }

    /** Notes which replicas a rollback must copy back. */
    public void recordReplicasToCopyBack(ObservedMove observed) {
        if (direction == Direction.ROLLBACK) {
            int move = observed.number();
            // Takes the move's bytes out of the totals, and adds them again below for the updated set of brokers.
            addExpectedBytes(move, observed.route(), -partitionSize(move));
            Set<Integer> nodes = lacking.computeIfAbsent(move, _ -> new HashSet<>());
            nodes.addAll(
                    Route.without(observed.route().to(), observed.partition().replicas()));
            observed.ongoing().ifPresent(ongoing -> nodes.addAll(ongoing.adding()));
            addExpectedBytes(move, observed.route(), partitionSize(move));
        }
    }

    private long partitionSize(int move) {
        return Math.max(0, table.bytes(move));
    }

    private void addExpectedBytes(int move, Route route, long bytes) {
        flows(move, route).forEach(flow -> flow.total += bytes);
    }

    /** The flows that a byte of a partition passes through, for each new replica. */
    private Stream<Flow> flows(int move, Route route) {
        return adding(move, route).stream()
                .flatMap(
                        node -> Stream.of(flowsOf(node).in, flowsOf(route.from().getFirst()).out, all));
    }

    /** Moves the expected bytes of a redirected move to its new receivers. The bytes that it has already copied still count. */
    public void recordRedirect(int move, Route before) {
        addExpectedBytes(move, before, -partitionSize(move));
        addExpectedBytes(move, table.route(move), partitionSize(move));
    }

    private List<Integer> adding(int move, Route route) {
        return Route.without(route.to(), route.from()).stream()
                .filter(node -> direction == Direction.FORWARD
                        || lacking.getOrDefault(move, Set.of()).contains(node))
                .toList();
    }

    private Flows flowsOf(int node) {
        return brokers.computeIfAbsent(node, id -> new Flows(new Flow(), new Flow()));
    }

    /** Updates the progress and the lag of one copy from the sizes of a poll. It also records the leader's size in the table. */
    public void measure(ObservedMove observed, Map<Integer, List<LogDir>> dirs, long nanos) {
        int move = observed.number();
        long previousMaxSize = partitionSize(move);
        long leaderSize = replicaSize(dirs, observed.partition().leader(), observed.name());
        table.recordSize(move, leaderSize);
        long maxSize = partitionSize(move);
        addExpectedBytes(move, observed.route(), maxSize - previousMaxSize);
        List<Integer> copying = observed.reassignment().adding();
        Copy before = copies.get(move);
        Map<Integer, Long> sizes = new HashMap<>();
        long grown = 0;
        for (int node : copying) {
            long last = before == null ? 0 : before.sizes.getOrDefault(node, 0L);
            long size = replicaSize(dirs, node, observed.name());
            // A negative size was not reported, so the last one is kept.
            sizes.put(node, size < 0 ? last : size);
            grown += Math.max(0, size - last);
        }
        long appendedByLeader = 0;
        if (before != null) {
            flows(move, observed.route()).forEach(flow -> flow.written += maxSize - previousMaxSize);
            // The flows above follow the largest size so far, as their totals do. The lag instead needs what the leader
            // has appended since the last reading. That is unknown after a leader change, because the logs of two
            // leaders differ in size, and if the last size was not reported (negative).
            boolean sameLeader =
                    before.seen.partition().leader() == observed.partition().leader();
            appendedByLeader = sameLeader && before.leaderSize >= 0 ? Math.max(0, leaderSize - before.leaderSize) : 0;
        }
        // A step with other receivers starts a new measurement of the lag.
        Lag lag = before != null && copying.equals(before.progress.adding()) ? before.lag : new Lag(nanos);
        lag.recordAppends(appendedByLeader, copying.size(), grown, nanos);
        growth += grown;
        fastestCopy = Math.max(fastestCopy, lag.meanGain());
        // Sums the bytes of the step in flight, and those of the whole move, which include the complete replicas of
        // earlier steps.
        long stepBytes = 0;
        long moveBytes = 0;
        for (int node : observed.reassignment().replicas()) {
            long replicaBytes = copying.contains(node) ? Math.min(sizes.getOrDefault(node, 0L), maxSize) : maxSize;
            stepBytes += copying.contains(node) ? replicaBytes : 0;
            moveBytes += adding(move, observed.route()).contains(node) ? replicaBytes : 0;
        }
        advance(move, moveBytes);
        var progress = new PartitionProgress(
                observed.name(), copying, stepBytes, maxSize * copying.size(), lag.sinceGain(nanos));
        copies.put(move, new Copy(progress, observed, leaderSize, sizes, lag, lag.fallsBehind(nanos)));
    }

    /** Counts the bytes that a move has copied. The count never falls, so the bytes of a cancelled copy stay in it. */
    private void advance(int move, long done) {
        List<Integer> adding = adding(move, table.route(move));
        long more = done - copied[move];
        if (more > 0) {
            copied[move] = done;
            adding.forEach(node -> flowsOf(node).in.done += more / adding.size());
            flowsOf(table.route(move).from().getFirst()).out.done += more;
            all.done += more;
        }
    }

    /** Completes the totals of a move that has reached a final state. Call it once for each move. */
    public void recordSettled(int move) {
        copies.remove(move);
        int replicas = adding(move, table.route(move)).size();
        if (table.state(move) == MoveState.DONE) {
            advance(move, replicas * partitionSize(move));
        } else if (replicas > 0) {
            // Takes the bytes that will never be copied out of the totals.
            addExpectedBytes(move, table.route(move), Math.min(0, copied[move] / replicas - partitionSize(move)));
        }
    }

    /** Forgets the copy of a move that has no reassignment in flight. */
    public void forgetCopy(int move) {
        copies.remove(move);
    }

    /** Notes the throttle that applies now. */
    public void setThrottle(DataRate rate) {
        throttle = (double) rate.bytesPerSecond();
    }

    /**
     * Updates the rates; call it once for each reading of the log dirs. The time in which a broker has nothing to copy does not lower its
     * rate.
     */
    public void updateRates(long nanos) {
        Set<Flow> busy = new HashSet<>();
        copies.forEach((move, copy) -> {
            busy.addAll(List.of(all, flowsOf(table.route(move).from().getFirst()).out));
            copy.progress.adding().forEach(node -> busy.add(flowsOf(node).in));
        });
        flows().forEach(flow -> {
            if (busy.contains(flow) || flow.rate.differsFrom(flow.done)) {
                flow.rate.record(flow.done, nanos);
                flow.net.record(flow.done - flow.written, nanos);
            } else {
                flow.rate.skip(flow.done, nanos);
                flow.net.skip(flow.done - flow.written, nanos);
            }
        });
    }

    private Stream<Flow> flows() {
        return Stream.concat(Stream.of(all), brokers.values().stream().flatMap(of -> Stream.of(of.in, of.out)));
    }

    /** Returns the partitions with records whose new replicas were all as large as their leader at the last reading. */
    public List<TopicPartition> fullyCopiedPartitions() {
        return copies.values().stream()
                .filter(copy -> copy.leaderSize > 0
                        && !copy.sizes.isEmpty()
                        && Collections.min(copy.sizes.values()) >= copy.leaderSize)
                .map(copy -> copy.progress.partition())
                .toList();
    }

    public List<PartitionProgress> notGainedFor(Duration time) {
        return copies.values().stream()
                .map(Copy::progress)
                .filter(copy -> copy.bytesTotal() > 0 && copy.bytes() < copy.bytesTotal())
                .filter(copy -> copy.sinceGrowth().compareTo(time) >= 0)
                .toList();
    }

    /**
     * Returns the copies to online brokers that have fallen behind for this long, with the throttle in bytes per second at which
     * each just keeps up. Kafka charges a leader for its in-sync followers first. The copies of a broker share the rest evenly,
     * so each of them, even of an idle partition, takes as much as the one that is to keep up.
     */
    public Map<PartitionProgress, Double> behindFor(Duration time, Set<Integer> online) {
        Map<Flow, Double> inSync = new HashMap<>();
        Map<Flow, List<Double>> sharing = new HashMap<>();
        for (Copy copy : copies.values()) {
            int followers = copy.seen.reassignment().replicas().size()
                    - copy.progress.adding().size()
                    - 1;
            inSync.merge(flowsOf(copy.seen.partition().leader()).out, followers * copy.lag.writeRate(), Double::sum);
            throttledFlows(copy)
                    .forEach(flow -> sharing.computeIfAbsent(flow, _ -> new ArrayList<>())
                            .add(copy.lag.writeRate()));
        }
        Map<PartitionProgress, Double> behind = new HashMap<>();
        for (Copy copy : copies.values()) {
            if (copy.fallsBehind
                    && copy.progress.sinceGrowth().compareTo(time) >= 0
                    && online.containsAll(copy.progress.adding())) {
                throttledFlows(copy).forEach(flow -> {
                    double shares = sharing.getOrDefault(flow, List.of()).stream()
                            .mapToDouble(rate -> Math.max(rate, copy.lag.writeRate()))
                            .sum();
                    behind.merge(copy.progress, inSync.getOrDefault(flow, 0.0) + shares, Math::max);
                });
            }
        }
        return behind;
    }

    /** The mean write rate of a partition since its copy began, in bytes per second; empty in its first seconds. */
    public OptionalDouble writeRate(int move) {
        Copy copy = copies.get(move);
        return copy == null ? OptionalDouble.empty() : copy.lag.meanWriteRate();
    }

    /** Whether one of these copies has the same leader or receiver as another partition's. */
    public boolean sharesBroker(Set<PartitionProgress> some) {
        Map<Flow, Integer> counts = new HashMap<>();
        copies.values()
                .forEach(copy -> throttledFlows(copy).distinct().forEach(flow -> counts.merge(flow, 1, Integer::sum)));
        return copies.values().stream()
                .filter(copy -> some.contains(copy.progress))
                .flatMap(this::throttledFlows)
                .anyMatch(flow -> counts.getOrDefault(flow, 0) > 1);
    }

    /** The flows of the present leader and the receiver, for each new replica. */
    private Stream<Flow> throttledFlows(Copy copy) {
        return copy.progress.adding().stream()
                .flatMap(node -> Stream.of(flowsOf(copy.seen.partition().leader()).out, flowsOf(node).in));
    }

    /** Rises whenever a copy grows, also one that falls behind, or was started again and is below its earlier size. */
    public long growth() {
        return growth;
    }

    /** Returns what each broker has received of the copies in flight. A broker that a repair waits for is left out. */
    public Map<Integer, Long> received() {
        Map<Integer, Long> bytes = new HashMap<>();
        Set<Integer> repairing = new HashSet<>();
        copies.forEach((move, copy) -> {
            copy.sizes.forEach((node, size) -> bytes.merge(node, size, Long::sum));
            if (table.isRepair(move)) {
                repairing.addAll(copy.sizes.keySet());
            }
        });
        bytes.keySet().removeAll(repairing);
        return bytes;
    }

    public ReassignmentProgress progress(Instant at, ReassignmentPhase phase) {
        List<BrokerProgress> perBroker = new ArrayList<>();
        brokers.forEach((node, of) -> {
            if (of.in.total + of.out.total > 0) {
                perBroker.add(new BrokerProgress(node, of.in.copied(), of.in.total, of.out.copied(), of.out.total));
            }
        });
        var sum = new ReassignmentProgress.Copied(all.copied(), all.total, all.rate.bytesPerSecond());
        var inFlight = copies.values().stream().map(Copy::progress).toList();
        return new ReassignmentProgress(at, phase, table.counts(), sum, eta(), perBroker, inFlight);
    }

    /**
     * A broker's share grows as others finish, so the one with the most bytes left is judged by the fastest broker's rate. The run as a
     * whole is not expected to speed up. While its rate is unknown, or a copy falls behind, there is no estimate.
     */
    private Optional<Duration> eta() {
        List<Flow> brokerFlows = flows().filter(flow -> flow != all).toList();
        long mostBytesLeft = brokerFlows.stream()
                .mapToLong(flow -> flow.total - flow.copied())
                .reduce(0, Math::max);
        double seconds = Math.max(
                all.secondsLeft().orElse(0),
                brokerFlows.stream()
                        .flatMapToDouble(flow -> flow.net.seconds(mostBytesLeft).stream())
                        .min()
                        .orElse(0));
        // No broker is near its throttle, so the speed of a single copy may be the limit: see bytesInSequence.
        if (fastestCopy >= 1 && brokerFlows.stream().allMatch(flow -> flow.net.bytesPerSecond() < throttle * 2 / 3)) {
            seconds = Math.max(seconds, bytesInSequence() / fastestCopy);
        }
        // Around a write peak the net rate passes through zero, where it predicts nothing.
        boolean isKnown = all.secondsLeft().isPresent()
                && all.net.bytesPerSecond() >= all.rate.bytesPerSecond() / 10
                && seconds > 0
                && copies.values().stream().noneMatch(Copy::fallsBehind);
        return isKnown ? Optional.of(Duration.ofMillis(Math.round(seconds * 1000))) : Optional.empty();
    }

    /**
     * Far below the throttle, round trips may be what limits a copy, and then the last copies do not speed up when the others end. Returns
     * the bytes of the largest move of each remaining round, or 0 if so many rounds remain that the last one does not matter.
     */
    private long bytesInSequence() {
        long atOnce = Math.max(Math.max(1, copies.size()), Math.round(all.net.bytesPerSecond() / fastestCopy));
        if (table.count(MoveState.PENDING) > 20 * atOnce) {
            return 0;
        }
        long[] left = IntStream.range(0, table.size())
                .filter(move -> !table.state(move).isSettled())
                .mapToLong(move -> adding(move, table.route(move)).size() * partitionSize(move) - copied[move])
                .sorted()
                .toArray();
        // A round is as many moves as run at once, counted from the largest, and lasts as long as its largest move.
        return IntStream.range(0, left.length)
                .filter(i -> (left.length - 1 - i) % atOnce == 0)
                .mapToLong(i -> left[i])
                .sum();
    }

    /** Returns the size of a replica on a broker, or {@link MoveTable#UNKNOWN_SIZE}, which is negative, if no log dir lists it. */
    public static long replicaSize(Map<Integer, List<LogDir>> dirs, int node, TopicPartition partition) {
        for (LogDir dir : dirs.getOrDefault(node, List.of())) {
            if (dir.size(partition).isPresent()) {
                return dir.size(partition).getAsLong();
            }
        }
        return MoveTable.UNKNOWN_SIZE;
    }
}
