// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.yaml.Kubectl;
import io.quorate.internal.yaml.YamlException;
import io.quorate.internal.yaml.YamlLimits;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.internal.yaml.YamlNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Gives the rules the documents that {@link YamlLoader} reads, unless the file is a template. */
final class YamlReader {
    private static final int MOST_DOCUMENTS = 10_000;

    private YamlReader() {}

    static List<Yaml> read(String file, String text) {
        Templates.refuseCharts(text);
        try {
            List<YamlNode> documents = YamlLoader.load(text, YamlLimits.CONFIGURATION);
            if (documents.size() > MOST_DOCUMENTS) {
                throw new UnreadableFile(1, "it has more than " + MOST_DOCUMENTS + " documents");
            }
            return convert(file, documents, YamlNode.Scalar::text);
        } catch (YamlException e) {
            if (e.isSyntaxError()) {
                Templates.refuseAnyTemplate(text);
                throw new UnreadableFile(e.line(), "it is " + e.reason());
            }
            throw new UnreadableFile(e.line(), e.reason());
        }
    }

    private static List<Yaml> convert(String file, List<YamlNode> nodes, Function<YamlNode.Scalar, String> text) {
        return nodes.stream().map(node -> convert(file, node, text)).toList();
    }

    private static Yaml convert(String file, YamlNode node, Function<YamlNode.Scalar, String> text) {
        Place place = new Place(file, node.line());
        return switch (node) {
            case YamlNode.Scalar scalar -> Yaml.scalar(place, text.apply(scalar));
            case YamlNode.Sequence sequence -> Yaml.sequence(place, convert(file, sequence.items(), text));
            case YamlNode.Mapping mapping -> Yaml.mapping(place, convertEntries(file, mapping.entries(), text));
        };
    }

    private static Map<String, Yaml> convertEntries(
            String file, List<YamlNode.Entry> written, Function<YamlNode.Scalar, String> text) {
        Map<String, Yaml> entries = new LinkedHashMap<>();
        // Strimzi gets its spec as kubectl converts it, which reads an unquoted 010 as 8 and yes as true.
        boolean isOfStrimzi = written.stream()
                .anyMatch(entry -> entry.value() instanceof YamlNode.Scalar api
                        && api.text().startsWith(StrimziReader.API));
        for (YamlNode.Entry entry : written) {
            if (entry.key() instanceof YamlNode.Scalar key) {
                entries.put(
                        key.text(),
                        convert(file, entry.value(), isOfStrimzi && key.text().equals("spec") ? Kubectl::sent : text));
            }
        }
        return entries;
    }
}
