// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.time.Time;
import java.time.Duration;

/** Measures the time since its creation or its last restart, on the run's clock. Polling loops use it for timeouts and periodic checks. */
public final class Stopwatch {
    private final Time time;
    private long startNanos;

    public Stopwatch(Time time) {
        this.time = time;
        this.startNanos = time.nanos();
    }

    public void restart() {
        startNanos = time.nanos();
    }

    public boolean hasLasted(Duration duration) {
        return elapsed().compareTo(duration) >= 0;
    }

    /** Returns true, and restarts, if the period has passed. That is once in each period, for calls that cost too much for every poll. */
    public boolean restartIfDue(Duration period) {
        boolean due = hasLasted(period);
        if (due) {
            restart();
        }
        return due;
    }

    public Duration elapsed() {
        return Duration.ofNanos(time.nanos() - startNanos);
    }
}
