// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.Partition;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lets few large copies share a broker's throttle. Each copy must also fetch what producers write meanwhile, so many at once waste the
 * throttle, and none ends if its share is below its write rate. An instance serves one poll. Not thread-safe.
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
    private final Traffic traffic;

    /** The bytes per second that new records take of each broker's follower and leader throttle. */
    private final Map<Integer, Double> writesIn = new HashMap<>();

    private final Map<Integer, Double> writesOut = new HashMap<>();

    /** Without a throttle, no replica is large. */
    public LargeCopies(Optional<DataRate> throttle, Duration pollInterval) {
        this.rate = throttle.map(limit -> (double) limit.bytesPerSecond()).orElse(Double.POSITIVE_INFINITY);
        this.minBytes = Math.max(Slots.ONE_FETCH + 1.0, rate * Math.max(LARGE.toSeconds(), pollInterval.toSeconds()));
        int slots = Math.max(PER_BROKER, (int) (rate / RATE_PER_COPY));
        this.traffic = new Traffic(new Slots(slots, slots, Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE, -1));
    }

    /** Counts a copy of the run if it can advance. One that waits for a broker takes nothing from the throttle. */
    public void addRunning(ObservedMove move, long bytes, OptionalDouble writeRate, Set<Integer> online) {
        Partition partition = move.partition();
        if (bytes >= minBytes && !partition.isOffline()) {
            List<Integer> receivers = Route.without(move.reassignment().adding(), partition.isr()).stream()
                    .filter(online::contains)
                    .toList();
            add(partition.leader(), receivers, partition.isr().size() - 1, writeRate.orElse(assumedWriteRate(bytes)));
        }
    }

    /** Counts a step if it has room here, and {@code next} accepts it too. */
    boolean admit(Candidate step, Predicate<Candidate> next) {
        if (step.bytes() < minBytes || step.adding().isEmpty()) {
            return next.test(step);
        }
        boolean admitted = traffic.hasRoom(step.leader(), step.adding(), 0)
                && writesOut.getOrDefault(step.leader(), 0.0) < BUSY * rate
                && step.adding().stream().allMatch(node -> writesIn.getOrDefault(node, 0.0) < BUSY * rate)
                && next.test(step);
        if (admitted) {
            add(step.leader(), step.adding(), 0, assumedWriteRate(step.bytes()));
        }
        return admitted;
    }

    private double assumedWriteRate(long bytes) {
        return bytes >= rate * LONG.toSeconds() ? rate : 0;
    }

    /** Kafka charges a leader's throttle for its in-sync {@code followers} too. */
    private void add(int leader, List<Integer> receivers, int followers, double writeRate) {
        if (!receivers.isEmpty()) {
            traffic.add(leader, receivers, 0);
            writesOut.merge(leader, (followers + receivers.size()) * writeRate, Double::sum);
            receivers.forEach(node -> writesIn.merge(node, writeRate, Double::sum));
        }
    }
}
