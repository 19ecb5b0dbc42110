// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import io.quorate.internal.yaml.YamlException;
import io.quorate.internal.yaml.YamlLimits;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.internal.yaml.YamlNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Flattens the documents that {@link YamlLoader} reads to names such as {@code a.b[0]}. */
final class YamlSettings {
    private final List<Map<String, String>> documents = new ArrayList<>();

    private final SettingsLimits limits = new SettingsLimits();

    private YamlSettings() {}

    static List<Map<String, String>> read(String text) {
        YamlSettings reader = new YamlSettings();
        try {
            for (YamlNode document : YamlLoader.load(text, YamlLimits.CONFIGURATION)) {
                reader.documents.add(new LinkedHashMap<>());
                reader.add("", document, false);
            }
        } catch (YamlException e) {
            throw new IllegalArgumentException("line " + e.line() + ": " + e.reason(), e);
        }
        return reader.documents;
    }

    private void add(String name, YamlNode node, boolean merged) {
        if (node instanceof YamlNode.Mapping mapping) {
            for (YamlNode.Entry entry : mapping.entries()) {
                add(child(name, entry.key()), entry.value(), merged || entry.merged());
            }
        } else if (node instanceof YamlNode.Sequence sequence) {
            if (sequence.items().isEmpty()) {
                put(name, "", merged);
            }
            for (int i = 0; i < sequence.items().size(); i++) {
                add(name + "[" + i + "]", sequence.items().get(i), merged);
            }
        } else if (node instanceof YamlNode.Scalar scalar && !name.isEmpty()) {
            put(name, scalar.plain() ? YamlScalar.text(scalar.text()) : scalar.text(), merged);
        }
    }

    private static String child(String name, YamlNode key) {
        if (!(key instanceof YamlNode.Scalar own)) {
            throw new IllegalArgumentException("a key under '" + name + "' is not a string");
        }
        return SettingsLimits.requireNameWithinLimit(
                name + (name.isEmpty() || own.text().startsWith("[") ? "" : ".") + own.text());
    }

    /**
     * Adds a value to the current document. A value from a YAML merge key never replaces another, even if one name is written as
     * {@code a.b} and the other is nested.
     */
    private void put(String name, String value, boolean merged) {
        limits.count(name);
        documents.get(documents.size() - 1).merge(name, value, (first, second) -> merged ? first : second);
    }
}
