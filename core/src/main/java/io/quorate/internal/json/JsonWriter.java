// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes objects, maps, collections, whole numbers and truth values as JSON, and everything else as its text. A field with an
 * empty optional is left out.
 */
public final class JsonWriter {
    private static final JsonFactory JSON = new JsonFactory();
    private static final DefaultIndenter ELEMENT_A_LINE = new DefaultIndenter("  ", "\n");

    private JsonWriter() {}

    /** Something that is written as an object. */
    public interface Fields {
        /** The fields, in order. */
        Map<String, Object> fields();
    }

    private record Embedded(String json) {}

    /** A JSON document as a value in another one. */
    public static Object embedded(String json) {
        return new Embedded(json);
    }

    /** An object of names and values, which alternate. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }

    /** Returns compact JSON on one line, without a line break. */
    public static String line(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            write(json, value);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not serialize JSON", e);
        }
        return text.toString();
    }

    /** Returns indented JSON with one element per line, and a final line break. */
    public static String lines(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.setPrettyPrinter(new Lines());
            write(json, value);
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException("Could not serialize JSON", e);
        }
        return text.toString();
    }

    /** No space before a colon or between empty brackets. Jackson has settings for that only since 2.17. */
    private static final class Lines extends DefaultPrettyPrinter {
        private static final long serialVersionUID = 1L;

        Lines() {
            indentObjectsWith(ELEMENT_A_LINE);
            indentArraysWith(ELEMENT_A_LINE);
        }

        @Override
        public void writeObjectFieldValueSeparator(JsonGenerator json) throws IOException {
            json.writeRaw(": ");
        }

        @Override
        public void writeEndObject(JsonGenerator json, int entries) throws IOException {
            end(json, entries, '}');
        }

        @Override
        public void writeEndArray(JsonGenerator json, int entries) throws IOException {
            end(json, entries, ']');
        }

        private void end(JsonGenerator json, int entries, char bracket) throws IOException {
            _nesting--;
            if (entries > 0) {
                ELEMENT_A_LINE.writeIndentation(json, _nesting);
            }
            json.writeRaw(bracket);
        }
    }

    /** Writes a value in the form that the generator is set to. */
    public static void write(JsonGenerator json, Object value) throws IOException {
        switch (value) {
            case Fields object -> write(json, object.fields());
            case Embedded document -> {
                try (JsonParser parser = JSON.createParser(document.json())) {
                    parser.nextToken();
                    json.copyCurrentStructure(parser);
                }
            }
            case Map<?, ?> fields -> writeObject(json, fields);
            case Collection<?> elements -> {
                json.writeStartArray();
                for (Object element : elements) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case Integer _, Long _ -> json.writeNumber(((Number) value).longValue());
            case Boolean truth -> json.writeBoolean(truth);
            case null, default -> json.writeString(String.valueOf(value));
        }
    }

    private static void writeObject(JsonGenerator json, Map<?, ?> fields) throws IOException {
        json.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            Object content = content(field.getValue());
            if (content != null) {
                json.writeFieldName(String.valueOf(field.getKey()));
                write(json, content);
            }
        }
        json.writeEndObject();
    }

    private static @Nullable Object content(@Nullable Object value) {
        if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        return value instanceof Optional<?> some ? some.orElse(null) : value;
    }
}
