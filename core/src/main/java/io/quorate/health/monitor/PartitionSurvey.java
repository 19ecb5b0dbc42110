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
 * Schedules and caches a costly read that has to query partitions one by one. {@link MonitorCycle} has one instance for open transactions
 * and one for tiered storage, and calls them on the monitor's thread at polls that reached the cluster.
 *
 * <p>Normally the read runs once per config interval. After a read that failed or found a problem, the next read comes sooner, so that a
 * repair shows soon. It comes at the next poll, and then after 1, 3, 7 and so on poll intervals, up to the shorter of the log dir interval
 * and the config interval.
 *
 * @param <T> one item of the result: an open transaction or a tiered partition
 */
final class PartitionSurvey<T> {
    private final String subject;
    private final Function<ClusterState, Observed<List<T>>> reader;
    private final Predicate<T> isProblem;
    private final MonitorSettings settings;

    private Observed<List<T>> lastResult;
    private Instant readAt = Instant.MIN;

    /** The time from the last read until the next one is due. */
    private Duration pause = Duration.ZERO;

    /** Whether the last read found a problem, got no response or failed. A denied or unsupported read does not count. */
    private boolean troubled;

    private HealthStatus statusAtLastRead = HealthStatus.UNKNOWN;

    PartitionSurvey(
            String subject,
            Function<ClusterState, Observed<List<T>>> reader,
            Predicate<T> isProblem,
            MonitorSettings settings) {
        this.subject = subject;
        this.reader = reader;
        this.isProblem = isProblem;
        this.settings = settings;
        this.lastResult = ClusterSource.notAsked(subject);
    }

    /**
     * Reads again if the pause has passed. After a troubled read, it also reads at once if the cluster's status has improved since that
     * read.
     *
     * @param status the cluster's status at this poll, without the findings about transactions, tiered storage and certificates
     */
    void refreshIfDue(ClusterState state, HealthStatus status, Instant now) {
        // HealthStatus is ordered from best to worst.
        boolean clusterImproved = troubled && status.compareTo(statusAtLastRead) < 0;
        // Skip the read while the pause lasts. A time before the last read means that the clock was set back, and ends
        // the pause.
        if (!clusterImproved && !now.isBefore(readAt) && now.isBefore(readAt.plus(pause))) {
            return;
        }
        lastResult = readOrGap(state);
        readAt = now;
        statusAtLastRead = status;
        // At this point, troubled still describes the previous read. The backoff grows while trouble continues, and
        // starts from zero for new trouble or after the cluster has improved.
        Duration backoff =
                troubled && !clusterImproved ? pause.multipliedBy(2).plus(settings.interval()) : Duration.ZERO;
        troubled = lastResult.orElse(List.of()).stream().anyMatch(isProblem)
                || lastResult.gaps().stream()
                        .anyMatch(gap ->
                                gap.category() == Gap.Category.UNREACHABLE || gap.category() == Gap.Category.FAILED);
        pause = troubled
                ? Collections.min(List.of(backoff, settings.logDirInterval(), settings.configInterval()))
                : settings.configInterval();
    }

    private Observed<List<T>> readOrGap(ClusterState state) {
        try {
            return reader.apply(state);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            return Observed.unavailable(AdminErrors.gap(subject, e));
        }
    }

    Observed<List<T>> lastResult() {
        return lastResult;
    }

    Instant readAt() {
        return readAt;
    }
}
