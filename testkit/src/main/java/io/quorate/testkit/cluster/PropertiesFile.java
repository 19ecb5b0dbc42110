// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import java.util.Locale;

/** Writes entries of properties files. The result is ASCII, because Kafka and ZooKeeper read these files as ISO 8859-1. */
final class PropertiesFile {
    private PropertiesFile() {}

    /** One line, without a line break, from which {@code Properties.load} reads exactly this key and value. */
    static String entry(String key, String value) {
        return escaped(key, " :=#!") + "=" + (value.startsWith(" ") ? "\\" : "") + escaped(value, "");
    }

    private static String escaped(String text, String special) {
        StringBuilder result = new StringBuilder();
        text.chars().forEach(c -> {
            if (c < ' ' || c > '~') {
                result.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                result.append(c == '\\' || special.indexOf(c) >= 0 ? "\\" : "").append((char) c);
            }
        });
        return result.toString();
    }
}
