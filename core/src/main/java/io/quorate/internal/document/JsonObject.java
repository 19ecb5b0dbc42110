// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.document;

import io.quorate.internal.json.JsonWriter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds a JSON object for {@link JsonWriter}, as {@code toJson()} methods and journals do. The fields keep the order of insertion. */
public final class JsonObject implements JsonWriter.Fields {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    public JsonObject() {}

    /** Creates an object with its first field. */
    public static JsonObject of(String name, Object value) {
        return new JsonObject().put(name, value);
    }

    /** Adds or replaces a field, and returns this object. {@link JsonWriter} lists the types that a value may have. */
    public JsonObject put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    @Override
    public Map<String, Object> fields() {
        return Collections.unmodifiableMap(fields);
    }
}
