// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.group.ConsumerGroup;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupWindows;
import io.quorate.internal.Background;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads groups in the background, one read at a time, and keeps the last result. Old brokers take several round trips for each group,
 * so a read can outlast many polls, which must go on meanwhile. Used by one thread.
 */
final class GroupWatch {
    private static final Observed<Map<String, GroupHealth>> PENDING =
            Observed.unavailable(new Gap("groups", Gap.Kind.UNREACHABLE, "they are still being read"));

    private record Read(Observed<Map<String, ConsumerGroup>> groups, Instant endedAt) {}

    private final ClusterSource source;
    private final MonitorSettings settings;
    private final Time time;
    private final GroupWindows windows = new GroupWindows();
    private @Nullable Background<Read> running;
    private Observed<Map<String, GroupHealth>> last = PENDING;
    private long startedNanos;
    private Instant startedAt = Instant.MIN;
    private Instant readAt = Instant.MIN;
    /** Grows while the principal may see no group, because the authorizer logs each attempt. */
    private Duration pause = Duration.ZERO;

    GroupWatch(ClusterSource source, MonitorSettings settings) {
        this.source = source;
        this.settings = settings;
        this.time = settings.time();
    }

    /** Starts a read unless one is running. Only the poll that starts a read waits for it. */
    void refresh(Duration wait) {
        try {
            collect(Duration.ZERO);
            Duration elapsed = Duration.ofNanos(time.nanos() - startedNanos);
            if (running == null && (pause.isZero() || elapsed.compareTo(pause) >= 0)) {
                var read = source.groups();
                startedAt = time.now();
                startedNanos = time.nanos();
                running = new Background<>("the groups", () -> new Read(read.get(), time.now()));
                collect(wait);
            } else if (running != null && elapsed.compareTo(settings.stuckAfter()) > 0) {
                last = PENDING;
            }
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            last = windows.add(Observed.unavailable(AdminErrors.gap("groups", e)), time.now());
        }
    }

    private void collect(Duration wait) {
        var read = running;
        if (read != null && read.endsWithin(wait)) {
            running = null;
            // Once per read: to the windows, a repeated result would look like a group that has stopped committing.
            last = windows.add(read.get().groups(), read.get().endedAt());
            readAt = startedAt;
            pause = last.value().isEmpty() && last.gaps().get(0).kind() == Gap.Kind.DENIED
                    ? Collections.min(List.of(pause.multipliedBy(2).plus(settings.interval()), settings.ofConfigs()))
                    : Duration.ZERO;
        }
    }

    Observed<Map<String, GroupHealth>> last() {
        return last;
    }

    Instant readAt() {
        return readAt;
    }

    /** Interrupts the running read, and forgets the last result. */
    void reset() {
        if (running != null) {
            running.close();
            running = null;
        }
        last = PENDING;
        pause = Duration.ZERO;
    }
}
