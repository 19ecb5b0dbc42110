// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.document;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the maps, lists and scalars of a {@link JsonTree} from a parser's tokens, for {@link JsonTree#parse(JsonParser, Map)}. It refuses
 * a document beyond the limits of {@code docs/input-limits.md}, which could otherwise exhaust the heap or the stack. An instance reads one
 * document.
 *
 * <p>A <em>translator</em> is a function that is registered for a path. As soon as a value at that path has been read, the translator's
 * result replaces it in the tree, and the value no longer counts against the limits. So a backup may have any number of topics, while the
 * limits hold for each one.
 */
public final class JsonReader {
    static final int MAX_DEPTH = 100;
    static final int MAX_CHARACTERS = 20_000_000;
    public static final int MAX_VALUES = 500_000;

    /** A marker to register in place of a translator: the value is skipped without taking memory, and reads as null. */
    public static final Function<JsonTree, ?> SKIP = any -> any;

    /** The size at which the cache of strings is emptied. */
    private static final int MAX_CACHED_STRINGS = 16_384;

    /**
     * A node in the tree of the paths that have translators. Its children are fields by name, with {@code *} for every field that has no
     * node of its own, and {@code []} for the elements of an array. The read methods get a null node where no such path continues.
     */
    private static final class PathNode {
        final Map<String, PathNode> fields = new HashMap<>();

        @Nullable
        PathNode elements;

        @Nullable
        Function<JsonTree, ?> translator;

        PathNode getOrAddChild(String name) {
            if (!name.equals("[]")) {
                return fields.computeIfAbsent(name, _ -> new PathNode());
            }
            elements = elements == null ? new PathNode() : elements;
            return elements;
        }
    }

    private final JsonParser parser;
    private final PathNode root = new PathNode();
    private final Map<String, String> stringCache = new HashMap<>();
    /** The first exception with which a translator has refused a value of this document. */
    private @Nullable IllegalArgumentException firstFailure;

    private int valueCount;
    private long characterCount;

    JsonReader(JsonParser parser, Map<String, Function<JsonTree, ?>> translators) {
        this.parser = parser;
        translators.forEach((path, translator) -> {
            PathNode node = root;
            for (String name : path.split("\\.", -1)) {
                node = node.getOrAddChild(name);
            }
            node.translator = translator;
        });
    }

    @Nullable
    Object readDocument() throws IOException {
        Object document = parser.nextToken() == null ? null : readValue(root, "", 0);
        if (parser.nextToken() != null) {
            throw new IllegalArgumentException("unexpected content after the end of the document");
        }
        return document;
    }

    /**
     * Reads one field of an object or one element of an array, and returns what the tree holds for it: the plain value, null if it is
     * skipped, the result of its translator, or an exception if the translator has refused it.
     *
     * @param depth 1 for a member of the document's root
     */
    private @Nullable Object readMember(@Nullable PathNode node, String parentPath, String name, int depth)
            throws IOException {
        int valuesBefore = valueCount;
        long charactersBefore = characterCount;
        countAgainstLimits(1, name.length());
        if (node == null) {
            // No translator applies here or below, so the path is not needed.
            return readValue(null, "", depth);
        }
        if (SKIP.equals(node.translator)) {
            parser.skipChildren();
            return null;
        }
        String path = parentPath.isEmpty() ? name : parentPath + "." + name;
        Object value = readValue(node, path, depth);
        if (node.translator == null) {
            return value;
        }
        try {
            Object translated = node.translator.apply(new JsonTree(path, value));
            // The limits apply to what is held as a tree, and the translation has replaced this subtree.
            valueCount = valuesBefore;
            characterCount = charactersBefore;
            return translated;
        } catch (IllegalArgumentException e) {
            // Store the failure in place of the value. JsonTree throws it when the value is asked for, so that the
            // caller can check a version or a header first. A member of the root keeps its own failure; all deeper
            // values share the document's first one.
            firstFailure = firstFailure == null ? e : firstFailure;
            return depth == 1 ? e : firstFailure;
        }
    }

    /** Reads the value at the parser's current token. {@code depth} is the number of objects and arrays around that value. */
    private @Nullable Object readValue(@Nullable PathNode node, String path, int depth) throws IOException {
        if (parser.currentToken().isStructStart() && depth == MAX_DEPTH) {
            throw limitExceeded("values are nested more than " + MAX_DEPTH + " levels deep");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(node, path, depth + 1);
            case START_ARRAY -> readArray(node == null ? null : node.elements, path, depth + 1);
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_STRING -> readString();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> null;
        };
    }

    private Map<String, @Nullable Object> readObject(@Nullable PathNode node, String path, int depth)
            throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (fields.containsKey(name)) {
                throw new IllegalArgumentException("duplicate field " + name);
            }
            parser.nextToken();
            PathNode fieldNode = node == null ? null : node.fields.getOrDefault(name, node.fields.get("*"));
            fields.put(name, readMember(fieldNode, path, name, depth));
        }
        return fields;
    }

    private List<@Nullable Object> readArray(@Nullable PathNode elementNode, String path, int depth)
            throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(readMember(elementNode, path, elementNode == null ? "" : "[" + elements.size() + "]", depth));
        }
        return elements;
    }

    /** Reads a string, and reuses an equal one that was read recently. That saves memory: a backup repeats a topic's name in every offset. */
    private String readString() throws IOException {
        String text = parser.getText();
        countAgainstLimits(0, text.length());
        if (stringCache.size() == MAX_CACHED_STRINGS) {
            stringCache.clear();
        }
        return stringCache.computeIfAbsent(text, same -> same);
    }

    private void countAgainstLimits(int moreValues, int moreCharacters) {
        valueCount += moreValues;
        characterCount += moreCharacters;
        if (valueCount > MAX_VALUES) {
            throw limitExceeded("there are more than " + MAX_VALUES + " values");
        }
        if (characterCount > MAX_CHARACTERS) {
            throw limitExceeded("names and strings have more than " + MAX_CHARACTERS + " characters in total");
        }
    }

    /**
     * Returns the exception for an exceeded limit. A translator's earlier failure takes precedence: values that could not be translated
     * keep counting against the limits, so that failure may be the real cause.
     */
    private IllegalArgumentException limitExceeded(String problem) {
        if (firstFailure != null) {
            return firstFailure;
        }
        return new IllegalArgumentException(
                "line " + parser.currentTokenLocation().getLineNr() + ": " + problem);
    }
}
