// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.cluster.Claim;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A claim as it is stored in a topic, with the conversion to and from the record's JSON value. {@link Lease} writes one for each grant and
 * renewal, and {@link ClaimLog} parses them.
 *
 * <p>The key is {@code claim:SCOPE/ID/0}, or {@code claim:SCOPE/ID/1} for the mark that breaks the claim. A journal's reader that knows no
 * claims takes such a key for the record of another cluster.
 *
 * @param claim the claim; when read from the log, it expires {@code expiry} after the timestamp of its record
 * @param token the offset of the claim's first record; of two rival claims, the one with the lower token wins
 */
public record ClaimRecord(Claim claim, Duration expiry, long token) {
    /** Stands for the token in a claim's first record, whose offset is not known until it has been written. */
    static final long NO_TOKEN_YET = -1;

    String toJson() {
        return JsonWriter.line(JsonObject.of("nodes", claim.nodes())
                .put("role", claim.role())
                .put("holder", claim.holder())
                .put("purpose", claim.purpose())
                .put("expiryMs", expiry.toMillis())
                .put("token", token));
    }

    /**
     * Parses a record. A value that cannot be parsed becomes a claim on the whole cluster.
     *
     * @param tokenIfFirst the token to use if the record is the first of its claim, and so states none
     */
    static ClaimRecord parse(String id, ConsumerRecord<String, String> record, long tokenIfFirst) {
        try {
            JsonTree json = JsonInput.parse(record.value());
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
                    token == NO_TOKEN_YET ? tokenIfFirst : token);
        } catch (IOException | IllegalArgumentException _) {
            // The value may be a claim in a form that only a later release knows. So it counts as a claim until it is
            // broken or a day old.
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
