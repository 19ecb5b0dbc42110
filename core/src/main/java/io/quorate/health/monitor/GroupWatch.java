// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.internal.GroupWindows;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.poll.BackgroundRead;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the consumer groups in the background, one read at a time, and keeps the health that results from the last read. If groups are
 * monitored, {@link MonitorCycle} calls it on the monitor's thread at each poll that reached the cluster.
 *
 * <p>Old brokers take several round trips for each group, so a read can outlast many polls. If polls waited for it, their snapshots would
 * become too old, and the readiness check would fail on a working cluster.
 */
final class GroupWatch {
    private static final Observed<Map<String, GroupHealth>> PENDING =
            Observed.unavailable(new Gap("groups", Gap.Category.UNREACHABLE, "they are still being read"));

    private record Read(GroupRead result, Instant endedAt) {}

    private final ClusterSource source;
    private final MonitorSettings settings;
    private final Time time;

    /** Derives each group's status from its recent reads. */
    private final GroupWindows windows = new GroupWindows();

    private @Nullable BackgroundRead<Read> runningRead;
    private Observed<Map<String, GroupHealth>> lastResult = PENDING;
    private long startedNanos;
    private Instant startedAt = Instant.MIN;

    /** When the last read that returned a result started. */
    private Instant readAt = Instant.MIN;

    /**
     * The minimum time between the starts of two reads. It is zero unless the last read was denied entirely. It then grows with each denied
     * read, up to the config interval, because the authorizer logs each attempt.
     */
    private Duration deniedBackoff = Duration.ZERO;

    GroupWatch(ClusterSource source, MonitorSettings settings) {
        this.source = source;
        this.settings = settings;
        this.time = settings.time();
    }

    /**
     * Collects the result of a read that has ended, and starts the next read unless one is running or the backoff has not passed. A read
     * that throws makes the groups unavailable; only an interruption is rethrown.
     *
     * @param maxWait how long to wait for a read that this call starts. A read from an earlier call is not waited for
     */
    void refresh(Duration maxWait) {
        try {
            collectFinishedRead(Duration.ZERO);
            Duration sinceReadStarted = Duration.ofNanos(time.nanos() - startedNanos);
            if (runningRead == null && (deniedBackoff.isZero() || sinceReadStarted.compareTo(deniedBackoff) >= 0)) {
                var read = source.prepareGroupRead();
                startedAt = time.now();
                startedNanos = time.nanos();
                runningRead = new BackgroundRead<>("the groups", () -> new Read(read.get(), time.now()));
                collectFinishedRead(maxWait);
            } else if (runningRead != null && sinceReadStarted.compareTo(settings.stuckAfter()) > 0) {
                // The read seems to hang. It goes on, but the previous result is too old to be reported.
                lastResult = PENDING;
            }
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            lastResult = windows.add(Observed.unavailable(AdminErrors.gap("groups", e)), time.now());
        }
    }

    /** Waits up to {@code maxWait} for the running read. If it has ended, stores its result and sets the backoff. */
    private void collectFinishedRead(Duration maxWait) {
        var read = runningRead;
        if (read != null && read.endsWithin(maxWait)) {
            runningRead = null;
            // Add each read to the windows only once: a repeated result would look like a group that has stopped
            // committing.
            GroupRead result = read.get().result();
            lastResult =
                    windows.add(result.groups(), result.evidence(), read.get().endedAt());
            readAt = startedAt;
            deniedBackoff =
                    lastResult.value().isEmpty() && lastResult.gaps().getFirst().category() == Gap.Category.DENIED
                            ? Collections.min(List.of(
                                    deniedBackoff.multipliedBy(2).plus(settings.interval()), settings.configInterval()))
                            : Duration.ZERO;
        }
    }

    Observed<Map<String, GroupHealth>> lastResult() {
        return lastResult;
    }

    Instant readAt() {
        return readAt;
    }

    /** Interrupts the running read, and forgets the last result and the backoff. Called when a poll fails and when the monitor stops. */
    void reset() {
        if (runningRead != null) {
            runningRead.close();
            runningRead = null;
        }
        lastResult = PENDING;
        deniedBackoff = Duration.ZERO;
    }
}
