// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.ByteUnits;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Bytes per second. A megabyte has 1,000,000 of them, a mebibyte 1,048,576.
 *
 * @param bytesPerSecond at least 1
 */
public record DataRate(long bytesPerSecond) implements Comparable<DataRate> {
    private static final Pattern TEXT =
            Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?i?)(b(?:its?)?(?:/s|ps)?)", Pattern.CASE_INSENSITIVE);

    /**
     * Checks the rate.
     *
     * @param bytesPerSecond at least 1
     * @throws IllegalArgumentException if it is less
     */
    public DataRate {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("A rate is at least 1 byte per second, not " + bytesPerSecond
                    + ". To copy nothing, pause the run.");
        }
    }

    /**
     * Returns a rate.
     *
     * @param bytesPerSecond at least 1
     * @return the rate
     */
    public static DataRate ofBytesPerSecond(long bytesPerSecond) {
        return new DataRate(bytesPerSecond);
    }

    /**
     * Returns a rate.
     *
     * @param megabytesPerSecond millions of bytes per second, at least 1
     * @return the rate
     */
    public static DataRate ofMegabytesPerSecond(long megabytesPerSecond) {
        return new DataRate(Math.multiplyExact(megabytesPerSecond, 1_000_000L));
    }

    /**
     * Reads a rate as people write it: {@code 50MB/s}, {@code 1.5 GB/s}, {@code 64 MiB/s}, {@code 800000 B/s}. A unit is
     * needed. Units of bits ({@code Mb/s}, {@code Mbit/s}, {@code Mbps}, {@code mbps}) are refused; {@code mb/s} in lower case is bytes.
     *
     * @param text the text
     * @return the rate
     * @throws IllegalArgumentException if it is none
     */
    public static DataRate parse(String text) {
        Matcher matcher = TEXT.matcher(text.strip());
        Optional<Long> unit = matcher.matches() ? ByteUnits.bytes(matcher.group(2)) : Optional.empty();
        if (unit.isEmpty()) {
            throw new IllegalArgumentException("Not a rate: \"" + text
                    + "\". Write a number and a unit of B/s, kB/s, MB/s, GB/s, KiB/s, MiB/s or GiB/s, like 50MB/s.");
        }
        refuseBits(text, new BigDecimal(matcher.group(1)), matcher.group(2), matcher.group(3));
        try {
            BigDecimal bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.get()));
            return new DataRate(bytes.stripTrailingZeros().longValueExact());
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "Not a rate: \"" + text + "\" is not a whole number of bytes per second, or too many.", e);
        }
    }

    private static void refuseBits(String text, BigDecimal number, String prefix, String unit) {
        boolean mixedCase = unit.startsWith("b") && !prefix.equals(prefix.toLowerCase(Locale.ROOT));
        if (mixedCase || unit.equals("bps") || unit.toLowerCase(Locale.ROOT).startsWith("bit")) {
            String bytes = prefix.toUpperCase(Locale.ROOT).replace('I', 'i') + "B/s";
            throw new IllegalArgumentException("Not a rate in bytes: \"" + text + "\" is in bits. Write "
                    + number.divide(BigDecimal.valueOf(8)).toPlainString() + bytes + " for the same rate, or "
                    + number.toPlainString() + bytes + " if you mean bytes.");
        }
    }

    /**
     * Returns the rate for people, such as {@code 50 MB/s}.
     *
     * @return the rate in the largest decimal unit of which it has at least one, with up to two digits behind the point
     */
    public String describe() {
        String[] names = {"B/s", "kB/s", "MB/s", "GB/s", "TB/s"};
        double value = bytesPerSecond;
        int name = 0;
        while (value >= 1_000 && name < names.length - 1) {
            value /= 1_000;
            name++;
        }
        String number = String.format(Locale.ROOT, "%.2f", value);
        return number.replaceAll("\\.?0+$", "") + " " + names[name];
    }

    @Override
    public int compareTo(DataRate other) {
        return Long.compare(bytesPerSecond, other.bytesPerSecond);
    }

    @Override
    public String toString() {
        return describe();
    }
}
