// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.time;

import java.time.Duration;
import java.time.Instant;

/**
 * Internal, public only for another package of Quorate: the clock of the testkit.
 *
 * <p>Thread-safe.
 */
public interface Time {
    /** {@return the current wall-clock time} */
    Instant now();

    /**
     * Returns a reading of a monotonic clock; only differences between readings are meaningful.
     *
     * @return nanoseconds since an arbitrary moment
     */
    long nanos();

    /**
     * Blocks the calling thread.
     *
     * @param duration the time to sleep; returns immediately if zero or negative
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    void sleep(Duration duration) throws InterruptedException;

    /** {@return the clock of this machine} */
    static Time system() {
        return SystemTime.INSTANCE;
    }
}
