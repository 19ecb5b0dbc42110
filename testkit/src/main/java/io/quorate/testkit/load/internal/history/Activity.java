// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Counts the acknowledged and delivered records of each partition per slice of time, for the timeline of a workload. A delivery check uses
 * it with keys in place of partitions. There are at most {@link #MAX_SLICES} slices: when a run outlasts them, neighboring slices are
 * merged in pairs, which doubles their length.
 *
 * <p>Thread-safe.
 */
public final class Activity {
    private static final int KINDS = Kind.values().length;
    public static final int MAX_SLICES = 480;
    private static final Duration FIRST_LENGTH = Duration.ofMillis(50);

    private final long[][] counts;
    private long sliceNanos = FIRST_LENGTH.toNanos();

    public Activity(int partitions) {
        this(new long[partitions * KINDS][16]);
    }

    private Activity(long[][] counts) {
        this.counts = counts;
    }

    public synchronized void countRecord(Kind kind, int partition, long sinceStart) {
        while (sinceStart / sliceNanos >= MAX_SLICES) {
            sliceNanos *= 2;
            Arrays.setAll(counts, row -> mergedInPairs(counts[row]));
        }
        int row = row(kind, partition);
        int slice = (int) (Math.max(0, sinceStart) / sliceNanos);
        if (slice >= counts[row].length) {
            counts[row] = Arrays.copyOf(counts[row], Math.max(slice + 1, counts[row].length * 2));
        }
        counts[row][slice]++;
    }

    private static long[] mergedInPairs(long[] slices) {
        long[] half = new long[(slices.length + 1) / 2];
        for (int slice = 0; slice < slices.length; slice++) {
            half[slice / 2] += slices[slice];
        }
        return half;
    }

    public synchronized Duration sliceLength() {
        return Duration.ofNanos(sliceNanos);
    }

    /** Returns a partition's counts in the first {@code count} slices, padded with zeros. */
    public synchronized List<Long> slices(Kind kind, int partition, int count) {
        return Arrays.stream(Arrays.copyOf(counts[row(kind, partition)], count))
                .boxed()
                .toList();
    }

    private static int row(Kind kind, int partition) {
        return partition * KINDS + kind.row;
    }

    public synchronized void write(DataOutput out) throws IOException {
        out.writeLong(sliceNanos);
        out.writeInt(counts.length / KINDS);
        for (long[] row : counts) {
            Wire.writeLongs(out, row, row.length);
        }
    }

    public static Activity read(DataInput in) throws IOException {
        long length = in.readLong();
        int partitions = Wire.readCount(in);
        if (length <= 0 || partitions > 1 << 20) {
            throw new IOException("slices of %s ns of %s partitions".formatted(length, partitions));
        }
        // Allocate each row only when it is read, because the number of partitions in the file may be damaged.
        Activity activity = new Activity(new long[partitions * KINDS][]);
        activity.sliceNanos = length;
        for (int row = 0; row < activity.counts.length; row++) {
            activity.counts[row] = Wire.readLongs(in);
        }
        return activity;
    }

    /** What is counted. */
    public enum Kind {
        ACKNOWLEDGED(0),
        DELIVERED(1);

        private final int row;

        Kind(int row) {
            this.row = row;
        }
    }
}
