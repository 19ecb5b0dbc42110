// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Words the suggestion of a config key. People rename a key and keep its value, which would turn 30 days into 30 ms. */
public final class KeySuggestion {
    private static final Set<String> KAFKA_UNITS = Set.of("ms", "seconds", "minutes", "hours", "bytes");
    private static final Pattern ANY_UNIT =
            Pattern.compile("[num]?s|[mhdkg]|(sec|second|min|minute|hr|hour|day|week)s?|[kmgt]i?b(ytes?)?|pct|percent");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[._-]|(?<=[a-z])(?=[A-Z])");

    private KeySuggestion() {}

    /** The key that was meant, followed by its unit unless the written key has the same one. */
    public static String of(String written, String meant) {
        String from = lastWord(written);
        String to = lastWord(meant);
        // "hour" is a misspelling, but "mb" and "kbytes" are other units.
        boolean misspelt =
                to.length() > 2 && from.startsWith(to.substring(0, 1)) && NearestName.distance(from, to) == 1;
        if (from.equals(to)
                || (to.equals("ms") && from.matches("sm|mss"))
                || misspelt
                || NearestName.uniform(written).equals(NearestName.uniform(meant))) {
            return meant;
        }
        if (KAFKA_UNITS.contains(to)) {
            return meant + " (with the value converted to " + (to.equals("ms") ? "milliseconds" : to) + ")";
        }
        return ANY_UNIT.matcher(from).matches() ? meant + " (with the value converted to that key's unit)" : meant;
    }

    private static String lastWord(String key) {
        String[] words = BETWEEN_WORDS.split(key, -1);
        return words[words.length - 1].toLowerCase(Locale.ROOT);
    }
}
