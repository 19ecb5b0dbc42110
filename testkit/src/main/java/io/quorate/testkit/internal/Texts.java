// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats durations, plurals and lists for the testkit's messages. */
public final class Texts {
    private Texts() {}

    public static String millis(Duration duration) {
        return String.format(Locale.ROOT, "%.1f ms", duration.toNanos() / 1e6);
    }

    public static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1e3).replace(".0 ", " ");
    }

    /** A number with a regular noun: {@code 1 item}, {@code 2 items}. */
    public static String count(long count, String singular) {
        return count + " " + singular + (count == 1 ? "" : "s");
    }

    /** The first five elements, and the number of the others. */
    public static String list(Collection<?> all) {
        String first = all.stream().limit(5).map(String::valueOf).collect(Collectors.joining(", "));
        return all.size() > 5 ? first + " and " + (all.size() - 5) + " more" : first;
    }
}
