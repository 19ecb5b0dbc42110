// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.internal.file.DataFile;
import io.quorate.internal.file.PropertiesEntryFormat;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Changes settings in the text of a properties file; comments and the order of lines stay. */
final class PropertiesLines {
    private PropertiesLines() {}

    static String apply(ConfigChange change, String text) {
        Map<String, String> missing = new TreeMap<>(change.set());
        List<String> lines = new ArrayList<>();
        for (String line : entries(text)) {
            String key = key(line);
            if (change.set().containsKey(key)) {
                missing.remove(key);
                lines.add(PropertiesEntryFormat.entry(key, change.set().getOrDefault(key, "")));
            } else if (!change.unset().contains(key)) {
                lines.add(line);
            }
        }
        missing.forEach((key, value) -> lines.add(PropertiesEntryFormat.entry(key, value)));
        return String.join("\n", lines) + "\n";
    }

    /** Gives the keys the values that they have in the saved text, and removes those that it lacks. */
    static String restore(Set<String> keys, String saved, String text) {
        Map<String, String> values = new TreeMap<>(DataFile.parse(saved));
        values.keySet().retainAll(keys);
        Set<String> removed = new TreeSet<>(keys);
        removed.removeAll(values.keySet());
        return apply(new ConfigChange(new TreeMap<>(values), new TreeSet<>(removed)), text);
    }

    /** Lines, joined where one ends with an odd number of backslashes. */
    private static List<String> entries(String text) {
        List<String> entries = new ArrayList<>();
        boolean continued = false;
        for (String line : text.lines().toList()) {
            String entry = continued ? entries.remove(entries.size() - 1) + "\n" + line : line;
            entries.add(entry);
            // An empty key means a comment or a blank line, which a backslash does not continue.
            continued = !key(entry).isEmpty() && line.replace("\\\\", "").endsWith("\\");
        }
        return entries;
    }

    private static String key(String line) {
        String text = line.strip();
        int end = 0;
        while (end < text.length() && "=: \t".indexOf(text.charAt(end)) < 0) {
            end++;
        }
        return text.startsWith("#") || text.startsWith("!") ? "" : text.substring(0, end);
    }
}
