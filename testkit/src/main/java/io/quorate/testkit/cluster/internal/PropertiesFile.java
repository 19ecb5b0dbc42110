// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and writes properties files. What is written is ASCII, because Kafka and ZooKeeper read these files as ISO 8859-1. */
public final class PropertiesFile {
    private PropertiesFile() {}

    /** One line, without a line break, from which {@code Properties.load} reads exactly this key and value. */
    public static String entry(String key, String value) {
        return escaped(key, " :=#!") + "=" + (value.startsWith(" ") ? "\\" : "") + escaped(value, "");
    }

    /** A complete file, with the entries in the order of the map. */
    public static String text(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(entry -> entry(entry.getKey(), entry.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    public static SortedMap<String, String> read(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        }
        SortedMap<String, String> entries = new TreeMap<>();
        properties.forEach((key, value) -> entries.put(key.toString(), value.toString()));
        return entries;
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
