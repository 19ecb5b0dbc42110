// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.Locale;

/**
 * The result of a {@link ThroughputProbe} measurement.
 *
 * @param records how many records were acknowledged
 * @param bytes the total size of their values
 * @param duration the time from the first send to the last acknowledgement
 * @param latency the per-record latency from send to acknowledgement
 */
public record Throughput(long records, long bytes, Duration duration, LatencyPercentiles latency) {
    /** {@return the throughput in records per second} */
    public double recordsPerSecond() {
        return duration.isZero() ? 0 : records / (duration.toNanos() / 1e9);
    }

    /** {@return the throughput in MiB per second} */
    public double mebibytesPerSecond() {
        return duration.isZero() ? 0 : bytes / (double) (1 << 20) / (duration.toNanos() / 1e9);
    }

    /** {@return the figures in one line} */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%d records, %.0f records/s, %.2f MiB/s, %s",
                records,
                recordsPerSecond(),
                mebibytesPerSecond(),
                latency.describe());
    }

    /**
     * Returns a one-line comparison with an earlier measurement.
     *
     * @param before the earlier measurement
     * @return the record rate and the 99th percentile latency of both measurements, and the changes in percent
     */
    public String comparedWith(Throughput before) {
        return String.format(
                Locale.ROOT,
                "records/s %.0f -> %.0f (%s), p99 %s -> %s (%s)",
                before.recordsPerSecond(),
                recordsPerSecond(),
                change(before.recordsPerSecond(), recordsPerSecond()),
                Texts.millis(before.latency.p99()),
                Texts.millis(latency.p99()),
                change(before.latency.p99().toNanos() / 1e6, latency.p99().toNanos() / 1e6));
    }

    private static String change(double before, double after) {
        return before == 0 ? "no baseline" : String.format(Locale.ROOT, "%+.0f %%", 100 * (after / before - 1));
    }
}
