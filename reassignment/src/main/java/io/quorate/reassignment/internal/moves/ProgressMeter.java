// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.progress.BrokerProgress;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts bytes: what a new replica has, at most as much as its leader has. {@code offsetLag} is not looked at: it is always
 * 0 for a replica that catches up (seen on 4.3.1).
 *
 * <p>Not thread-safe.
 */
public final class ProgressMeter {
    private final MoveTable table;
    private final long[] copied;

    private final Map<Integer, Flows> brokers = new TreeMap<>();
    private final Flow all = new Flow();
    private final Map<Integer, Copy> copies = new HashMap<>();
    private long growth;

    /** The bytes that go one way. */
    private static final class Flow {
        private final TransferRate rate = new TransferRate();
        private long done;
        private long total;

        long copied() {
            return Math.min(done, total);
        }

        OptionalDouble secondsLeft() {
            return rate.seconds(total - copied());
        }
    }

    private record Flows(Flow in, Flow out) {}

    /** {@code sizes} has the last reported size of each new replica, which is kept while its broker is away. */
    private record Copy(PartitionProgress progress, long grownAt, Map<Integer, Long> sizes) {}

    public ProgressMeter(MoveTable table) {
        this.table = table;
        this.copied = new long[table.size()];
        for (int move = 0; move < table.size(); move++) {
            expect(table.route(move), whole(move));
        }
    }

    private long whole(int move) {
        return Math.max(0, table.bytes(move));
    }

    private void expect(Route route, long bytes) {
        for (int node : adding(route)) {
            of(node).in.total += bytes;
            of(route.from().get(0)).out.total += bytes;
            all.total += bytes;
        }
    }

    /** A partition goes elsewhere; what it had copied to where it went before was copied all the same. */
    public void redirected(int move, Route before) {
        expect(before, -whole(move));
        expect(table.route(move), whole(move));
    }

    private static List<Integer> adding(Route route) {
        return Route.without(route.to(), route.from());
    }

    private Flows of(int node) {
        return brokers.computeIfAbsent(node, id -> new Flows(new Flow(), new Flow()));
    }

    /** Takes the sizes of one look. */
    public void measure(ObservedMove observed, Map<Integer, List<LogDir>> dirs, long nanos) {
        int move = observed.number();
        long known = whole(move);
        table.grown(move, size(dirs, observed.partition().leader(), observed.name()));
        long whole = whole(move);
        expect(observed.route(), whole - known);
        List<Integer> copying = observed.reassignment().adding();
        Copy before = copies.get(move);
        Map<Integer, Long> sizes = new HashMap<>();
        long grown = 0;
        for (int node : copying) {
            long last = before == null ? 0 : before.sizes.getOrDefault(node, 0L);
            long size = size(dirs, node, observed.name());
            sizes.put(node, size < 0 ? last : size);
            grown += Math.max(0, size - last);
        }
        growth += grown;
        long step = 0;
        long done = 0;
        for (int node : observed.reassignment().replicas()) {
            long has = copying.contains(node) ? Math.min(sizes.getOrDefault(node, 0L), whole) : whole;
            step += copying.contains(node) ? has : 0;
            done += adding(observed.route()).contains(node) ? has : 0;
        }
        advance(move, done);
        long grownAt =
                before == null || grown > 0 || !copying.equals(before.progress.adding()) ? nanos : before.grownAt;
        Duration still = Duration.ofNanos(nanos - grownAt);
        var progress = new PartitionProgress(observed.name(), copying, step, whole * copying.size(), still);
        copies.put(move, new Copy(progress, grownAt, sizes));
    }

    /** Never goes back: what was cancelled was copied all the same. */
    private void advance(int move, long done) {
        List<Integer> adding = adding(table.route(move));
        long more = done - copied[move];
        if (more > 0) {
            copied[move] = done;
            adding.forEach(node -> of(node).in.done += more / adding.size());
            of(table.route(move).from().get(0)).out.done += more;
            all.done += more;
        }
    }

    /** To be called once for a move. */
    public void settled(int move) {
        copies.remove(move);
        int replicas = adding(table.route(move)).size();
        if (table.state(move) == MoveState.DONE) {
            advance(move, replicas * whole(move));
        } else if (replicas > 0) {
            // What will never be copied is not left to copy.
            expect(table.route(move), Math.min(0, copied[move] / replicas - whole(move)));
        }
    }

    /** The copy is not going on any more. */
    public void ended(int move) {
        copies.remove(move);
    }

    /** Reads the rates off, once for each look at log dirs. A broker that has nothing to do is not called slow. */
    public void tick(long nanos) {
        Set<Flow> busy = new HashSet<>();
        copies.forEach((move, copy) -> {
            busy.addAll(List.of(all, of(table.route(move).from().get(0)).out));
            copy.progress.adding().forEach(node -> busy.add(of(node).in));
        });
        flows().forEach(flow -> {
            if (busy.contains(flow) || flow.rate.differsFrom(flow.done)) {
                flow.rate.read(flow.done, nanos);
            } else {
                flow.rate.skip(flow.done, nanos);
            }
        });
    }

    private Stream<Flow> flows() {
        return Stream.concat(Stream.of(all), brokers.values().stream().flatMap(of -> Stream.of(of.in, of.out)));
    }

    public List<PartitionProgress> notGrownFor(Duration time) {
        return copies.values().stream()
                .map(Copy::progress)
                .filter(copy -> copy.bytesTotal() > 0 && copy.bytes() < copy.bytesTotal())
                .filter(copy -> copy.sinceGrowth().compareTo(time) >= 0)
                .toList();
    }

    /** Rises whenever a new replica grows, also one that was started again and is below its earlier size. */
    public long growth() {
        return growth;
    }

    /** Returns what each broker has received of the copies in flight. One that a repair waits for is left out. */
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
     * The slowest broker decides. One of which no rate is known yet is judged by the run as a whole, and while nothing is known
     * of that, nothing is said.
     */
    private Optional<Duration> eta() {
        double seconds =
                flows().mapToDouble(flow -> flow.secondsLeft().orElse(0)).reduce(0, Math::max);
        boolean isKnown = all.secondsLeft().isPresent() && seconds > 0;
        return isKnown ? Optional.of(Duration.ofMillis(Math.round(seconds * 1000))) : Optional.empty();
    }

    public static long size(Map<Integer, List<LogDir>> dirs, int node, TopicPartition partition) {
        for (LogDir dir : dirs.getOrDefault(node, List.of())) {
            if (dir.size(partition).isPresent()) {
                return dir.size(partition).getAsLong();
            }
        }
        return MoveTable.UNKNOWN_SIZE;
    }
}
