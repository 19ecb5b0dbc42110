// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.health.HealthStatus;
import io.quorate.internal.admin.AdminErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Something for which every partition has to be asked: read as seldom as configs, and kept in between. After a reading that failed or
 * found a problem the next comes sooner, so that a repair shows soon: at the next look, then twice as far apart each time, up to the
 * interval of log dirs.
 */
final class PartitionSurvey<T> {
    private final String subject;
    private final Function<ClusterState, Observed<List<T>>> source;
    private final Predicate<T> isProblem;
    private final MonitorSettings settings;

    private Observed<List<T>> last;
    private Instant readAt = Instant.MIN;
    private Duration pause = Duration.ZERO;
    private boolean troubled;
    private HealthStatus statusThen = HealthStatus.UNKNOWN;

    PartitionSurvey(
            String subject,
            Function<ClusterState, Observed<List<T>>> source,
            Predicate<T> isProblem,
            MonitorSettings settings) {
        this.subject = subject;
        this.source = source;
        this.isProblem = isProblem;
        this.settings = settings;
        this.last = ClusterSource.notAsked(subject);
    }

    /** Reads if that is due, or if there was trouble and the rest of the cluster, which has {@code status}, has got better since. */
    void refresh(ClusterState state, HealthStatus status, Instant now) {
        boolean recovered = troubled && status.compareTo(statusThen) < 0;
        if (!recovered && !now.isBefore(readAt) && now.isBefore(readAt.plus(pause))) {
            return;
        }
        last = read(state);
        readAt = now;
        statusThen = status;
        Duration longer = troubled && !recovered ? pause.multipliedBy(2).plus(settings.interval()) : Duration.ZERO;
        troubled = last.orElse(List.of()).stream().anyMatch(isProblem)
                || last.gaps().stream()
                        .anyMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE || gap.kind() == Gap.Kind.FAILED);
        pause = troubled
                ? Collections.min(List.of(longer, settings.ofLogDirs(), settings.ofConfigs()))
                : settings.ofConfigs();
    }

    private Observed<List<T>> read(ClusterState state) {
        try {
            return source.apply(state);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            return Observed.unavailable(AdminErrors.gap(subject, e));
        }
    }

    Observed<List<T>> last() {
        return last;
    }

    Instant readAt() {
        return readAt;
    }
}
