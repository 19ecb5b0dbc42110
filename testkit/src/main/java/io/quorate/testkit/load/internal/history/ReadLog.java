// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Stores what a workload's group read at each offset of one partition, in offset order, whichever member read it.
 *
 * <p>When a partition moves to another member, some offsets are read twice. The same content counts as a redelivery. Different content
 * means that the log was truncated and rewritten after the first read; the newer content then replaces the older.
 *
 * <p>Needs sixteen bytes per offset. Not thread-safe; {@link PartitionHistory} guards it.
 */
public final class ReadLog {
    private long[] offsets = new long[16];
    private long[] contents = new long[16];
    private int size;
    private long redelivered;
    private long rewritten;

    /** Records a read. The content is a decoded record in the form of {@code RecordCodec.Decoded.packed()}. */
    public void add(long offset, long content) {
        if (size == 0 || offset > offsets[size - 1]) {
            insert(size, offset, content);
            return;
        }
        int index = Arrays.binarySearch(offsets, 0, size, offset);
        if (index < 0) {
            // The offset is new; binarySearch has returned -(insertion point) - 1.
            insert(-index - 1, offset, content);
        } else if (contents[index] == content) {
            redelivered++;
        } else {
            rewritten++;
            contents[index] = content;
        }
    }

    private void insert(int at, long offset, long content) {
        if (size == offsets.length) {
            offsets = Arrays.copyOf(offsets, size + (size >> 1) + 1);
            contents = Arrays.copyOf(contents, offsets.length);
        }
        System.arraycopy(offsets, at, offsets, at + 1, size - at);
        System.arraycopy(contents, at, contents, at + 1, size - at);
        offsets[at] = offset;
        contents[at] = content;
        size++;
    }

    public int size() {
        return size;
    }

    public long offset(int index) {
        return offsets[index];
    }

    public long content(int index) {
        return contents[index];
    }

    /** Returns the offset after the highest one read, or 0. */
    public long end() {
        return size == 0 ? 0 : offsets[size - 1] + 1;
    }

    public void write(DataOutput out) throws IOException {
        Wire.writeLongs(out, offsets, size);
        Wire.writeLongs(out, contents, size);
        out.writeLong(redelivered);
        out.writeLong(rewritten);
    }

    public static ReadLog read(DataInput in) throws IOException {
        ReadLog log = new ReadLog();
        log.offsets = Wire.readLongs(in);
        log.contents = Wire.readLongs(in);
        if (log.offsets.length != log.contents.length) {
            throw new IOException("%s offsets with %s contents".formatted(log.offsets.length, log.contents.length));
        }
        log.size = log.offsets.length;
        log.redelivered = in.readLong();
        log.rewritten = in.readLong();
        return log;
    }

    public long redelivered() {
        return redelivered;
    }

    public long rewritten() {
        return rewritten;
    }
}
