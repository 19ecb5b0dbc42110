// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.time.Duration;

/**
 * Where a consumer starts if its group has no committed offset, or if the committed offset is out of range. There is no good default:
 * {@code latest} skips existing records, and {@code earliest} reads everything again.
 */
public final class OffsetReset {
    private final String value;

    private OffsetReset(String value) {
        this.value = value;
    }

    /** {@return the strategy that starts at the earliest retained record} Nothing is skipped, but all records may be reprocessed. */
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
     * Starts at the offset that corresponds to the current time minus the given duration. Needs kafka-clients 4.0 or later (KIP-1106).
     *
     * @param ago how far back in time to start; must not be negative
     * @return the reset strategy
     * @throws IllegalArgumentException if the duration is negative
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
