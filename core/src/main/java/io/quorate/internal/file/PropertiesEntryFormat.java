// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.util.Locale;

/**
 * Formats the entries of the properties files that Quorate renders or edits, such as {@code server.properties}. The result is ASCII,
 * because Kafka reads these files as ISO 8859-1.
 */
public final class PropertiesEntryFormat {
    private PropertiesEntryFormat() {}

    /** One line, without a line break, from which {@code Properties.load} reads exactly this key and value. */
    public static String entry(String key, String value) {
        return escaped(key, " :=#!") + "=" + (value.startsWith(" ") ? "\\" : "") + escaped(value, "");
    }

    private static String escaped(String text, String alsoEscaped) {
        StringBuilder result = new StringBuilder();
        text.chars().forEach(c -> {
            if (c < ' ' || c > '~') {
                result.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                result.append(c == '\\' || alsoEscaped.indexOf(c) >= 0 ? "\\" : "")
                        .append((char) c);
            }
        });
        return result.toString();
    }
}
