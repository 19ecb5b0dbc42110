// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.yaml.YamlException;
import io.quorate.internal.yaml.YamlLimits;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.internal.yaml.YamlNode;
import java.util.List;
import java.util.Optional;

/** A node of a YAML file. */
record YamlValue(String file, YamlNode node) implements Declared {
    /** Parses a policy file into its documents. Throws if the text is too large, is not valid YAML or has no document. */
    static List<YamlValue> parse(String text, String name, int largest) {
        if (text.length() > largest) {
            throw new TopicPolicyFileException(
                    name, List.of(name + ":1: the file has more than " + largest + " characters"), null);
        }
        List<YamlValue> documents = documents(text, name);
        if (documents.isEmpty()) {
            throw new TopicPolicyFileException(
                    name, List.of(name + ":1: the file is empty; it needs 'topics' or 'rules'"), null);
        }
        return documents;
    }

    /** Each document that has something in it; there may be none. */
    static List<YamlValue> documents(String text, String name) {
        try {
            return YamlLoader.load(text, YamlLimits.POLICY).stream()
                    .map(root -> new YamlValue(name, root))
                    .filter(root -> root.text().filter(String::isBlank).isEmpty())
                    .toList();
        } catch (YamlException e) {
            throw new TopicPolicyFileException(name, List.of(name + ":" + e.line() + ": " + e.reason()), e);
        }
    }

    @Override
    public Optional<String> text() {
        return node instanceof YamlNode.Scalar scalar ? Optional.of(scalar.text()) : Optional.empty();
    }

    @Override
    public Optional<List<Member>> members() {
        return node instanceof YamlNode.Mapping mapping
                ? Optional.of(mapping.entries().stream()
                        .map(entry -> new Member(of(entry.key()), of(entry.value())))
                        .toList())
                : Optional.empty();
    }

    @Override
    public Optional<List<Declared>> items() {
        return node instanceof YamlNode.Sequence sequence
                ? Optional.of(sequence.items().stream().map(this::of).toList())
                : Optional.empty();
    }

    @Override
    public boolean isBlank() {
        return node instanceof YamlNode.Scalar scalar
                && scalar.plain()
                && scalar.text().isEmpty();
    }

    @Override
    public String place() {
        return file + ":" + node.line();
    }

    private Declared of(YamlNode part) {
        return new YamlValue(file, part);
    }
}
