// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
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

/**
 * Computes a checksum for each top-level field of a ticket (the JSON of a plan), except the {@link #UNCHECKED_FIELDS}, and finds the fields
 * that no longer match theirs. {@link Approval} calls it when it writes a ticket and when it checks one. The fingerprint covers only the
 * facts, so an edit of another field that is read back would otherwise go unnoticed.
 *
 * <p>The checksums ignore white space, escapes and the order of keys, so a ticket may be reformatted. They are a stored format. They are
 * not a signature: anybody can compute them again.
 */
final class Checksums {
    static final String FIELD_NAME = "checksums";

    /** The fields without a checksum. The fingerprint already covers the facts. The others are only shown, and never read back. */
    private static final Set<String> UNCHECKED_FIELDS = Set.of(
            "facts",
            "fingerprint",
            "text",
            "steps",
            "leftOut",
            "kept",
            "warnings",
            "advice",
            "topics",
            "access",
            JsonParts.TYPED_PROBLEMS);

    /** The checksum of a field that is missing or null. */
    private static final String ABSENT = "none";

    private final MessageDigest sha = PlanFacts.sha256();

    private Checksums() {}

    /** Returns the checksums of the fields that are about to be written, by field name. They are computed from the serialized form. */
    static Map<String, String> computeByField(Map<String, ?> fields) {
        Map<String, ?> checked = new TreeMap<>(fields);
        checked.keySet().removeAll(UNCHECKED_FIELDS);
        return StoredPlanJson.read(JsonWriter.line(checked), json -> computeByField(json, checked.keySet()));
    }

    /**
     * Returns a clause for each field that differs from its checksum. A field without a stored checksum, such as one that an application
     * has added to the ticket, is ignored.
     */
    static List<String> describeEditedFields(StoredPlanJson json) {
        Map<String, String> storedChecksums = json.get(FIELD_NAME)
                .mapIfPresent(all -> all.fields(JsonTree::text))
                .orElse(Map.of());
        return computeByField(json, storedChecksums.keySet()).entrySet().stream()
                .filter(field -> !field.getValue().equals(storedChecksums.get(field.getKey())))
                .map(field -> field.getKey() + ": edited after the plan was made")
                .toList();
    }

    private static Map<String, String> computeByField(StoredPlanJson json, Set<String> names) {
        Map<String, String> sums = new TreeMap<>();
        names.forEach(name -> sums.put(name, ABSENT));
        try (JsonParser parser = json.newParser()) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                if (parser.nextToken() != JsonToken.VALUE_NULL && names.contains(name)) {
                    sums.put(name, HexFormat.of().toHexDigits(new Checksums().checksumOfValue(parser)));
                } else {
                    parser.skipChildren();
                }
            }
        } catch (IOException e) {
            throw StoredPlanJson.unchecked(e);
        }
        return sums;
    }

    /**
     * Consumes the value at the parser's current token, and returns its checksum. An object or array adds up one digest for each member,
     * made of the member's key or index and its checksum. Addition ignores the order of keys, while the index makes the order of elements
     * count. A string gets a leading quote, so that {@code "1"} differs from {@code 1}.
     */
    private long checksumOfValue(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        long sum = digest((token == JsonToken.VALUE_STRING ? "'" : "") + parser.getText());
        for (int index = 0; token.isStructStart() && !parser.nextToken().isStructEnd(); index++) {
            String keyOrIndex = String.valueOf(index);
            if (token == JsonToken.START_OBJECT) {
                keyOrIndex = parser.currentName();
                parser.nextToken();
            }
            sum += digest(keyOrIndex + ":" + checksumOfValue(parser));
        }
        return sum;
    }

    private long digest(String text) {
        return ByteBuffer.wrap(sha.digest(text.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
