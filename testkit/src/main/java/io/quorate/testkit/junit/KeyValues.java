// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the {@code key=value} strings of annotations. */
final class KeyValues {
    private KeyValues() {}

    /** Parses the pairs, keeping their order. Reports all malformed pairs and repeated keys in one exception. */
    static Map<String, String> parse(String where, String... pairs) {
        Map<String, String> values = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            String key = equals < 0 ? "" : pair.substring(0, equals).strip();
            String value = pair.substring(equals + 1).strip();
            if (key.isEmpty()) {
                problems.add("\"%s\" is not key=value".formatted(pair));
            } else if (values.containsKey(key)) {
                problems.add("%s is set to both \"%s\" and \"%s\"".formatted(key, values.get(key), value));
            } else {
                values.put(key, value);
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    "Invalid properties in %s: %s. Write each property once, as \"key=value\"."
                            .formatted(where, String.join("; ", problems)));
        }
        return values;
    }
}
