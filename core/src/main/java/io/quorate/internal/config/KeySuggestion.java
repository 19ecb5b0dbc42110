// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.internal.text.NearestName;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Formats the config key in a "did you mean" message, with a reminder to convert the value if the unit may differ. Checks of broker, topic
 * and client configs call it for the key that they suggest.
 *
 * <p>People correct a key and keep its value, so without the reminder {@code retention.days=30} would become 30 milliseconds.
 */
public final class KeySuggestion {
    private static final Set<String> KAFKA_UNITS = Set.of("ms", "seconds", "minutes", "hours", "bytes");
    private static final Pattern ANY_UNIT =
            Pattern.compile("[num]?s|[mhdkg]|(sec|second|min|minute|hr|hour|day|week)s?|[kmgt]i?b(ytes?)?|pct|percent");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[._-]|(?<=[a-z])(?=[A-Z])");

    private KeySuggestion() {}

    /** Returns the suggested key, followed by a reminder if the value may need converting. The last word of a key is taken as its unit. */
    public static String withUnitReminder(String writtenKey, String suggestedKey) {
        String writtenUnit = lastWord(writtenKey);
        String suggestedUnit = lastWord(suggestedKey);
        // One edit that keeps the first letter is a misspelling, such as "hour" for "hours". In contrast, "kbytes" is
        // another unit than "bytes". "ms" is too short for this rule, because "mb" is one edit away too.
        boolean isUnitMisspelt = suggestedUnit.length() > 2
                && writtenUnit.startsWith(suggestedUnit.substring(0, 1))
                && NearestName.editDistance(writtenUnit, suggestedUnit) == 1;
        // No reminder if the unit is the same or only misspelt, or if the keys differ only in case and separators.
        if (writtenUnit.equals(suggestedUnit)
                || (suggestedUnit.equals("ms") && writtenUnit.matches("sm|mss"))
                || isUnitMisspelt
                || NearestName.normalize(writtenKey).equals(NearestName.normalize(suggestedKey))) {
            return suggestedKey;
        }
        if (KAFKA_UNITS.contains(suggestedUnit)) {
            return suggestedKey + " (with the value converted to "
                    + (suggestedUnit.equals("ms") ? "milliseconds" : suggestedUnit) + ")";
        }
        // The suggested key ends with none of Kafka's units, so remind only if the written key named a unit.
        return ANY_UNIT.matcher(writtenUnit).matches()
                ? suggestedKey + " (with the value converted to that key's unit)"
                : suggestedKey;
    }

    private static String lastWord(String key) {
        String[] words = BETWEEN_WORDS.split(key, -1);
        return words[words.length - 1].toLowerCase(Locale.ROOT);
    }
}
