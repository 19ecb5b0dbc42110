// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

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

/** Turns tokens into the values of a {@link JsonTree}, within the limits that {@code docs/limits.md} states. */
final class JsonReader {
    static final int DEPTH = 100;
    static final int CHARACTERS = 20_000_000;
    static final int VALUES = 500_000;

    /** In place of a translator: the value is passed over, so it takes no memory. */
    static final Function<JsonTree, ?> SKIP = any -> any;

    private static final int SHARED_TEXTS = 16_384;

    /** A step of the paths at which values are translated while reading. */
    private static final class Step {
        final Map<String, Step> fields = new HashMap<>();

        @Nullable
        Step elements;

        @Nullable
        Function<JsonTree, ?> translator;

        Step next(String name) {
            if (!name.equals("[]")) {
                return fields.computeIfAbsent(name, any -> new Step());
            }
            elements = elements == null ? new Step() : elements;
            return elements;
        }
    }

    private final JsonParser json;
    private final Step root = new Step();
    private final Map<String, String> texts = new HashMap<>();
    private @Nullable IllegalArgumentException firstFailure;
    private int values;
    private long characters;

    JsonReader(JsonParser json, Map<String, Function<JsonTree, ?>> translators) {
        this.json = json;
        translators.forEach((path, translator) -> {
            Step step = root;
            for (String name : path.split("\\.", -1)) {
                step = step.next(name);
            }
            step.translator = translator;
        });
    }

    @Nullable
    Object document() throws IOException {
        Object document = json.nextToken() == null ? null : value(root, "", 0);
        if (json.nextToken() != null) {
            throw new IllegalArgumentException("unexpected content after the end of the document");
        }
        return document;
    }

    private @Nullable Object part(@Nullable Step step, String parent, String name, int depth) throws IOException {
        int valuesBefore = values;
        long charactersBefore = characters;
        count(1, name.length());
        if (step == null) {
            return value(null, "", depth);
        }
        if (SKIP.equals(step.translator)) {
            json.skipChildren();
            return null;
        }
        String path = parent.isEmpty() ? name : parent + "." + name;
        Object value = value(step, path, depth);
        if (step.translator == null) {
            return value;
        }
        try {
            Object translated = step.translator.apply(new JsonTree(path, value));
            // The limits are for what is held as a tree.
            values = valuesBefore;
            characters = charactersBefore;
            return translated;
        } catch (IllegalArgumentException e) {
            // Thrown when the part is asked for, so that the caller can check a version or a header first.
            firstFailure = firstFailure == null ? e : firstFailure;
            return depth == 1 ? e : firstFailure;
        }
    }

    private @Nullable Object value(@Nullable Step step, String path, int depth) throws IOException {
        if (json.currentToken().isStructStart() && depth == DEPTH) {
            throw beyondLimit("values are nested more than " + DEPTH + " levels deep");
        }
        return switch (json.currentToken()) {
            case START_OBJECT -> fields(step, path, depth + 1);
            case START_ARRAY -> elements(step == null ? null : step.elements, path, depth + 1);
            case VALUE_NUMBER_INT -> json.getLongValue();
            case VALUE_NUMBER_FLOAT -> json.getDoubleValue();
            case VALUE_STRING -> text();
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            default -> null;
        };
    }

    private Map<String, @Nullable Object> fields(@Nullable Step step, String path, int depth) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            if (fields.containsKey(name)) {
                throw new IllegalArgumentException("duplicate field " + name);
            }
            json.nextToken();
            Step next = step == null ? null : step.fields.getOrDefault(name, step.fields.get("*"));
            fields.put(name, part(next, path, name, depth));
        }
        return fields;
    }

    private List<@Nullable Object> elements(@Nullable Step each, String path, int depth) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            elements.add(part(each, path, each == null ? "" : "[" + elements.size() + "]", depth));
        }
        return elements;
    }

    /** A backup repeats a topic's name in every offset. */
    private String text() throws IOException {
        String text = json.getText();
        count(0, text.length());
        if (texts.size() == SHARED_TEXTS) {
            texts.clear();
        }
        return texts.computeIfAbsent(text, same -> same);
    }

    private void count(int moreValues, int moreCharacters) {
        values += moreValues;
        characters += moreCharacters;
        if (values > VALUES) {
            throw beyondLimit("there are more than " + VALUES + " values");
        }
        if (characters > CHARACTERS) {
            throw beyondLimit("names and strings have more than " + CHARACTERS + " characters in total");
        }
    }

    private IllegalArgumentException beyondLimit(String what) {
        if (firstFailure != null) {
            return firstFailure;
        }
        return new IllegalArgumentException(
                "line " + json.currentTokenLocation().getLineNr() + ": " + what);
    }
}
