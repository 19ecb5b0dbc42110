// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.yaml.YamlException;
import io.quorate.internal.yaml.YamlLimits;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.internal.yaml.YamlNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
            return convert(file, documents);
        } catch (YamlException e) {
            if (e.isSyntaxError()) {
                Templates.refuse(text);
                throw new UnreadableFile(e.line(), "it is " + e.reason());
            }
            throw new UnreadableFile(e.line(), e.reason());
        }
    }

    private static List<Yaml> convert(String file, List<YamlNode> nodes) {
        return nodes.stream().map(node -> convert(file, node)).toList();
    }

    private static Yaml convert(String file, YamlNode node) {
        Place place = new Place(file, node.line());
        if (node instanceof YamlNode.Scalar scalar) {
            return Yaml.scalar(place, scalar.text());
        }
        if (node instanceof YamlNode.Sequence sequence) {
            return Yaml.sequence(place, convert(file, sequence.items()));
        }
        Map<String, Yaml> entries = new LinkedHashMap<>();
        for (YamlNode.Entry entry : ((YamlNode.Mapping) node).entries()) {
            if (entry.key() instanceof YamlNode.Scalar key) {
                entries.put(key.text(), convert(file, entry.value()));
            }
        }
        return Yaml.mapping(place, entries);
    }
}
