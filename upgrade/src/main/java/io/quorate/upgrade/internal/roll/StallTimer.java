// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.Stopwatch;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The time since nodes last made progress. Polls that could not see them are counted apart, because they prove no stall. */
final class StallTimer {
    /** The most that one poll counts for, because the process may have been suspended during a longer one. */
    private static final Duration LONGEST_POLL = Duration.ofMinutes(1);

    private final Stopwatch sincePoll;
    private Duration seen = Duration.ZERO;
    private Duration blind = Duration.ZERO;

    StallTimer(Time time) {
        this.sincePoll = new Stopwatch(time);
    }

    /** Counts a poll that saw the nodes, and returns the total of such polls. */
    Duration addSeen() {
        seen = seen.plus(lap());
        return seen;
    }

    /** Counts a poll that could not see the nodes, and returns the total of such polls. */
    Duration addBlind() {
        blind = blind.plus(lap());
        return blind;
    }

    Duration elapsed() {
        return seen.plus(blind);
    }

    void restart() {
        seen = Duration.ZERO;
        blind = Duration.ZERO;
        sincePoll.restart();
    }

    private Duration lap() {
        Duration lap = Collections.min(List.of(sincePoll.elapsed(), LONGEST_POLL));
        sincePoll.restart();
        return lap;
    }
}
