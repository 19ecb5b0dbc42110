// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.time.Time;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A time limit that began at {@code start}, a value of {@link Time#nanos}. It is used for single waits, and as the <i>overall deadline</i>
 * of several calls together ({@link AdminCalls#within}). Except in tests, it runs on the system clock, as the client's timeouts do.
 */
public record Deadline(Time time, long start, Duration limit) {
    public static final Deadline NONE = after(ChronoUnit.FOREVER.getDuration());

    public static Deadline after(Duration limit) {
        return after(limit, Time.system());
    }

    public static Deadline after(Duration limit, Time time) {
        return new Deadline(time, time.nanos(), limit);
    }

    /** Whole milliseconds, which is what the client takes; never negative. */
    public Duration timeLeft() {
        Duration left = limit.minusNanos(time.nanos() - start);
        return left.isNegative() ? Duration.ZERO : left.truncatedTo(ChronoUnit.MILLIS);
    }

    public boolean hasPassed() {
        return timeLeft().isZero();
    }

    /** The wait, or the time that is left if that is shorter. */
    public Duration cap(Duration wait) {
        Duration left = timeLeft();
        return wait.compareTo(left) < 0 ? wait : left;
    }

    /** The error of a call that the overall deadline has ended. Its cause is the mark that {@link #isExceededError} looks for. */
    TimeoutException exceededError(String what) {
        return new TimeoutException(what + " within the remaining " + limit.toMillis() + " ms.", new Exceeded());
    }

    /** Whether an error is one of {@link #exceededError}, after which neither a read nor a write can succeed. */
    static boolean isExceededError(Throwable error) {
        return error.getCause() instanceof Exceeded;
    }

    private static final class Exceeded extends Exception {
        private static final long serialVersionUID = 1L;

        Exceeded() {
            super("The overall timeout has expired.", null, false, false);
        }
    }
}
