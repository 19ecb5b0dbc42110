// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorate.internal.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;

/** Reads JSON, and words Jackson's errors for the files of users. Jackson decodes UTF-8 and UTF-16, and drops a byte order mark. */
public final class JsonInput {
    private static final JsonFactory JSON = JsonTree.parserFactoryBuilder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .build();

    private JsonInput() {}

    /**
     * Reads a stream, which stays open, as {@link JsonTree#parse(JsonParser, Map)} does.
     *
     * @throws IllegalArgumentException if it is not one JSON document within the limits
     */
    public static JsonTree read(InputStream in, Map<String, Function<JsonTree, ?>> translators) throws IOException {
        try (JsonParser json = JSON.createParser(in)) {
            return JsonTree.parse(json, translators);
        } catch (JsonProcessingException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            // A word without quotes may be a password. Jackson repeats it, so its exception is not passed on either.
            String why =
                    String.valueOf(e.getOriginalMessage()).replaceFirst("(?s) '.*?': was expecting", ": was expecting");
            throw new IllegalArgumentException(
                    "invalid JSON" + line + ": " + (why.contains("Invalid UTF-8") ? TextFile.NOT_UTF_8 : why));
        } catch (CharConversionException e) {
            throw new IllegalArgumentException("invalid JSON: " + TextFile.NOT_UTF_8, e);
        }
    }

    /**
     * Reads the input file of one of Kafka's tools, and converts it.
     *
     * @throws IllegalArgumentException if it is not JSON, or the conversion refuses it; the message has the file's name and the example
     */
    public static <T> T readFile(
            Path file, Map<String, Function<JsonTree, ?>> translators, String example, Function<JsonTree, T> convert)
            throws IOException {
        try {
            return convert.apply(read(new ByteArrayInputStream(TextFile.readBytes(file)), translators));
        } catch (CharConversionException | IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage() + ". Expected " + example, e);
        }
    }

    /** Parses a record that Quorate has stored, and throws as {@link JsonTree#parse(JsonParser, Map)} does. */
    public static JsonTree parse(String text) throws IOException {
        try (JsonParser json = JSON.createParser(text)) {
            return JsonTree.parse(json, Map.of());
        }
    }

    /** Returns whether a stream begins as a JSON object, whatever follows. */
    public static boolean beginsAsObject(InputStream in) throws IOException {
        try (JsonParser json = JSON.createParser(in)) {
            return json.nextToken() == JsonToken.START_OBJECT;
        } catch (JsonProcessingException _) {
            return false;
        }
    }
}
