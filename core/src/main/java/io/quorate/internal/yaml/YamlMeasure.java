// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/**
 * The first pass of {@link YamlLoader}. Checks the size and depth that a text has with its aliases expanded, without expanding them or
 * keeping a value.
 */
final class YamlMeasure {
    /** The expanded size of one value. That of a collection grows until the collection ends. */
    private static final class Size {
        long values = 1;
        long characters;
        int height;
        boolean isMapping;
    }

    /** What the next value of an open collection is. */
    private enum Next {
        LIST_ITEM,
        KEY,
        VALUE,
        VALUE_OF_MERGE_KEY
    }

    /** A list or mapping that has begun, and has not ended yet. */
    private static final class OpenCollection {
        final Size size;
        /** For the list of a merge key: the anchors in it. Merging one again adds nothing. */
        final @Nullable Set<Size> merged;

        Next next;
        boolean hasOtherThanMappings;
        boolean hasRepeats;

        OpenCollection(Size size, @Nullable Set<Size> merged) {
            this.size = size;
            this.merged = merged;
            this.next = size.isMapping ? Next.KEY : Next.LIST_ITEM;
        }

        /** If this is the list of a merge key, records the alias in it. Returns true if the list already had the alias. */
        boolean recordAliasAndCheckIfMergedTwice(Size anchored) {
            boolean isRepeat = merged != null && !merged.add(anchored);
            hasRepeats |= isRepeat;
            return isRepeat;
        }

        void add(Size child, boolean isMergeKey) {
            size.values += child.values;
            size.characters += child.characters;
            size.height = Math.max(size.height, child.height + 1);
            hasOtherThanMappings |= !child.isMapping;
            next = switch (next) {
                case LIST_ITEM -> Next.LIST_ITEM;
                case KEY -> isMergeKey ? Next.VALUE_OF_MERGE_KEY : Next.VALUE;
                case VALUE, VALUE_OF_MERGE_KEY -> Next.KEY;
            };
        }
    }

    private final YamlLimits limits;
    private final Deque<OpenCollection> open = new ArrayDeque<>();
    private final Map<String, Size> anchors = new HashMap<>();
    private long values;
    private long characters;

    YamlMeasure(YamlLimits limits) {
        this.limits = limits;
    }

    void accept(Event event, int line) {
        if (event instanceof DocumentStartEvent) {
            anchors.clear();
        } else if (event instanceof AliasEvent alias) {
            Size size = anchored(alias.getAlias().getValue(), line);
            if (open.isEmpty() || !open.element().recordAliasAndCheckIfMergedTwice(size)) {
                countAndCheckLimits(size, line);
                addToParent(size, false);
            }
        } else if (event instanceof ScalarEvent scalar) {
            Size size = begin(scalar.getAnchor(), line);
            size.characters = scalar.getValue().length();
            countAndCheckLimits(size, line);
            addToParent(size, scalar.isPlain() && scalar.getValue().equals("<<"));
        } else if (event instanceof CollectionStartEvent start) {
            Size size = begin(start.getAnchor(), line);
            size.height = 1;
            size.isMapping = start instanceof MappingStartEvent;
            boolean isMergeList = !size.isMapping
                    && start.getAnchor().isEmpty()
                    && !open.isEmpty()
                    && open.element().next == Next.VALUE_OF_MERGE_KEY;
            countAndCheckLimits(size, line);
            open.push(new OpenCollection(size, isMergeList ? new HashSet<>() : null));
        } else if (event instanceof CollectionEndEvent) {
            OpenCollection ended = open.pop();
            // A list with anything but mappings is not merged, but read as an ordinary value. Its repeated aliases
            // would then expand, although they were not counted.
            if (ended.hasRepeats && ended.hasOtherThanMappings) {
                throw new YamlException(line, "the list of a merge key (<<) may contain only mappings");
            }
            addToParent(ended.size, false);
        }
    }

    private Size begin(Optional<Anchor> anchor, int line) {
        Size size = new Size();
        anchor.ifPresent(name -> anchors.put(name.getValue(), size));
        if (anchors.size() > YamlLimits.ANCHORS) {
            throw new YamlException(line, "the document has more than " + YamlLimits.ANCHORS + " anchors");
        }
        return size;
    }

    private Size anchored(String name, int line) {
        Size size = anchors.get(name);
        if (size == null) {
            // The name is not shown, because it may be a password that begins with an asterisk.
            throw new YamlException(
                    line,
                    "invalid YAML: found an undefined alias; if the value that begins with * is meant as text, put it in quotes");
        }
        if (open.stream().anyMatch(enclosing -> enclosing.size == size)) {
            throw new YamlException(line, "alias *" + name + " refers to a value that contains it");
        }
        return size;
    }

    private void countAndCheckLimits(Size size, int line) {
        values += size.values;
        characters += size.characters;
        if (open.size() + size.height > YamlLimits.DEPTH) {
            throw new YamlException(line, "values are nested more than " + YamlLimits.DEPTH + " levels deep");
        }
        if (values > limits.nodes()) {
            throw new YamlException(
                    line, "the file has more than " + limits.nodes() + " keys and values, with aliases expanded");
        }
        if (characters > 2L * limits.characters()) {
            throw new YamlException(line, "aliases expand to more than " + 2L * limits.characters() + " characters");
        }
    }

    private void addToParent(Size size, boolean isMergeKey) {
        if (!open.isEmpty()) {
            open.element().add(size, isMergeKey);
        }
    }
}
