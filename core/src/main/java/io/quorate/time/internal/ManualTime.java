// SPDX-License-Identifier: Apache-2.0
package io.quorate.time.internal;

import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;

/**
 * A clock for tests. The clock advances only when {@link #advance} or {@link #sleep} is called.
 *
 * <p>Thread-safe.
 */
public final class ManualTime implements Time {
    private final Instant start;
    private long elapsedNanos;

    private ManualTime(Instant start) {
        this.start = start;
    }

    /**
     * Returns a clock set to the given time.
     *
     * @param start the initial time
     * @return the clock
     */
    public static ManualTime startingAt(Instant start) {
        return new ManualTime(start);
    }

    @Override
    public synchronized Instant now() {
        return start.plusNanos(elapsedNanos);
    }

    @Override
    public synchronized long nanos() {
        return elapsedNanos;
    }

    /** Advances the clock by the duration instead of blocking. */
    @Override
    public void sleep(Duration duration) {
        advance(duration);
    }

    /**
     * Moves the clock forward.
     *
     * @param duration the amount to advance by; must not be negative
     * @throws IllegalArgumentException if {@code duration} is negative
     */
    public synchronized void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("Cannot move the clock backwards: " + duration);
        }
        elapsedNanos += duration.toNanos();
    }
}
