// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** A value of a YAML document. An alias is the same object as its anchor; no value contains itself. Tags are ignored. */
public sealed interface YamlNode {
    /** {@return the line on which the value begins, from 1} */
    int line();

    /**
     * A single value, as text.
     *
     * @param plain whether it was written without quotes and not as a block
     */
    record Scalar(int line, String text, boolean plain) implements YamlNode {}

    /** A list. */
    record Sequence(int line, List<YamlNode> items) implements YamlNode {}

    /**
     * A key and its value.
     *
     * @param merged whether a merge key brought it in
     */
    record Entry(YamlNode key, YamlNode value, boolean merged) {}

    /**
     * A mapping.
     *
     * @param written keys and values in turn, as they stand in the text
     */
    record Mapping(int line, List<YamlNode> written) implements YamlNode {
        /**
         * Returns the mapping's own entries, including repeated keys, and then those that {@code <<: *anchor} adds. A key
         * that is already there wins. A {@code <<} whose value is not a mapping or a list of mappings is an ordinary entry.
         */
        public List<Entry> entries() {
            List<Entry> entries = new ArrayList<>();
            collect(entries, new HashSet<>(), false);
            return entries;
        }

        private void collect(List<Entry> entries, Set<String> keys, boolean merged) {
            List<YamlNode> sources = new ArrayList<>();
            for (int i = 0; i < written.size(); i += 2) {
                YamlNode key = written.get(i);
                YamlNode value = written.get(i + 1);
                List<YamlNode> values = value instanceof Sequence several ? several.items() : List.of(value);
                if (isMergeKey(key) && values.stream().allMatch(Mapping.class::isInstance)) {
                    sources.addAll(values);
                } else if (!(key instanceof Scalar name) || keys.add(name.text()) || !merged) {
                    // The only entries left out are merged ones whose scalar key is already there.
                    entries.add(new Entry(key, value, merged));
                }
            }
            if (!sources.isEmpty()) {
                Set<YamlNode> done = Collections.newSetFromMap(new IdentityHashMap<>());
                sources.stream().filter(done::add).forEach(source -> ((Mapping) source).collect(entries, keys, true));
            }
        }

        private static boolean isMergeKey(YamlNode key) {
            return key instanceof Scalar scalar
                    && scalar.plain()
                    && scalar.text().equals("<<");
        }
    }
}
