// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.unit.ByteUnits;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A rate in bytes per second. A megabyte is 1,000,000 bytes, and a mebibyte is 1,048,576 bytes.
 *
 * @param bytesPerSecond the number of bytes per second; must be at least 1
 */
public record DataRate(long bytesPerSecond) implements Comparable<DataRate> {
    private static final Pattern TEXT =
            Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?i?)(b)(/s|ps)?", Pattern.CASE_INSENSITIVE);

    /**
     * Checks the rate.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public DataRate {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("A rate must be at least 1 byte per second, not " + bytesPerSecond
                    + ". To copy nothing, pause the run.");
        }
    }

    /**
     * Returns a rate with the given value.
     *
     * @param bytesPerSecond the number of bytes per second; must be at least 1
     * @return the rate
     */
    public static DataRate ofBytesPerSecond(long bytesPerSecond) {
        return new DataRate(bytesPerSecond);
    }

    /**
     * Returns a rate with the given value.
     *
     * @param megabytesPerSecond the rate in millions of bytes per second; must be at least 1
     * @return the rate
     */
    public static DataRate ofMegabytesPerSecond(long megabytesPerSecond) {
        return new DataRate(Math.multiplyExact(megabytesPerSecond, 1_000_000L));
    }

    /**
     * Parses a rate such as {@code 50MB/s}, {@code 1.5 GB/s}, {@code 64 MiB/s} or {@code 800000 B/s}. The unit is required.
     *
     * <p>Units that usually mean bits are refused: those that end in {@code bps}, such as {@code Mbps}, and those with a small {@code b}
     * after a capital prefix, such as {@code Mb/s}. Otherwise, case is ignored, so {@code MBps} and {@code mb/s} mean megabytes per second.
     *
     * @param text the text
     * @return the rate
     * @throws IllegalArgumentException if the text is not a valid rate, or its unit may mean bits
     */
    public static DataRate parse(String text) {
        Matcher matcher = TEXT.matcher(text.strip());
        Optional<Long> unit = matcher.matches() ? ByteUnits.bytesPerUnit(matcher.group(2)) : Optional.empty();
        if (unit.isEmpty()) {
            throw new IllegalArgumentException(
                    "Invalid rate: \"" + text
                            + "\". Expected a number and one of the units B/s, kB/s, MB/s, GB/s, KiB/s, MiB/s or GiB/s, for example 50MB/s.");
        }
        if (mayMeanBits(matcher.group(2), matcher.group(3), matcher.group(4))) {
            throw new IllegalArgumentException(describeBothReadings(text, matcher.group(1), matcher.group(2)));
        }
        try {
            BigDecimal bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.get()));
            return new DataRate(bytes.stripTrailingZeros().longValueExact());
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "Invalid rate: \"" + text + "\" is not an integer number of bytes per second, or is too large.", e);
        }
    }

    private static boolean mayMeanBits(String prefix, String letter, @Nullable String perSecond) {
        return letter.equals("b")
                && ("ps".equalsIgnoreCase(perSecond) || prefix.chars().anyMatch(Character::isUpperCase));
    }

    private static String describeBothReadings(String text, String number, String prefix) {
        String capitals = prefix.toUpperCase(Locale.ROOT);
        String unit = " " + (capitals.equals("K") ? "k" : capitals.replace('I', 'i')) + "B/s";
        BigDecimal eighth = new BigDecimal(number).multiply(new BigDecimal("0.125"));
        return "Ambiguous rate: \"" + text + "\". If you mean bits, write "
                + eighth.stripTrailingZeros().toPlainString() + unit + ". If you mean bytes, write " + number + unit
                + ".";
    }

    /**
     * {@return the rate as text, such as {@code 50 MB/s}} The text uses the largest decimal unit that gives a value of at least 1, and has
     * up to two decimal places.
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
