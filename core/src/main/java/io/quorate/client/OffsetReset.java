// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.time.Duration;

/**
 * Where a consumer starts if its group has no committed offset, or if the committed offset is out of range. There is no good default:
 * {@code latest} skips existing records, {@code earliest} reads everything again.
 */
public final class OffsetReset {
    private final String value;

    private OffsetReset(String value) {
        this.value = value;
    }

    /**
     * Starts at the earliest retained record: nothing is skipped, but all records may be reprocessed.
     *
     * @return the reset strategy
     */
    public static OffsetReset earliest() {
        return new OffsetReset("earliest");
    }

    /** {@return the strategy that starts at the end of the log, so that existing records are skipped} */
    public static OffsetReset latest() {
        return new OffsetReset("latest");
    }

    /** {@return the strategy that makes the consumer throw an exception instead of resetting its position} */
    public static OffsetReset none() {
        return new OffsetReset("none");
    }

    /**
     * Starts at the given duration before the current time. Needs kafka-clients 4.0 (KIP-1106).
     *
     * @param ago how long ago; not negative
     * @return the reset strategy
     * @throws IllegalArgumentException if it is negative
     */
    public static OffsetReset byDuration(Duration ago) {
        if (ago.isNegative()) {
            throw new IllegalArgumentException("The offset reset duration must not be negative, found " + ago);
        }
        return new OffsetReset("by_duration:" + ago);
    }

    /** {@return the value of {@code auto.offset.reset}} */
    @Override
    public String toString() {
        return value;
    }
}
