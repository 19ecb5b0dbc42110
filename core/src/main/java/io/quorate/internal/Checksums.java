// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.internal.json.JsonWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Digests of the fields of a stored plan. They ignore white space, escapes and the order of keys, and are a stored format. */
final class Checksums {
    static final String KEY = "checksums";

    /** The facts have the fingerprint. The others are only shown, and never read back. */
    private static final Set<String> UNCHECKED = Set.of(
            "facts", "fingerprint", "text", "steps", "leftOut", "kept", "warnings", "advice", "topics", "access");

    private static final String ABSENT = "none";

    private final MessageDigest sha = PlanFacts.sha256();

    private Checksums() {}

    static Map<String, String> of(Map<String, ?> fields) {
        Map<String, ?> checked = new TreeMap<>(fields);
        checked.keySet().removeAll(UNCHECKED);
        return StoredJson.read(JsonWriter.line(checked), json -> of(json, checked.keySet()));
    }

    /** A clause for each field that differs from its checksum. Fields that a service has added have none. */
    static List<String> edits(StoredJson json) {
        Map<String, String> stored =
                json.get(KEY).ifThere(all -> all.fields(JsonTree::text)).orElse(Map.of());
        return of(json, stored.keySet()).entrySet().stream()
                .filter(field -> !field.getValue().equals(stored.get(field.getKey())))
                .map(field -> field.getKey() + ": edited after the plan was made")
                .toList();
    }

    private static Map<String, String> of(StoredJson json, Set<String> names) {
        Map<String, String> sums = new TreeMap<>();
        names.forEach(name -> sums.put(name, ABSENT));
        try (JsonParser parser = json.parser()) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                if (parser.nextToken() != JsonToken.VALUE_NULL && names.contains(name)) {
                    sums.put(name, HexFormat.of().toHexDigits(new Checksums().value(parser)));
                } else {
                    parser.skipChildren();
                }
            }
        } catch (IOException e) {
            throw StoredJson.unreadable(e);
        }
        return sums;
    }

    private long value(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        long sum = digest((token == JsonToken.VALUE_STRING ? "'" : "") + parser.getText());
        for (int index = 0; token.isStructStart() && !parser.nextToken().isStructEnd(); index++) {
            String place = String.valueOf(index);
            if (token == JsonToken.START_OBJECT) {
                place = parser.currentName();
                parser.nextToken();
            }
            sum += digest(place + ":" + value(parser));
        }
        return sum;
    }

    private long digest(String text) {
        return ByteBuffer.wrap(sha.digest(text.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
