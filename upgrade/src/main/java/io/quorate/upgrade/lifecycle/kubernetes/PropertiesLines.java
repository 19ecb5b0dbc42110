// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.internal.file.DataFile;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.PropertiesEntryFormat;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads and changes the settings of a properties file in a ConfigMap; comments and the order of lines stay. */
final class PropertiesLines {
    private PropertiesLines() {}

    /** The settings that Kafka gets. Written again, they give Kafka the same values, also if they have characters outside ASCII. */
    static Map<String, String> settings(String text) {
        return DataFile.parse(PropertiesEntry.asMounted(text));
    }

    static String apply(ConfigChange change, String text) {
        Map<String, String> missing = new TreeMap<>(change.set());
        List<String> lines = new ArrayList<>();
        for (PropertiesEntry entry : PropertiesEntry.split(text)) {
            String key = settings(entry.text()).keySet().stream().findFirst().orElse("");
            if (change.set().containsKey(key)) {
                missing.remove(key);
                lines.add(PropertiesEntryFormat.entry(key, change.set().getOrDefault(key, "")));
            } else if (!change.unset().contains(key)) {
                lines.add(entry.text());
            }
        }
        missing.forEach((key, value) -> lines.add(PropertiesEntryFormat.entry(key, value)));
        return String.join("\n", lines) + "\n";
    }

    /** Gives the keys the values that they have in the saved text, and removes those that it lacks. */
    static String restore(Set<String> keys, String saved, String text) {
        Map<String, String> values = new TreeMap<>(settings(saved));
        values.keySet().retainAll(keys);
        Set<String> removed = new TreeSet<>(keys);
        removed.removeAll(values.keySet());
        return apply(Changes.unchecked(values, removed), text);
    }
}
