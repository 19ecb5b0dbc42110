// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the durations of policy files, such as {@code 7d}, {@code 7 days}, {@code 200ms} or {@code PT36H}. */
final class DurationText {
    private static final Pattern SHORT =
            Pattern.compile("(\\d{1,15})\\s*(ms|s|m|h|d|(?:millisecond|second|minute|hour|day)s?)");
    private static final Pattern MONTHS = Pattern.compile("[Pp]?(\\d{1,15})\\s*M");
    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private DurationText() {}

    /**
     * Parses a duration. Throws {@link ArithmeticException} if it does not fit Kafka's 64 bits of milliseconds, or is negative other than
     * -1 ms.
     */
    static Duration parse(String text) {
        Duration time = parseUnbounded(text);
        if (time.compareTo(LONGEST) > 0) {
            throw new ArithmeticException(text + " is too long");
        }
        // Kafka would take a negative retention for an unlimited one. -1 ms is its own way to say so.
        if (time.isNegative() && !time.equals(Duration.ofMillis(-1))) {
            throw new ArithmeticException(text + " is negative");
        }
        return time;
    }

    /** What to write in place of a time whose unit is a capital M, which people use for months. */
    static Optional<String> ambiguity(String text) {
        Matcher matcher = MONTHS.matcher(text.strip());
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long count = Long.parseLong(matcher.group(1));
        return Optional.of("'" + text + "' could be months or minutes; write " + count * 30 + "d or " + count + "m");
    }

    /** Writes what {@link #parse} reads: in days or hours if the duration is a whole number of them, otherwise in milliseconds. */
    static String format(long millis) {
        Duration time = Duration.ofMillis(millis);
        if (time.equals(Duration.ofDays(time.toDays()))) {
            return time.toDays() + "d";
        }
        return time.equals(Duration.ofHours(time.toHours())) ? time.toHours() + "h" : millis + "ms";
    }

    private static Duration parseUnbounded(String text) {
        Matcher matcher = SHORT.matcher(text.trim().toLowerCase(Locale.ROOT));
        if (matcher.matches()) {
            Duration unit = switch (matcher.group(2)) {
                case "ms", "millisecond", "milliseconds" -> Duration.ofMillis(1);
                case "s", "second", "seconds" -> Duration.ofSeconds(1);
                case "m", "minute", "minutes" -> Duration.ofMinutes(1);
                case "h", "hour", "hours" -> Duration.ofHours(1);
                default -> Duration.ofDays(1);
            };
            return unit.multipliedBy(Long.parseLong(matcher.group(1)));
        }
        return Duration.parse(text.trim());
    }
}
