// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/** Builds the documents from events that {@link YamlMeasure} has accepted. The parser's own tree would keep the text around each value. */
final class YamlTree {
    private static final int SHARED_TEXTS = 4_096;

    private final List<YamlNode> documents = new ArrayList<>();
    private final Deque<List<YamlNode>> open = new ArrayDeque<>(List.of(documents));
    private final Map<String, YamlNode> anchors = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();

    List<YamlNode> documents() {
        return List.copyOf(documents);
    }

    void accept(Event event, int line) {
        if (event instanceof AliasEvent alias) {
            open.element()
                    .add(Objects.requireNonNull(anchors.get(alias.getAlias().getValue())));
        } else if (event instanceof ScalarEvent scalar) {
            add(scalar, new YamlNode.Scalar(line, shared(scalar.getValue()), scalar.isPlain()));
        } else if (event instanceof CollectionStartEvent start) {
            List<YamlNode> parts = new ArrayList<>();
            List<YamlNode> view = Collections.unmodifiableList(parts);
            add(
                    start,
                    start instanceof MappingStartEvent
                            ? new YamlNode.Mapping(line, view)
                            : new YamlNode.Sequence(line, view));
            open.push(parts);
        } else if (event instanceof CollectionEndEvent) {
            open.pop();
        }
    }

    private void add(NodeEvent event, YamlNode node) {
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
        open.element().add(node);
    }

    /** Returns a shared instance of the text to save memory, because large files repeat a few keys and values. */
    private String shared(String text) {
        if (texts.size() == SHARED_TEXTS) {
            texts.clear();
        }
        return texts.computeIfAbsent(text, same -> same);
    }
}
