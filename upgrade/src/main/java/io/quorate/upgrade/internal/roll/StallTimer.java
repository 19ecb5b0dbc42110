// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.Stopwatch;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Measures how long restarted nodes have made no progress. {@link NodeReadiness} adds each poll, and compares the total with its timeout.
 *
 * <p>Blind polls, which could not read the cluster, have a total of their own, because they do not prove a stall. With a single total, an
 * outage of the run's connection would count against a healthy node, and could have it reverted.
 */
final class StallTimer {
    /** The most that one poll counts for, because the run's own process may have been suspended during a longer one. */
    private static final Duration MAX_TIME_PER_POLL = Duration.ofMinutes(1);

    private final Stopwatch sincePoll;
    private Duration observedTime = Duration.ZERO;
    private Duration blindTime = Duration.ZERO;

    StallTimer(Time time) {
        this.sincePoll = new Stopwatch(time);
    }

    /** Adds the time since the previous poll to the total of the polls that could read the cluster, and returns that total. */
    Duration addObservedPoll() {
        observedTime = observedTime.plus(takeTimeSinceLastPoll());
        return observedTime;
    }

    /** Adds the time since the previous poll to the total of the blind polls, and returns that total. */
    Duration addBlindPoll() {
        blindTime = blindTime.plus(takeTimeSinceLastPoll());
        return blindTime;
    }

    Duration elapsed() {
        return observedTime.plus(blindTime);
    }

    void restart() {
        observedTime = Duration.ZERO;
        blindTime = Duration.ZERO;
        sincePoll.restart();
    }

    private Duration takeTimeSinceLastPoll() {
        Duration lap = Collections.min(List.of(sincePoll.elapsed(), MAX_TIME_PER_POLL));
        sincePoll.restart();
        return lap;
    }
}
