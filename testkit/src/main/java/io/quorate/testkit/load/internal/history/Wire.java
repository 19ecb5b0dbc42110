// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes and reads the strings and {@code long} arrays of a saved workload history. Each array element is written as a varint of its
 * difference from the previous element, which is short because offsets and sequence numbers mostly grow by one.
 */
public final class Wire {
    private static final int STEP = 1 << 16;

    private Wire() {}

    public static void writeText(DataOutput out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static String readText(DataInput in) throws IOException {
        int length = readCount(in);
        if (length > STEP * 16) {
            throw new IOException("invalid string length %s".formatted(length));
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new String(bytes, UTF_8);
    }

    public static void writeLongs(DataOutput out, long[] values, int count) throws IOException {
        out.writeInt(count);
        long before = 0;
        for (int index = 0; index < count; index++) {
            writeVariable(out, values[index] - before);
            before = values[index];
        }
    }

    public static long[] readLongs(DataInput in) throws IOException {
        int count = readCount(in);
        // Allow at most half of the heap: the array is copied as it grows, and most arrays come in pairs.
        if (count > Runtime.getRuntime().maxMemory() / (2 * Long.BYTES)) {
            throw new IOException("an array of %s numbers needs a larger heap".formatted(count));
        }
        // A damaged count must not take all memory: the array grows with what is really there.
        long[] values = new long[Math.min(count, STEP)];
        long before = 0;
        for (int index = 0; index < count; index++) {
            if (index == values.length) {
                values = Arrays.copyOf(values, (int) Math.min(count, values.length * 2L));
            }
            before += readVariable(in);
            values[index] = before;
        }
        return values;
    }

    public static int readCount(DataInput in) throws IOException {
        int count = in.readInt();
        if (count < 0) {
            throw new IOException("invalid count %s".formatted(count));
        }
        return count;
    }

    /** Seven bits in a byte, the lowest first; zigzag, so that small negative numbers are short too. */
    private static void writeVariable(DataOutput out, long value) throws IOException {
        long rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7fL) != 0) {
            out.writeByte((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }

    private static long readVariable(DataInput in) throws IOException {
        long rest = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.readByte();
            rest |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (rest >>> 1) ^ -(rest & 1);
            }
        }
        throw new IOException("a varint is longer than ten bytes");
    }
}
