// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats plurals, lists, sizes and durations for messages. The output does not depend on the locale. */
public final class Text {
    private static final int SHOWN = 5;
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202A-\\u202E\\u2066-\\u2069]");

    private Text() {}

    /** A name or a line, with Unicode escapes for what would break the line, reorder it or control a terminal. {@link Lines} joins lines. */
    public static String printable(String name) {
        return CONTROL.matcher(name)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    /** A text without its final period, if it has one. */
    public static String withoutPeriod(String text) {
        return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    }

    /** A number with a regular noun: {@code 1 replica}, {@code 2 replicas}. */
    public static String count(long count, String singular) {
        return count(count, singular, singular + "s");
    }

    /** A number with the form that fits it: {@code 1 policy}, {@code 2 partitions are}. */
    public static String count(long count, String singular, String plural) {
        return count + " " + plural(count, singular, plural);
    }

    /** The form that fits a number, without the number. */
    public static String plural(long count, String singular, String plural) {
        return count == 1 ? singular : plural;
    }

    /** A regular noun and what it names: {@code broker 1}, {@code brokers 1, 2 and 3}. */
    public static String named(String singular, Collection<?> names) {
        return names.isEmpty()
                ? "no " + singular + "s"
                : plural(names.size(), singular, singular + "s") + " "
                        + (names.size() > SHOWN ? list(names) : and(names));
    }

    /** All elements: {@code a, b and c}. */
    public static String and(Collection<?> all) {
        List<String> words = all.stream().map(String::valueOf).toList();
        int last = words.size() - 1;
        return last < 1
                ? String.join("", words)
                : String.join(", ", words.subList(0, last)) + " and " + words.get(last);
    }

    /** The first five elements, and the number of the others. */
    public static String list(Collection<?> all) {
        return list(all, SHOWN);
    }

    /** The first elements, and the number of the others: {@code a, b and 7 more}. */
    public static String list(Collection<?> all, int shown) {
        return first(all, shown, ", ") + more(all.size() - shown, " ");
    }

    /** Like {@link #list(Collection, int)}, for elements that contain commas: {@code a; b; and 7 more}. */
    public static String clauses(Collection<?> all, int shown) {
        return first(all, shown, "; ") + more(all.size() - shown, "; ");
    }

    /** A line for each of the first elements, and one with the number of the others. Each line starts with the prefix. */
    public static List<String> lines(Collection<?> all, int shown, String prefix) {
        List<String> lines = new ArrayList<>();
        all.stream().limit(shown).forEach(one -> lines.add(prefix + one));
        if (all.size() > shown) {
            lines.add(more(all.size() - shown, prefix));
        }
        return List.copyOf(lines);
    }

    /** The end of a shortened list, after the separator: {@code and 7 more}. Empty if nothing was omitted. */
    public static String more(long omitted, String separator) {
        return omitted > 0 ? separator + "and " + omitted + " more" : "";
    }

    private static String first(Collection<?> all, int shown, String separator) {
        return all.stream().limit(shown).map(String::valueOf).collect(Collectors.joining(separator));
    }

    /** A size in binary units, with three significant digits: {@code 512 B}, {@code 1.50 GiB}. */
    public static String bytes(long bytes) {
        return bytes(bytes, value -> value < 10 ? 2 : value < 100 ? 1 : 0);
    }

    /** A size in binary units: {@code 512 B}, {@code 1.5 GiB}. */
    public static String bytesWithOneDecimal(long bytes) {
        return bytes(bytes, _ -> 1);
    }

    /** A size in binary units. {@code decimals} gets its absolute value in the chosen unit. */
    public static String bytes(long bytes, DoubleToIntFunction decimals) {
        double value = bytes;
        int unit = 0;
        while (Math.abs(value) >= 1024) {
            value /= 1024;
            unit++;
        }
        if (unit == 0) {
            return bytes + " B";
        }
        return BigDecimal.valueOf(value).setScale(decimals.applyAsInt(Math.abs(value)), RoundingMode.HALF_UP) + " "
                + UNITS.get(unit);
    }

    /** A duration in its largest useful unit: {@code 250 ms}, {@code 1.5 s}, {@code 90 s}, {@code 5 min}, {@code 13 h 33 min}. */
    public static String duration(Duration duration) {
        long seconds = duration.abs().toSeconds();
        if (seconds >= 120) {
            return seconds < 7200 ? duration.toMinutes() + " min" : elapsed(duration);
        }
        if (seconds == 0) {
            return duration.toMillis() + " ms";
        }
        return seconds >= 10 || duration.toMillis() % 1000 == 0
                ? duration.toSeconds() + " s"
                : String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }

    /** A measured or estimated time, to the second below an hour: {@code 0 s}, {@code 45 s}, {@code 2 min 59 s}, {@code 13 h 33 min}. */
    public static String elapsed(Duration time) {
        Duration length = time.abs();
        if (length.toHours() > 0) {
            return time.toHours() + " h" + (length.toMinutesPart() == 0 ? "" : " " + length.toMinutesPart() + " min");
        }
        return length.toMinutes() == 0
                ? time.toSeconds() + " s"
                : time.toMinutes() + " min" + (length.toSecondsPart() == 0 ? "" : " " + length.toSecondsPart() + " s");
    }

    /** Like {@link #elapsed}, with tenths of a second below a minute: {@code 12.5 s}. */
    public static String elapsedTenths(Duration time) {
        return time.toMinutes() == 0 ? Math.round(time.toMillis() / 100.0) / 10.0 + " s" : elapsed(time);
    }
}
