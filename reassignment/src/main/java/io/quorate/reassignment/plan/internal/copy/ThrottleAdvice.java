// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.copy;

import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Suggests a throttle for the copies of a plan, and estimates how long they take with it. {@code CopyAdvice} and the durability planner's
 * {@code ReplicaGrowth} add the copies, and then ask for the text. Not thread-safe.
 *
 * <p>Each broker has one throttle for sending and one for receiving. New records of the moving partitions use up part of a throttle, and
 * only the rest copies old data. The suggestion is 1.5 times the highest such rate, rounded up to a multiple of 10 MB/s, and at least 50
 * MB/s. The estimate is the time that the slowest throttle needs if all partitions move at once.
 */
public final class ThrottleAdvice {
    private static final long MEGABYTE = 1_000_000;
    /** In MB/s: 40 % of a 1 Gbit/s link, which is the least that brokers commonly have. */
    private static final long USUAL_THROTTLE_MB = 50;
    /** If all copies together are smaller, they end before a throttle could matter. */
    private static final long MIN_BYTES_FOR_ADVICE = 100 * MEGABYTE;

    /** The least ratio of the throttle to the rate of new records. It leaves a third of the throttle for catching up. */
    private static final double HEADROOM = 1.5;

    /**
     * What passes one throttle.
     *
     * @param bytes the existing data to copy
     * @param growth the bytes per second that new records take of the throttle if all partitions move at once
     */
    private record Load(long bytes, double growth) {
        Load plus(Load other) {
            return new Load(bytes + other.bytes, growth + other.growth);
        }

        double secondsAt(long throttleMb) {
            return bytes / (throttleMb * MEGABYTE - growth);
        }
    }

    private final Map<Integer, Load> sentByNode = new TreeMap<>();
    private final Map<Integer, Load> receivedByNode = new TreeMap<>();
    private final boolean knowsTraffic;

    /** Starts without copies. The advice names a write rate only if {@code knowsTraffic}. */
    public ThrottleAdvice(boolean knowsTraffic) {
        this.knowsTraffic = knowsTraffic;
    }

    /** Adds a copy between two node ids, of a partition that grows by {@code bytesIn} per second. */
    public void addCopy(int leader, int receiver, long bytes, double bytesIn) {
        sentByNode.merge(leader, new Load(bytes, bytesIn), Load::plus);
        receivedByNode.merge(receiver, new Load(bytes, bytesIn), Load::plus);
    }

    /** Adds the traffic to in-sync followers, which Kafka never holds back, but charges to the leader's throttle. */
    public void addReplication(int leader, double bytesPerSecond) {
        sentByNode.merge(leader, new Load(0, bytesPerSecond), Load::plus);
    }

    /** Returns the advice; empty if the copies are too small to need it. */
    public Optional<String> describe() {
        if (receivedByNode.values().stream().mapToLong(Load::bytes).sum() < MIN_BYTES_FOR_ADVICE) {
            return Optional.empty();
        }
        List<Load> loads = Stream.concat(receivedByNode.values().stream(), sentByNode.values().stream())
                .toList();
        double maxGrowth = loads.stream().mapToDouble(Load::growth).max().orElse(0);
        long throttleMb = Math.max(USUAL_THROTTLE_MB, 10 * (long) Math.ceil(HEADROOM * maxGrowth / MEGABYTE / 10));
        Load busiest = Collections.max(loads, Comparator.comparingDouble(load -> load.secondsAt(throttleMb)));
        double seconds = busiest.secondsAt(throttleMb);
        Duration time = seconds < 60
                ? Duration.ofSeconds((long) Math.ceil(seconds))
                : Duration.ofMinutes((long) Math.ceil(seconds / 60));
        return Optional.of("Use a throttle. At " + throttleMb + " MB/s, the busiest broker needs "
                + (maxGrowth > 0 ? "about " : "at least ")
                + Text.elapsed(time) + " for its " + Text.bytes(busiest.bytes())
                + ". Stay below the brokers' spare network and disk bandwidth, and above the write rate of the moving partitions times their replication factor"
                + (knowsTraffic ? " (up to " + Text.bytes((long) maxGrowth) + "/s on one broker)." : "."));
    }
}
