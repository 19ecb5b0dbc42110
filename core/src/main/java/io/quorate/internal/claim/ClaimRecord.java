// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.quorate.cluster.Claim;
import io.quorate.internal.JsonObject;
import io.quorate.internal.JsonTree;
import io.quorate.internal.json.JsonWriter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A claim as it is stored. The key is {@code claim:SCOPE/ID/0}, or ends with 1 for the mark that breaks the claim. Earlier releases take such
 * keys in a journal for those of another cluster.
 *
 * @param claim expires {@code expiry} after the timestamp of the record
 * @param token the offset of the claim's first record; of two that overlap, the lower one wins
 */
public record ClaimRecord(Claim claim, Duration expiry, long token) {
    /** The token of a first record, whose offset is not known when it is written. */
    static final long FIRST = -1;

    private static final JsonFactory JSON = JsonTree.parsers().build();

    String write() {
        return JsonWriter.line(JsonObject.of("nodes", claim.nodes())
                .put("role", claim.role())
                .put("holder", claim.holder())
                .put("purpose", claim.purpose())
                .put("expiryMs", expiry.toMillis())
                .put("token", token));
    }

    /** A first record gets {@code firstToken}. */
    static ClaimRecord read(String id, ConsumerRecord<String, String> record, long firstToken) {
        try (JsonParser parser = JSON.createParser(record.value())) {
            JsonTree json = JsonTree.parse(parser);
            Duration expiry = Duration.ofMillis(json.get("expiryMs").number());
            Claim claim = Claim.on(
                            Set.copyOf(json.get("nodes").list(JsonTree::integer)),
                            json.get("holder").text(),
                            json.get("purpose").text(),
                            Instant.ofEpochMilli(record.timestamp()).plus(expiry))
                    .withId(id);
            long token = json.get("token").number();
            return new ClaimRecord(
                    json.optional("role", role -> claim.forRole(role.text())).orElse(claim),
                    expiry,
                    token == FIRST ? firstToken : token);
        } catch (IOException | IllegalArgumentException e) {
            // It may be a claim in a form that only a later release knows, so it counts until it is broken or a day
            // old.
            Duration day = Duration.ofDays(1);
            Instant expires = Instant.ofEpochMilli(record.timestamp()).plus(day);
            return new ClaimRecord(
                    Claim.on(Set.of(), "an unknown tool", "unreadable record at offset " + record.offset(), expires)
                            .withId(id),
                    day,
                    record.offset());
        }
    }
}
