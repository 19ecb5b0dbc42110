// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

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
 * A value in a document and where it stands there, so that a wrong one can be named. Fields that nobody asks for do no harm.
 *
 * @param path for example {@code topics.content.orders}; empty for the whole document
 * @param value a map, a list, a text, a long, a double or a truth value; {@code null} if there is none
 */
public record JsonTree(String path, @Nullable Object value) {
    /**
     * Reads the whole document.
     *
     * @throws IllegalArgumentException if it has a field twice, has more after its end, or is too large or too deep
     * @throws IOException if it is not JSON, or cannot be read
     */
    public static JsonTree parse(JsonParser json) throws IOException {
        return parse(json, Map.of());
    }

    /**
     * Reads a document of any size, by translating its parts as soon as they end. {@link #translated} returns the results, or
     * throws what the first translator that failed has thrown.
     *
     * @param translators by path, such as {@code topics.content.*} for each field or {@code acls.content.[]} for each element
     */
    public static JsonTree parse(JsonParser json, Map<String, Function<JsonTree, ?>> translators) throws IOException {
        return new JsonTree("", new JsonReader(json, translators).document());
    }

    /** Begins a factory of parsers whose limits do not depend on the version of Jackson or on an application's defaults. */
    public static JsonFactoryBuilder parsers() {
        return RequiredJar.JACKSON.call(() -> new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .streamReadConstraints(limits()));
    }

    private static StreamReadConstraints limits() {
        StreamReadConstraints.Builder limits = StreamReadConstraints.builder()
                .maxNestingDepth(JsonReader.DEPTH + 1)
                .maxStringLength(JsonReader.CHARACTERS);
        try {
            return limits.maxNameLength(1 << 20).build();
        } catch (NoSuchMethodError e) {
            // Jackson 2.15 has no limit on names that would have to be raised.
            return limits.build();
        }
    }

    /** What a translator of {@link #parse(JsonParser, Map)} has made of this. */
    public <T> T translated(Class<T> type) {
        return as(type, "a " + type.getSimpleName());
    }

    /** The field of an object, which may have no value. */
    public JsonTree get(String field) {
        return child(field, as(Map.class, "an object").get(field));
    }

    /** The field of an object, if it has a value. */
    public <T> Optional<T> optional(String field, Function<JsonTree, T> translate) {
        return get(field).ifThere(translate);
    }

    /** What this is, if there is a value. */
    public <T> Optional<T> ifThere(Function<JsonTree, T> translate) {
        return isThere() ? Optional.of(translate.apply(this)) : Optional.empty();
    }

    /** Whether there is a value. */
    public boolean isThere() {
        return value != null;
    }

    /** Whether it has fields. */
    public boolean isObject() {
        return value instanceof Map;
    }

    /** A text. */
    public String text() {
        return as(String.class, "a string");
    }

    /** A whole number. */
    public long number() {
        return as(Long.class, "an integer");
    }

    /** A whole number of 32 bits. */
    public int integer() {
        long number = number();
        return parsed(() -> Math.toIntExact(number), "a 32-bit integer");
    }

    /** A number that may have decimals. */
    public double decimal() {
        return value instanceof Long whole ? whole.doubleValue() : as(Double.class, "a number");
    }

    /** Turns a text into what it stands for. */
    public <T> T parse(Function<String, T> parser, String what) {
        String text = text();
        return parsed(() -> parser.apply(text), what);
    }

    /** The constant that a text names. */
    public <E extends Enum<E>> E constant(Class<E> type) {
        return parse(text -> Enum.valueOf(type, text), "one of " + Arrays.toString(type.getEnumConstants()));
    }

    /** Makes something of this, which may find that its parts do not go together. */
    public <T> T translate(String what, Function<JsonTree, T> translator) {
        try {
            return translator.apply(this);
        } catch (Wrong e) {
            throw e;
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new Wrong(place() + " is not " + what + ": " + e.getMessage(), e);
        }
    }

    /** Each element of a list. */
    public <T> List<T> list(Function<JsonTree, T> translate) {
        List<T> elements = new ArrayList<>();
        for (Object element : as(List.class, "a list")) {
            elements.add(translate.apply(child("[" + elements.size() + "]", element)));
        }
        return elements;
    }

    /** Each field of an object. */
    public <T> Map<String, T> fields(Function<JsonTree, T> translate) {
        return fields(name -> name, "a name", translate);
    }

    /** Each field of an object whose names stand for something; {@code what} says for what. */
    public <K, T> Map<K, T> fields(Function<String, K> key, String what, Function<JsonTree, T> translate) {
        Map<K, T> fields = new LinkedHashMap<>();
        Map<?, ?> raw = as(Map.class, "an object");
        raw.forEach((name, content) -> {
            JsonTree field = child(String.valueOf(name), content);
            fields.put(new JsonTree(field.path(), String.valueOf(name)).parse(key, what), translate.apply(field));
        });
        return fields;
    }

    /** What is to be thrown if this is not what it ought to be. */
    public IllegalArgumentException wrong(String what) {
        return wrong(what, null);
    }

    private <T> T parsed(Supplier<T> parser, String what) {
        try {
            return parser.get();
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw wrong(what, e);
        }
    }

    private JsonTree child(String name, @Nullable Object child) {
        return new JsonTree(path.isEmpty() ? name : path + "." + name, child);
    }

    private <T> T as(Class<T> type, String what) {
        if (value instanceof IllegalArgumentException failure) {
            throw failure;
        }
        if (!type.isInstance(value)) {
            throw wrong(what, null);
        }
        return type.cast(value);
    }

    private Wrong wrong(String what, @Nullable Exception cause) {
        String found = String.valueOf(value);
        return new Wrong(
                place() + " is not " + what + " but "
                        + (found.length() > 200 ? found.substring(0, 200) + "..." : found),
                cause);
    }

    private String place() {
        return path.isEmpty() ? "the document" : path;
    }

    /** It has said where already. */
    private static final class Wrong extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Wrong(String problem, @Nullable Exception cause) {
            super(problem, cause);
        }
    }
}
