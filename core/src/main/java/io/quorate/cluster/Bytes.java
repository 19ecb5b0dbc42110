// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;

/** Formats byte counts as human-readable text. */
public final class Bytes {
    private Bytes() {}

    /**
     * Formats a byte count in the largest binary unit in which the value is at least 1.
     *
     * @param bytes the number of bytes, 0 or more
     * @return the formatted size, for example {@code 1.5 GiB}
     */
    public static String describe(long bytes) {
        return Text.bytes(bytes, value -> 1);
    }
}
