// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.unit;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The unit prefixes of sizes in policy files and of data rates: {@code k} is 1000 bytes, {@code Ki} is 1024, and so on up to tera. */
public final class ByteUnits {
    private static final Map<String, Long> BYTES_BY_PREFIX = Map.of(
            "",
            1L,
            "k",
            1_000L,
            "m",
            1_000_000L,
            "g",
            1_000_000_000L,
            "t",
            1_000_000_000_000L,
            "ki",
            1L << 10,
            "mi",
            1L << 20,
            "gi",
            1L << 30,
            "ti",
            1L << 40);

    private ByteUnits() {}

    /** Returns the bytes in one unit, or empty for an unknown prefix. The prefix may be in any case, and excludes the final {@code B}. */
    public static Optional<Long> bytesPerUnit(String prefix) {
        return Optional.ofNullable(BYTES_BY_PREFIX.get(prefix.toLowerCase(Locale.ROOT)));
    }
}
