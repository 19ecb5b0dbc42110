// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the readable value to the times in a plan's text: {@code retention.ms=604800000 (7d)}. It works on the finished text, because the
 * same phrases are also facts, terms and stored findings, which must not change. So call it only from a plan's {@code describe()}, and
 * store nothing that it returns.
 *
 * <p>A time is a number that directly follows a config key that ends in {@code .ms}, or that is compared with such a number. The text must
 * have its secrets hidden already.
 */
public final class ReadableTimes {
    /** A key, and what leads to its first value. A topic or group may have a name like a key, and a command must stay fit to be copied. */
    private static final Pattern KEY = Pattern.compile("(?<![\\w.-])(?<!-config )"
            + "(?:[\\w.-]++(?<=\\.ms)=|(?<!topic |group )[\\w.-]++(?<=\\.ms)"
            + "(?: of (?:the cluster|(?:broker|node|topic) [\\w.-]++))?(?::| =| is| to| from)? \\(?)");

    /** A value, its source such as {@code (DEFAULT)}, and what leads to the next value of the same key. */
    private static final Pattern VALUE = Pattern.compile("(-?\\d++|unset|unknown|none)(?![\\w\"'-]|[.,]\\w)"
            + "(?: \\([A-Z_]++\\))?( -> | to | or |, found | instead of |, not )?");

    /** Matches what follows a number that has a unit or a readable value already. */
    private static final Pattern EXPLAINED = Pattern.compile(" (?:\\(\\d|ms\\b|partitions\\b)");

    /** Kafka uses the largest long for "never". Times of more than a thousand years mean the same, and gain nothing from a number of days. */
    private static final Duration LONGEST_SHOWN = Duration.ofDays(365_000);

    private ReadableTimes() {}

    /** Returns the text with a readable value after each time of at least a second. Negative values are not times, and stay as they are. */
    public static String addTo(String text) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        Matcher key = KEY.matcher(text);
        Matcher value = VALUE.matcher(text).useTransparentBounds(true);
        Matcher explained = EXPLAINED.matcher(text).useTransparentBounds(true);
        for (int at = 0; key.find(at); ) {
            at = key.end();
            boolean hasNext = true;
            while (hasNext && value.region(at, text.length()).lookingAt()) {
                if (!explained.region(value.end(1), text.length()).lookingAt()) {
                    result.append(text, copied, value.end(1)).append(suffix(value));
                    copied = value.end(1);
                }
                at = value.end();
                hasNext = value.group(2) != null;
            }
        }
        return result.append(text, copied, text.length()).toString();
    }

    private static String suffix(MatchResult value) {
        String number = value.group(1);
        if (number.equals(Long.toString(Long.MAX_VALUE))) {
            return " (unlimited)";
        }
        if (!number.matches("\\d{4,18}")) {
            return "";
        }
        Duration time = Duration.ofMillis(Long.parseLong(number));
        return time.toSeconds() == 0 || time.compareTo(LONGEST_SHOWN) > 0 ? "" : " (" + inUnits(time) + ")";
    }

    /** The exact time in the units of policy files: {@code 7d}, {@code 1d 12h}, {@code 1s 500ms}. */
    private static String inUnits(Duration time) {
        List<String> parts = new ArrayList<>(List.of(
                time.toDays() + "d",
                time.toHoursPart() + "h",
                time.toMinutesPart() + "m",
                time.toSecondsPart() + "s",
                time.toMillisPart() + "ms"));
        parts.removeIf(part -> part.startsWith("0"));
        return String.join(" ", parts);
    }
}
