// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.internal.json.JsonWriter;
import java.io.IOException;

/** Writes a {@link JsonObject}, or another value that {@link JsonWriter} knows, as JSON. */
public final class JsonText {
    private JsonText() {}

    /** One line, without an end. */
    public static String line(Object value) {
        return JsonWriter.line(value);
    }

    /** An element a line, and an end of line after the last. */
    public static String lines(Object value) {
        return JsonWriter.lines(value);
    }

    /** Writes a value in the form that the generator is set to. */
    public static void write(JsonGenerator json, Object value) throws IOException {
        JsonWriter.write(json, value);
    }
}
