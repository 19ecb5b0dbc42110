// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.quorate.health.HealthStatus;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.time.Time;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the status and the age of the last snapshot. Once the snapshot is too old, the meters are blind and report unknown values, so that
 * a hung monitor does not keep showing a healthy cluster.
 *
 * <p>Thread-safe.
 */
final class SnapshotFreshness {
    private static final double MILLIS = 1000.0;

    private final Time time;
    private final Duration blindAfter;
    private volatile TimedSnapshot latest;

    /**
     * The last snapshot, and the time from which its age counts.
     *
     * @param snapshot the snapshot, or {@code null} before the first one
     * @param begun when its poll began, or the wait for the first poll, by the monotonic clock
     */
    private record TimedSnapshot(@Nullable HealthSnapshot snapshot, long begun) {}

    SnapshotFreshness(Time time, Duration blindAfter) {
        this.time = time;
        this.blindAfter = blindAfter;
        this.latest = new TimedSnapshot(null, time.nanos());
    }

    private SnapshotFreshness(SnapshotFreshness other) {
        this.time = other.time;
        this.blindAfter = other.blindAfter;
        this.latest = other.latest;
    }

    /** Returns a copy that is updated independently from now on. */
    SnapshotFreshness copy() {
        return new SnapshotFreshness(this);
    }

    Time time() {
        return time;
    }

    void update(HealthSnapshot snapshot) {
        latest = new TimedSnapshot(
                snapshot, time.nanos() - snapshot.collectedIn().toNanos());
    }

    /** Returns the time since the poll of the last snapshot began or, without a snapshot, how long one has been awaited. */
    Duration age() {
        return Duration.ofNanos(Math.max(0, time.nanos() - latest.begun()));
    }

    double ageSeconds() {
        return age().toMillis() / MILLIS;
    }

    boolean isBlind() {
        return age().compareTo(blindAfter) > 0;
    }

    /** Returns the status of the last snapshot, however old it is. */
    HealthStatus status() {
        HealthSnapshot seen = latest.snapshot();
        return seen == null ? HealthStatus.UNKNOWN : seen.health().status();
    }
}
