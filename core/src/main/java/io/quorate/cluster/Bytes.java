// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;

/** Formats byte counts as human-readable text. */
public final class Bytes {
    private Bytes() {}

    /**
     * Returns an amount in its largest useful unit.
     *
     * @param bytes 0 or more
     * @return for example {@code 1.5 GiB}
     */
    public static String describe(long bytes) {
        return Text.bytes(bytes, value -> 1);
    }
}
