// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import java.time.Duration;
import java.util.OptionalDouble;

/**
 * Determines whether a copy gains on its leader. It counts only appended bytes, because retention shrinks the logs at different times. A
 * copy gains when its lag is the lowest yet, or when it recovers: its mean lag is below that of the period before. Two polls cannot tell,
 * because a throttled copy comes in bursts. {@code ProgressMeter} and {@code LogDirMeter} keep one per copy. Not thread-safe.
 */
final class Lag {
    /** Longer than the time between two bursts, which is Kafka's quota window of 11 s. */
    private static final Duration BURSTS = Duration.ofSeconds(15);

    private static final Duration PERIOD = BURSTS.multipliedBy(2);

    private final TransferRate writes = new TransferRate();
    private final long began;
    private long readAt;
    private long written;
    /** The bytes by which the replicas are behind their leader, relative to the start; negative once they have gained. */
    private long lag;

    private long firstLag;
    private long lowest = Long.MAX_VALUE;
    private long gainedAt;
    private long periodStart;
    private double sum;
    private int samples;
    private double mean = Double.NEGATIVE_INFINITY;
    private boolean recovering;

    Lag(long nanos) {
        began = nanos;
        periodStart = nanos;
    }

    /** Takes what the leader and all {@code replicas} that copy have appended since the last poll. */
    void recordAppends(long byLeader, int replicas, long byReplicas, long nanos) {
        readAt = nanos;
        written += byLeader;
        writes.record(written, nanos);
        lag += replicas * byLeader - byReplicas;
        firstLag = nanos == began ? lag : firstLag;
        sum += lag;
        samples++;
        if (nanos - periodStart >= PERIOD.toNanos()) {
            recovering = sum / samples < mean;
            mean = sum / samples;
            periodStart = nanos;
            sum = 0;
            samples = 0;
        }
        // A gain is a new lowest lag, or, while the copy recovers, a poll at which it grew and its lag is at most the
        // mean of the last period.
        boolean gained = lag < lowest || (recovering && lag > lowest && lag <= mean && byReplicas > 0);
        lowest = Math.min(lowest, lag);
        gainedAt = gained ? nanos : gainedAt;
    }

    Duration sinceGain(long nanos) {
        return Duration.ofNanos(nanos - gainedAt);
    }

    /** Whether the copy has been observed for long enough to judge it. Before that, its first burst looks like a gain. */
    boolean isKnown(long nanos) {
        return nanos - began >= BURSTS.toNanos();
    }

    boolean fallsBehind(long nanos) {
        return lag > lowest && writeRate() >= 1 && sinceGain(nanos).compareTo(BURSTS) >= 0;
    }

    double writeRate() {
        return writes.bytesPerSecond();
    }

    /** The bytes per second by which the lag has shrunk since the first poll; 0 while that is not known. */
    double meanGain() {
        return isKnown(readAt) ? (firstLag - lag) * 1e9 / (readAt - began) : 0;
    }

    OptionalDouble meanWriteRate() {
        return isKnown(readAt) ? OptionalDouble.of(written * 1e9 / (readAt - began)) : OptionalDouble.empty();
    }
}
