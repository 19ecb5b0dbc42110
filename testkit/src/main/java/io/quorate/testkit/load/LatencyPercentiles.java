// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A distribution of record latencies, accurate to three significant digits.
 *
 * @param count how many records were measured
 * @param p50 the median
 * @param p99 the 99th percentile
 * @param p999 the 99.9th percentile
 * @param max the maximum
 */
public record LatencyPercentiles(long count, Duration p50, Duration p99, Duration p999, Duration max) {
    void write(DataOutput out) throws IOException {
        out.writeLong(count);
        for (Duration one : List.of(p50, p99, p999, max)) {
            out.writeLong(one.toNanos());
        }
    }

    static LatencyPercentiles read(DataInput in) throws IOException {
        return new LatencyPercentiles(
                in.readLong(),
                Duration.ofNanos(in.readLong()),
                Duration.ofNanos(in.readLong()),
                Duration.ofNanos(in.readLong()),
                Duration.ofNanos(in.readLong()));
    }

    /** {@return one line of text with the percentiles and the maximum, in milliseconds} */
    public String describe() {
        return "p50 %s, p99 %s, p99.9 %s, max %s"
                .formatted(Texts.millis(p50), Texts.millis(p99), Texts.millis(p999), Texts.millis(max));
    }
}
