// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.health.group.LagTime;
import java.time.Duration;
import java.util.Arrays;

/**
 * A few points (log end offset, time) of one partition, from which {@link PartitionWindow} interpolates the age of a record. When the
 * history is full, it drops the point that is best predicted by its neighbours, relative to the point's age. A steadily growing log is thus
 * covered for hours, and an idle log takes only two points.
 */
final class EndHistory {
    static final int POINTS = 20;

    /** When a point is chosen for removal, the weight of the time between its neighbours, relative to the interpolation error. */
    private static final double SPAN_WEIGHT = 1.0 / 16;

    private long[] offsets = new long[4];
    private long[] times = new long[4];
    private int size;

    /**
     * Adds a point. Drops the points beyond {@code end}, because the log was truncated, and all points if the clock did not advance. While
     * the log is idle, only the first and the last point with its end offset are kept.
     */
    void add(long end, long millis) {
        if (size > 0 && millis <= times[size - 1]) {
            size = 0;
        }
        while (size > 0 && offsets[size - 1] > end) {
            size--;
        }
        if (size >= 2 && offsets[size - 1] == end && offsets[size - 2] == end) {
            times[size - 1] = millis;
            return;
        }
        if (size == POINTS) {
            removeLeastInformativePoint(millis);
        } else if (size == offsets.length) {
            int length = Math.min(POINTS, size * 2);
            offsets = Arrays.copyOf(offsets, length);
            times = Arrays.copyOf(times, length);
        }
        offsets[size] = end;
        times[size] = millis;
        size++;
    }

    /**
     * How long ago the record with this offset was written. The flag is false if that is only a lower bound, because the history does not
     * reach back to the offset.
     */
    LagTime age(long offset, long nowMillis) {
        if (size == 0) {
            return new LagTime(Duration.ZERO, false);
        }
        if (offset >= offsets[size - 1]) {
            return LagTime.NONE;
        }
        if (offset < offsets[0]) {
            return new LagTime(Duration.ofMillis(Math.max(0, nowMillis - times[0])), false);
        }
        int before = size - 2;
        while (offsets[before] > offset) {
            before--;
        }
        double written = interpolateTime(before, before + 1, offset);
        return new LagTime(Duration.ofMillis(Math.max(0, nowMillis - Math.round(written))), true);
    }

    int points() {
        return size;
    }

    private void removeLeastInformativePoint(long now) {
        int least = 1;
        double leastLoss = Double.MAX_VALUE;
        for (int i = 1; i < size - 1; i++) {
            double error = Math.abs(times[i] - interpolateTime(i - 1, i + 1, offsets[i]));
            double span = times[i + 1] - times[i - 1];
            double loss = (error + span * SPAN_WEIGHT) / (now - times[i]);
            if (loss < leastLoss) {
                leastLoss = loss;
                least = i;
            }
        }
        int after = size - least - 1;
        System.arraycopy(offsets, least + 1, offsets, least, after);
        System.arraycopy(times, least + 1, times, least, after);
        size--;
    }

    /** Interpolates when an offset was written. The two points differ in offset, because no three points have the same one. */
    private double interpolateTime(int from, int to, long offset) {
        double share = (double) (offset - offsets[from]) / (offsets[to] - offsets[from]);
        return times[from] + share * (times[to] - times[from]);
    }
}
