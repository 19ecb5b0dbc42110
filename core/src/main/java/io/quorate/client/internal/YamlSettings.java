// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.yaml.YamlException;
import io.quorate.internal.yaml.YamlLimits;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.internal.yaml.YamlNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Flattens the documents that {@link YamlLoader} reads to names such as {@code a.b[0]}. */
final class YamlSettings {
    private final Map<String, String> entries = new LinkedHashMap<>();
    private final Set<String> floats = new HashSet<>();
    private final SettingsLimits limits;
    private @Nullable String repeatedKey;

    private YamlSettings(SettingsLimits limits) {
        this.limits = limits;
    }

    static List<Document> read(String text) {
        SettingsLimits limits = new SettingsLimits();
        List<Document> documents = new ArrayList<>();
        try {
            List<YamlNode> roots = loadAllowingBuildTokens(text);
            SettingsLimits.requireDocumentsWithinLimit(roots.size());
            for (YamlNode root : roots) {
                YamlSettings reader = new YamlSettings(limits);
                reader.add("", root, false);
                documents.add(new Document(reader.entries, reader.floats, reader.repeatedKey, SavedProperties.NONE));
            }
        } catch (YamlException e) {
            throw new IllegalArgumentException("line " + e.line() + ": " + e.reason(), e);
        }
        return documents;
    }

    /** Valid YAML is never rewritten, because what looks like a token may be part of a block of text there. */
    private static List<YamlNode> loadAllowingBuildTokens(String text) {
        try {
            return YamlLoader.load(text, YamlLimits.CONFIGURATION);
        } catch (YamlException e) {
            String quoted = BuildTokens.quoteInYaml(text);
            if (quoted.equals(text)) {
                throw e;
            }
            return YamlLoader.load(quoted, YamlLimits.CONFIGURATION);
        }
    }

    private void add(String name, YamlNode node, boolean merged) {
        switch (node) {
            case YamlNode.Mapping mapping -> {
                Set<String> children = new HashSet<>();
                for (YamlNode.Entry entry : mapping.entries()) {
                    String child = child(name, entry.key());
                    if (!children.add(child) && repeatedKey == null) {
                        repeatedKey = child;
                    }
                    add(child, entry.value(), merged || entry.merged());
                }
            }
            case YamlNode.Sequence sequence -> {
                if (sequence.items().isEmpty()) {
                    put(name, "", false, merged);
                }
                for (int i = 0; i < sequence.items().size(); i++) {
                    add(name + "[" + i + "]", sequence.items().get(i), merged);
                }
            }
            case YamlNode.Scalar scalar -> {
                if (!name.isEmpty()) {
                    put(
                            name,
                            scalar.plain() ? YamlScalar.text(scalar.text()) : scalar.text(),
                            scalar.plain() && YamlScalar.isFloat(scalar.text()),
                            merged);
                }
            }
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
     * Adds a value to the document. A value from a YAML merge key never replaces another, even if one name is written as
     * {@code a.b} and the other is nested.
     */
    private void put(String name, String value, boolean isFloat, boolean merged) {
        limits.count(name);
        if (merged && entries.containsKey(name)) {
            return;
        }
        entries.put(name, value);
        if (isFloat) {
            floats.add(name);
        } else {
            floats.remove(name);
        }
    }
}
