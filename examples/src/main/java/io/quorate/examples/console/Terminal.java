// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.console;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the names and times that the commands print themselves. The texts of the library are printable already. */
public final class Terminal {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202A-\\u202E\\u2066-\\u2069]");

    private Terminal() {}

    /**
     * {@return the text with its control characters escaped} Any client can choose the name of a group, which must not add a line or control
     * the terminal.
     *
     * @param text one line
     */
    public static String printable(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    /** A duration in its largest useful unit: {@code 250 ms}, {@code 1.5 s}, {@code 90 s}, {@code 5 min}, {@code 13 h 33 min}. */
    static String duration(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds >= 120) {
            return seconds < 7200 ? duration.toMinutes() + " min" : elapsed(duration);
        }
        if (seconds == 0) {
            return duration.toMillis() + " ms";
        }
        return seconds >= 10 || duration.toMillisPart() == 0
                ? seconds + " s"
                : String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }

    /** A time, to the second below an hour: {@code 45 s}, {@code 2 min 59 s}, {@code 13 h 33 min}. */
    static String elapsed(Duration time) {
        if (time.toHours() > 0) {
            return time.toHours() + " h" + (time.toMinutesPart() == 0 ? "" : " " + time.toMinutesPart() + " min");
        }
        return time.toMinutes() == 0
                ? time.toSeconds() + " s"
                : time.toMinutes() + " min" + (time.toSecondsPart() == 0 ? "" : " " + time.toSecondsPart() + " s");
    }
}
