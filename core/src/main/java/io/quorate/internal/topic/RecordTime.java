// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;

/**
 * Converts a user's time to a timestamp that is safe to compare with records, or to send in a search for an offset. Reads and deletions of
 * records, offset resets and backups use it.
 *
 * <p>Kafka's protocol has no times before 1970: the timestamps -1 to -6 ask other questions, such as "where does the log end?". Without
 * this class, a time that a user means to be very early could be answered with the newest record.
 */
public final class RecordTime {
    private RecordTime() {}

    /**
     * Returns the milliseconds since 1970. An earlier time gives 0, and a time too late for a {@code long} gives {@code Long.MAX_VALUE}.
     */
    public static long clampedMillis(Instant time) {
        if (time.isBefore(Instant.EPOCH)) {
            return 0;
        }
        try {
            return time.toEpochMilli();
        } catch (ArithmeticException _) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns {@code now} minus {@code ago}, or the earliest or latest {@code Instant} if the result is out of range. */
    public static Instant clampedMinus(Instant now, Duration ago) {
        try {
            return now.minus(ago);
        } catch (DateTimeException | ArithmeticException _) {
            return ago.isNegative() ? Instant.MAX : Instant.MIN;
        }
    }
}
