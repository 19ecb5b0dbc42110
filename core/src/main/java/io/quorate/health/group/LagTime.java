// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

import io.quorate.internal.text.Text;
import java.time.Duration;

/**
 * How long a group has been behind: the age of the next record that it will read. The age is estimated from the log end offsets that the
 * health monitor reads at each poll. The log is assumed to grow evenly between two polls.
 *
 * @param atLeast the estimated age, or a lower bound of it; never negative, and zero if the group has no lag
 * @param exact {@code true} if {@code atLeast} is the estimated age; {@code false} if it is only a lower bound. The value is {@code false}
 *     if the record predates the oldest poll that the monitor retains for the partition, or if any log end offset is unknown
 */
public record LagTime(Duration atLeast, boolean exact) {
    /** No lag. */
    public static final LagTime NONE = new LagTime(Duration.ZERO, true);

    /**
     * Combines two time lags by taking the larger.
     *
     * @param other the time lag of another partition
     * @return the larger lag, which is exact only if both are
     */
    public LagTime or(LagTime other) {
        Duration older = atLeast.compareTo(other.atLeast) >= 0 ? atLeast : other.atLeast;
        return new LagTime(older, exact && other.exact);
    }

    /** {@return human-readable text, for example {@code at least 45 s}} */
    public String describe() {
        return (exact ? "" : "at least ") + Text.elapsed(atLeast);
    }
}
