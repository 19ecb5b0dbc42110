// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalException;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import java.io.IOException;
import java.time.Instant;

/**
 * One record as a JSON line of the journal file. {@code JournalFile} makes sure that a line is complete.
 *
 * @param sequence its number in the file, from 1
 * @param token the fencing token of the session that wrote it
 * @param record the content
 */
record RecordLine(long sequence, long token, UpgradeRecord record) {

    String write() {
        return JsonWriter.line(JsonObject.of("seq", String.valueOf(sequence))
                .put("token", String.valueOf(token))
                .put("at", record.at())
                .put("kind", record.kind())
                .put("values", record.values()));
    }

    /** Reads the text of a line; {@code where} names it in messages. */
    static RecordLine read(String text, String where) {
        try {
            JsonTree fields = JsonInput.parse(text);
            return new RecordLine(
                    fields.get("seq").parse(Long::parseLong, "a number"),
                    fields.get("token").parse(Long::parseLong, "a number"),
                    new UpgradeRecord(
                            fields.get("at").parse(Instant::parse, "a timestamp"),
                            fields.get("kind").enumConstant(UpgradeRecord.Kind.class),
                            fields.get("values").fields(JsonTree::text)));
        } catch (IOException | IllegalArgumentException e) {
            throw new JournalException(
                    "Could not read the journal: " + where + " is corrupt: " + e.getMessage()
                            + ". Restore the file from a backup, or move it away (keep"
                            + " the file 'token' next to it) and plan again.",
                    e);
        }
    }
}
