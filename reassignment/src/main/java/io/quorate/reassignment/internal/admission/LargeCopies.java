// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.Admission.Urgency;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets few large copies share a broker's throttle. Each copy must also fetch what producers write meanwhile, so many at once waste the
 * throttle, and none ends if its share is below its write rate. An instance serves one poll. {@code MoveLoop} adds the running copies, and
 * {@code StartDecision} asks it about new ones. Not thread-safe.
 */
public final class LargeCopies {
    private static final int PER_BROKER = 3;

    /** In bytes per second. One copy gets 1 MiB per round trip, so a high throttle needs more of them to be used up. */
    private static final long RATE_PER_COPY = 50_000_000;

    /** A replica is large if it takes this long at the full throttle. Shorter copies would leave it idle between polls. */
    private static final Duration LARGE = Duration.ofSeconds(2);

    /** A copy that takes this long is worth the wait for its write rate, before another joins it. */
    private static final Duration LONG = Duration.ofMinutes(1);

    /** No copy is added while new records take this part of a throttle. {@code BusyJobBenchmark} shows the effect. */
    private static final double BUSY = 1.0 / 8;

    private final double rate;
    private final double minBytes;
    private final boolean limitsReceivers;
    private final boolean limitsLeaders;
    private final Slots slots;
    private final Traffic traffic;
    private final List<Copy> running = new ArrayList<>();

    /** The running copies that cannot catch up, even when all the others have ended. */
    private final List<Copy> endless = new ArrayList<>();

    /** The bytes per second that new records take of each broker's follower and leader throttle. */
    private final Map<Integer, Double> writesIn = new HashMap<>();

    private final Map<Integer, Double> writesOut = new HashMap<>();

    private record Copy(
            TopicPartition name,
            int leader,
            List<Integer> receivers,
            int followers,
            long bytes,
            OptionalDouble writeRate) {}

    /** Without a throttle, no replica is large. A direction for which the run has an explicit limit is left to that limit. */
    public LargeCopies(Optional<DataRate> throttle, Duration pollInterval, Slots limits) {
        this.limitsReceivers = !limits.intoBroker().isExplicit();
        this.limitsLeaders = !limits.outOfBroker().isExplicit();
        this.rate = throttle.map(limit -> (double) limit.bytesPerSecond()).orElse(Double.POSITIVE_INFINITY);
        this.minBytes = Math.max(Slots.ONE_FETCH + 1.0, rate * Math.max(LARGE.toSeconds(), pollInterval.toSeconds()));
        int most = Math.max(PER_BROKER, (int) (rate / RATE_PER_COPY));
        // Only the copies per broker are limited. Each copy takes a whole slot, whatever its size.
        this.slots = new Slots(
                new Slots.PerBroker(limitsReceivers ? most : Integer.MAX_VALUE, true),
                new Slots.PerBroker(limitsLeaders ? most : Integer.MAX_VALUE, true),
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Long.MAX_VALUE);
        this.traffic = new Traffic(slots);
    }

    /** Notes a copy of the run if it can advance. One that waits for a broker takes nothing from the throttle. */
    public void addRunning(ObservedMove move, long bytes, OptionalDouble writeRate, Set<Integer> online) {
        Partition partition = move.partition();
        if (bytes >= minBytes && !partition.isOffline()) {
            List<Integer> receivers = Route.without(move.reassignment().adding(), partition.isr()).stream()
                    .filter(online::contains)
                    .toList();
            if (!receivers.isEmpty()) {
                running.add(new Copy(
                        move.name(),
                        partition.leader(),
                        receivers,
                        partition.isr().size() - 1,
                        bytes,
                        writeRate));
            }
        }
    }

    /**
     * Finds the endless copies, and counts all running ones. Call it once, before the first step is admitted.
     *
     * <p>The writes of an endless copy are not counted, so no step waits for them. It keeps its slot, or a write peak would start more
     * copies than can catch up afterwards.
     */
    void countRunning() {
        // Assume that every measured copy is endless. Each one that catches up leaves more throttle to the rest.
        running.stream().filter(copy -> copy.writeRate.isPresent()).forEach(endless::add);
        boolean shrunk = true;
        while (shrunk) {
            shrunk = endless.removeAll(endless.stream().filter(this::catchesUp).toList());
        }
        for (Copy copy : running) {
            double writes = endless.contains(copy) ? 0 : copy.writeRate.orElse(assumedWriteRate(copy.bytes));
            add(copy.leader, copy.receivers, copy.followers, writes);
        }
    }

    /** Whether a copy outruns its producers if it shares each throttle evenly with the endless ones. */
    private boolean catchesUp(Copy copy) {
        double writes = copy.writeRate.orElse(0);
        int sent = endless.stream()
                .mapToInt(other -> other.leader == copy.leader ? other.receivers.size() : 0)
                .sum();
        return writes * sent < spareRate(copy.leader)
                && copy.receivers.stream().allMatch(node -> writes * endlessInto(node) < rate);
    }

    private long endlessInto(int node) {
        return endless.stream().filter(copy -> copy.receivers.contains(node)).count();
    }

    /** What the in-sync followers of endless copies leave of a leader's throttle. With none, a copy would only waste its receiver's slot. */
    private double spareRate(int leader) {
        return rate
                - endless.stream()
                        .mapToDouble(copy -> copy.leader == leader ? copy.followers * copy.writeRate.orElse(0) : 0)
                        .sum();
    }

    /** Names the steps for which the endless copies alone leave no room, here or in the run's {@code limits}; only the repairs, if any. */
    Optional<String> describeBlockedSteps(List<Candidate> steps, Slots limits, MoveTable table) {
        Traffic large = new Traffic(slots);
        Traffic all = new Traffic(limits);
        for (Copy copy : endless) {
            large.add(copy.leader, copy.receivers, 0);
            all.add(copy.leader, copy.receivers, copy.bytes);
        }
        List<Candidate> waiting = steps.stream()
                .filter(step -> !all.hasRoom(step.leader(), step.adding(), step.bytes())
                        || (appliesTo(step) && !hasRoom(large, step)))
                .toList();
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        var repairs = waiting.stream()
                .filter(step -> step.urgency() == Urgency.REPAIR)
                .toList();
        var names = (repairs.isEmpty() ? waiting : repairs)
                .stream().map(step -> table.partition(step.move())).toList();
        return Optional.of(Text.list(names) + " cannot be " + (repairs.isEmpty() ? "moved" : "repaired") + " while "
                + Text.list(endless.stream().map(Copy::name).toList())
                + " cannot catch up: raise the throttle, or slow down the producers of the latter");
    }

    private boolean appliesTo(Candidate step) {
        return step.bytes() >= minBytes && !step.adding().isEmpty();
    }

    private boolean hasRoom(Traffic copies, Candidate step) {
        return copies.hasRoom(step.leader(), step.adding(), 0) && (!limitsLeaders || spareRate(step.leader()) > 0);
    }

    /** Whether a step may start beside the copies that are counted so far. Changes nothing. */
    boolean admits(Candidate step) {
        if (!appliesTo(step)) {
            return true;
        }
        return hasRoom(traffic, step)
                && (!limitsLeaders || writesOut.getOrDefault(step.leader(), 0.0) < BUSY * rate)
                && (!limitsReceivers
                        || step.adding().stream().allMatch(node -> writesIn.getOrDefault(node, 0.0) < BUSY * rate));
    }

    /** Counts a step that will start, if it is a large copy. */
    void countStarting(Candidate step) {
        if (appliesTo(step)) {
            add(step.leader(), step.adding(), 0, assumedWriteRate(step.bytes()));
        }
    }

    /** Until its write rate is measured, a {@link #LONG} copy is assumed to take the whole throttle, so that no other copy joins it. */
    private double assumedWriteRate(long bytes) {
        return bytes >= rate * LONG.toSeconds() ? rate : 0;
    }

    /** Kafka charges a leader's throttle for its in-sync {@code followers} too. */
    private void add(int leader, List<Integer> receivers, int followers, double writeRate) {
        traffic.add(leader, receivers, 0);
        writesOut.merge(leader, (followers + receivers.size()) * writeRate, Double::sum);
        receivers.forEach(node -> writesIn.merge(node, writeRate, Double::sum));
    }
}
