// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.unit;

import java.time.Duration;

/** Validates the durations that callers pass to builders and operations, such as timeouts. */
public final class Durations {
    private Durations() {}

    /**
     * Returns a duration of more than zero.
     *
     * @throws IllegalArgumentException if it is not, with the name of the setting
     */
    public static Duration requirePositive(String setting, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(setting + " must be more than zero, not " + value);
        }
        return value;
    }

    public static Duration requireNotNegative(String setting, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException(setting + " must not be negative, but is " + value);
        }
        return value;
    }
}
