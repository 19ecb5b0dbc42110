// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.quorate.internal.jar.RequiredJar;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value of a JSON document together with its path, so that an error can say where a wrong value is. The readers of backups, stored plans,
 * journals, claims and users' files parse a document into it, and then ask for each field with the type that they expect. An accessor
 * throws an {@code IllegalArgumentException} if the value is missing or has another type. Fields that nobody asks for are ignored.
 *
 * @param path for example {@code topics.content.orders}; empty for the whole document
 * @param value a map, list, string, long, double or boolean; {@code null} if the value is missing or null. At a path with a translator,
 *     it is the translator's result or a deferred failure
 */
public record JsonTree(String path, @Nullable Object value) {
    /**
     * Reads a document of any size, by replacing each value that has a translator with the translator's result as soon as the value has
     * been read. {@link #valueAs} returns such a result. If a translator throws an {@code IllegalArgumentException}, reading goes on,
     * and asking for that value throws the exception or, below the top level, the first one of the document.
     *
     * @param translators by path, such as {@code topics.content.*} for each field or {@code acls.content.[]} for each element
     * @throws IllegalArgumentException if the document has a field twice, has more after its end, or is too large or too deep
     * @throws IOException if it is not JSON, or cannot be read
     */
    public static JsonTree parse(JsonParser json, Map<String, Function<JsonTree, ?>> translators) throws IOException {
        return new JsonTree("", new JsonReader(json, translators).readDocument());
    }

    /** Returns a builder for a parser factory whose limits depend neither on the version of Jackson nor on an application's defaults. */
    public static JsonFactoryBuilder parserFactoryBuilder() {
        return RequiredJar.JACKSON.call(() -> new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .streamReadConstraints(limits()));
    }

    private static StreamReadConstraints limits() {
        StreamReadConstraints.Builder limits = StreamReadConstraints.builder()
                .maxNestingDepth(JsonReader.MAX_DEPTH + 1)
                .maxStringLength(JsonReader.MAX_CHARACTERS);
        try {
            return limits.maxNameLength(1 << 20).build();
        } catch (NoSuchMethodError _) {
            // Jackson 2.15 has no limit on names that would have to be raised.
            return limits.build();
        }
    }

    /** Returns the value as this type: the result of a translator of {@link #parse(JsonParser, Map)}, or a plain value such as a boolean. */
    public <T> T valueAs(Class<T> type) {
        return requireType(type, "a " + type.getSimpleName());
    }

    /** Returns a field of this object. For a missing field, the result has a path but no value. */
    public JsonTree get(String field) {
        return child(field, requireType(Map.class, "an object").get(field));
    }

    /** Converts a field of this object; empty if the field is missing or null. */
    public <T> Optional<T> optional(String field, Function<JsonTree, T> convert) {
        return get(field).mapIfPresent(convert);
    }

    /** Converts this value; empty if it is missing or null. */
    public <T> Optional<T> mapIfPresent(Function<JsonTree, T> convert) {
        return isPresent() ? Optional.of(convert.apply(this)) : Optional.empty();
    }

    /** Returns whether the value is neither missing nor null. */
    public boolean isPresent() {
        return value != null;
    }

    public boolean isObject() {
        return value instanceof Map;
    }

    public String text() {
        return requireType(String.class, "a string");
    }

    /** Returns the value, which must be a whole number. */
    public long number() {
        return requireType(Long.class, "an integer");
    }

    /** Returns the value, which must be a whole number that fits in 32 bits. */
    public int integer() {
        long number = number();
        return convertOrThrow(() -> Math.toIntExact(number), "a 32-bit integer");
    }

    /** Returns the value, which must be a number, with or without decimals. */
    public double decimal() {
        return value instanceof Long whole ? whole.doubleValue() : requireType(Double.class, "a number");
    }

    /** Parses this string. {@code expected} completes the error "PATH is not ...", as in "a topic id". */
    public <T> T parse(Function<String, T> parser, String expected) {
        String text = text();
        return convertOrThrow(() -> parser.apply(text), expected);
    }

    /** Returns the enum constant that this string names. */
    public <E extends Enum<E>> E enumConstant(Class<E> type) {
        return parse(text -> Enum.valueOf(type, text), "one of " + Arrays.toString(type.getEnumConstants()));
    }

    /**
     * Converts this value with a function that may refuse it, such as a constructor that validates its arguments. Adds this path and what
     * was expected to such an error, unless the error already names the path of a value.
     */
    public <T> T translate(String expected, Function<JsonTree, T> translator) {
        try {
            return translator.apply(this);
        } catch (Wrong e) {
            throw e;
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new Wrong(describePath() + " is not " + expected + ": " + e.getMessage(), e);
        }
    }

    /** Converts each element of this array. */
    public <T> List<T> list(Function<JsonTree, T> convert) {
        List<T> elements = new ArrayList<>();
        for (Object element : requireType(List.class, "a list")) {
            elements.add(convert.apply(child("[" + elements.size() + "]", element)));
        }
        return elements;
    }

    /** Converts each field of this object, and returns the results by field name. */
    public <T> Map<String, T> fields(Function<JsonTree, T> convert) {
        return fields(name -> name, "a name", convert);
    }

    /** Converts each field of this object, and parses its name into a key. {@code expected} describes a valid name, for the error. */
    public <K, T> Map<K, T> fields(Function<String, K> parseKey, String expected, Function<JsonTree, T> convert) {
        Map<K, T> fields = new LinkedHashMap<>();
        Map<?, ?> raw = requireType(Map.class, "an object");
        raw.forEach((name, content) -> {
            JsonTree field = child(String.valueOf(name), content);
            fields.put(
                    new JsonTree(field.path(), String.valueOf(name)).parse(parseKey, expected), convert.apply(field));
        });
        return fields;
    }

    /** Returns the exception "PATH is not EXPECTED but VALUE", for the caller to throw. */
    public IllegalArgumentException unexpectedValue(String expected) {
        return unexpectedValue(expected, null);
    }

    private <T> T convertOrThrow(Supplier<T> parser, String expected) {
        try {
            return parser.get();
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw unexpectedValue(expected, e);
        }
    }

    private JsonTree child(String name, @Nullable Object child) {
        return new JsonTree(path.isEmpty() ? name : path + "." + name, child);
    }

    private <T> T requireType(Class<T> type, String expected) {
        // JsonReader has stored the failure of a translator in place of the value.
        if (value instanceof IllegalArgumentException failure) {
            throw failure;
        }
        if (!type.isInstance(value)) {
            throw unexpectedValue(expected, null);
        }
        return type.cast(value);
    }

    private Wrong unexpectedValue(String expected, @Nullable Exception cause) {
        String found = String.valueOf(value);
        return new Wrong(
                describePath() + " is not " + expected + " but "
                        + (found.length() > 200 ? found.substring(0, 200) + "..." : found),
                cause);
    }

    private String describePath() {
        return path.isEmpty() ? "the document" : path;
    }

    /** An error whose message already names a path, so {@link JsonTree#translate} does not add another. */
    private static final class Wrong extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Wrong(String problem, @Nullable Exception cause) {
            super(problem, cause);
        }
    }
}
