// SPDX-License-Identifier: Apache-2.0
package io.quorate.time;

import java.time.Duration;
import java.time.Instant;

/**
 * An abstraction of the clock and of sleeping, which a test can implement to control both.
 *
 * <p>Thread-safe.
 */
public interface Time {
    /** {@return the current wall-clock time} */
    Instant now();

    /** {@return the value of a monotonic clock, in nanoseconds} The origin is arbitrary, so only differences are meaningful. */
    long nanos();

    /**
     * Sleeps for the given duration.
     *
     * @param duration the time to sleep; if it is zero or negative, the method returns immediately
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    void sleep(Duration duration) throws InterruptedException;

    /** {@return the system clock} */
    static Time system() {
        return SystemTime.INSTANCE;
    }
}
