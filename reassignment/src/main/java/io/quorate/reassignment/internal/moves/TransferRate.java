// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import java.time.Duration;
import java.util.OptionalDouble;

/**
 * An exponentially weighted average of bytes per second, with a half-life of at least 20 s. The first reading weighs no more than any
 * other. {@code Lag}, {@code ProgressMeter} and {@code LogDirMeter} use it. Not thread-safe.
 */
final class TransferRate {
    private static final double HALF_LIFE_SECONDS = 20;
    /** Fewer readings give no estimate, because a copy that has just begun has not reached its speed. */
    private static final int FEWEST_READINGS = 3;

    private final double maxHalfLifeSeconds;
    private double measuredSeconds;
    private long lastBytes;
    private long lastNanos;
    private boolean begun;
    private int readings;
    /** The weighted sum of the rates. It is divided by {@link #weights}, so that the time before the first reading does not count as 0. */
    private double weighted;

    private double weights;

    TransferRate() {
        this(Duration.ZERO);
    }

    /** The half-life grows to a tenth of the measured time, up to {@code maxHalfLife}. */
    TransferRate(Duration maxHalfLife) {
        this.maxHalfLifeSeconds = (double) maxHalfLife.toSeconds();
    }

    void record(long bytes, long nanos) {
        double seconds = begun ? (nanos - lastNanos) / 1e9 : 0;
        if (begun && seconds <= 0) {
            return;
        }
        // The measurement starts with the first bytes that arrive.
        if (begun && (readings > 0 || bytes > lastBytes)) {
            measuredSeconds += seconds;
            double halfLife = Math.max(HALF_LIFE_SECONDS, Math.min(maxHalfLifeSeconds, measuredSeconds / 10));
            double kept = Math.pow(0.5, seconds / halfLife);
            weighted = weighted * kept + (bytes - lastBytes) / seconds * (1 - kept);
            weights = weights * kept + (1 - kept);
            readings++;
            // A net rate is negative during a write peak, which says nothing about the time after it.
            if (weighted < 0 && halfLife > HALF_LIFE_SECONDS) {
                weighted = 0;
                weights = 0;
                readings = 0;
            }
        }
        skip(bytes, nanos);
    }

    /** Starts the next interval without measuring this one, as when there was nothing to copy. */
    void skip(long bytes, long nanos) {
        begun = true;
        lastBytes = bytes;
        lastNanos = nanos;
    }

    boolean differsFrom(long bytes) {
        return bytes != lastBytes;
    }

    double bytesPerSecond() {
        return weights > 0 ? weighted / weights : 0;
    }

    /** Returns how long these bytes take; empty while the rate is unknown, or below one byte per second. */
    OptionalDouble seconds(long bytes) {
        return readings < FEWEST_READINGS || bytesPerSecond() < 1
                ? OptionalDouble.empty()
                : OptionalDouble.of(bytes / bytesPerSecond());
    }
}
