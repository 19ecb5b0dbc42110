// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.unit.ByteUnits;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes as people write them: {@code 1 GB} is a billion bytes, {@code 1 GiB} is 1024 times 1024 times 1024. */
final class Sizes {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?)\\s*([kmgt]i?)?b");

    private Sizes() {}

    /** Returns the number of bytes; empty if the text is not a size with a unit, or not a whole number of bytes that fits in a long. */
    static Optional<String> bytes(String text) {
        Matcher matcher = TEXT.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long unit = Optional.ofNullable(matcher.group(2))
                .flatMap(ByteUnits::bytesPerUnit)
                .orElse(1L);
        try {
            BigDecimal bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit));
            return Optional.of(String.valueOf(bytes.longValueExact()));
        } catch (ArithmeticException _) {
            return Optional.empty();
        }
    }
}
