// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.health.HealthPolicy;
import io.quorate.time.Time;
import java.time.Duration;

/**
 * The settings from {@link HealthMonitorBuilder} that control a monitor's polls, and the time limits that follow from them.
 *
 * @param interval the time between the starts of two polls
 * @param configInterval the time between two reads of configs, features, transactions and tiered storage
 * @param logDirInterval the time between two reads of the log dirs
 * @param withGroups whether consumer groups and transactions are monitored
 * @param probeEvery the number of polls between two runs of the broker probe
 */
record MonitorSettings(
        Duration interval,
        Duration callTimeout,
        Duration configInterval,
        Duration logDirInterval,
        HealthPolicy policy,
        boolean withGroups,
        int probeEvery,
        Time time) {
    /** The age beyond which a snapshot fails the readiness check. */
    Duration staleAfter() {
        return interval.multipliedBy(3);
    }

    /**
     * The time without progress after which the monitor's thread, or a read of the groups, counts as stuck. It allows for a poll that makes
     * a number of calls in a row, each of which may take the whole call timeout.
     */
    Duration stuckAfter() {
        return interval.multipliedBy(3).plus(callTimeout.multipliedBy(12));
    }

    /** The pause between two polls if a poll has used up all or nearly all of the interval. */
    Duration minPause() {
        return interval.dividedBy(10);
    }
}
