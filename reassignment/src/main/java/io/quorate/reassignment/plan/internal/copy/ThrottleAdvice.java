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

/** Suggests a throttle for the copies of a plan, and says how long they take with it. Not thread-safe. */
public final class ThrottleAdvice {
    private static final long MEGABYTE = 1_000_000;
    /** 40 % of a 1 Gbit/s link, which is the least that brokers commonly have. */
    private static final long USUAL_THROTTLE_MB = 50;
    /** Below this, copying ends before a throttle could matter. */
    private static final long SMALL = 100 * MEGABYTE;

    /** Leaves a third of the throttle to catch up with. */
    private static final double HEADROOM = 1.5;

    /** The bytes that pass one throttle, and the bytes per second that new records take of it if all partitions move at once. */
    private record Load(long bytes, double growth) {
        Load plus(Load other) {
            return new Load(bytes + other.bytes, growth + other.growth);
        }

        double secondsAt(long megabytes) {
            return bytes / (megabytes * MEGABYTE - growth);
        }
    }

    private final Map<Integer, Load> sent = new TreeMap<>();
    private final Map<Integer, Load> received = new TreeMap<>();
    private final boolean knowsTraffic;

    /** Starts without copies. The advice names a write rate only if the traffic is known. */
    public ThrottleAdvice(boolean knowsTraffic) {
        this.knowsTraffic = knowsTraffic;
    }

    /** Adds a copy between two node ids, of a partition that grows by {@code bytesIn} per second. */
    public void addCopy(int leader, int receiver, long bytes, double bytesIn) {
        sent.merge(leader, new Load(bytes, bytesIn), Load::plus);
        received.merge(receiver, new Load(bytes, bytesIn), Load::plus);
    }

    /** Adds the traffic to in-sync followers, which Kafka never holds back, but charges to the leader's throttle. */
    public void addReplication(int leader, double bytesPerSecond) {
        sent.merge(leader, new Load(0, bytesPerSecond), Load::plus);
    }

    /** Returns the advice; empty if the copies are too small to need it. */
    public Optional<String> describe() {
        if (received.values().stream().mapToLong(Load::bytes).sum() < SMALL) {
            return Optional.empty();
        }
        List<Load> loads = Stream.concat(received.values().stream(), sent.values().stream())
                .toList();
        double growth = loads.stream().mapToDouble(Load::growth).max().orElse(0);
        long megabytes = Math.max(USUAL_THROTTLE_MB, 10 * (long) Math.ceil(HEADROOM * growth / MEGABYTE / 10));
        Load busiest = Collections.max(loads, Comparator.comparingDouble(load -> load.secondsAt(megabytes)));
        double seconds = busiest.secondsAt(megabytes);
        Duration time = seconds < 60
                ? Duration.ofSeconds((long) Math.ceil(seconds))
                : Duration.ofMinutes((long) Math.ceil(seconds / 60));
        return Optional.of("Use a throttle. At " + megabytes + " MB/s, the busiest broker needs "
                + (growth > 0 ? "about " : "at least ")
                + Text.elapsed(time) + " for its " + Text.bytes(busiest.bytes())
                + ". Stay below the brokers' spare network and disk bandwidth, and above the write rate of the moving partitions times their replication factor"
                + (knowsTraffic ? " (up to " + Text.bytes((long) growth) + "/s on one broker)." : "."));
    }
}
