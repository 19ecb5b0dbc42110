// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.Map;
import java.util.TreeMap;

/** Reads the sections of a flat map, in which a prefix of the key names the section. */
public final class PrefixedKeys {
    private PrefixedKeys() {}

    /** Returns a new map of the entries whose keys start with the prefix, with that prefix removed, sorted by key. */
    public static Map<String, String> below(String prefix, Map<String, String> entries) {
        Map<String, String> found = new TreeMap<>();
        entries.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }
}
