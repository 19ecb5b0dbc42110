// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.time.Time;
import java.time.Duration;

/** Measures a wait that can start over, on the clock of the run. */
public final class Stopwatch {
    private final Time time;
    private long begun;

    public Stopwatch(Time time) {
        this.time = time;
        this.begun = time.nanos();
    }

    public void restart() {
        begun = time.nanos();
    }

    public boolean hasLasted(Duration duration) {
        return elapsed().compareTo(duration) >= 0;
    }

    /** True once in each period, for calls that cost too much to make at every poll. */
    public boolean isDue(Duration period) {
        boolean due = hasLasted(period);
        if (due) {
            restart();
        }
        return due;
    }

    public Duration elapsed() {
        return Duration.ofNanos(time.nanos() - begun);
    }
}
