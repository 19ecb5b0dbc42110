// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32;

/** Splits a {@link JournalFile} into lines and checks them. Whatever follows the last line end is ignored, however long. */
final class JournalLines {
    private static final int CHECKSUM = 8;
    private static final int LONGEST = 16 << 20;

    private final Path file;
    private final JournalFile.Failure failure;
    private final JournalFile.Reader reader;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private long length;
    private int number;
    private boolean checked;

    JournalLines(Path file, JournalFile.Failure failure, JournalFile.Reader reader) {
        this.file = file;
        this.failure = failure;
        this.reader = reader;
    }

    /** A text with its checksum. */
    static String line(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue()) + " " + text;
    }

    void read(InputStream in) throws IOException {
        byte[] block = new byte[1 << 16];
        for (int count = in.read(block); count >= 0; count = in.read(block)) {
            int from = 0;
            for (int i = 0; i < count; i++) {
                if (block[i] == '\n') {
                    append(block, from, i);
                    endLine();
                    from = i + 1;
                }
            }
            append(block, from, count);
        }
    }

    private void append(byte[] block, int from, int to) {
        length += to - from;
        if (length <= LONGEST) {
            pending.write(block, from, to - from);
        }
    }

    private void endLine() throws IOException {
        number++;
        String where = "line " + number + " of " + file;
        if (length > LONGEST) {
            throw failure.because(
                    "Could not read the journal: " + where + " is damaged (longer than " + LONGEST
                            + " bytes). Restore the file from a copy.",
                    null);
        }
        String line = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(pending.toByteArray()))
                .toString();
        pending.reset();
        length = 0;
        next(line, where);
    }

    /** The first release wrote reassignments without checksums; what it began, a later one continues with. */
    private void next(String line, String where) {
        if (!checked && line.startsWith("{")) {
            reader.read(line, where);
            return;
        }
        checked = true;
        String text = line.substring(Math.min(line.length(), CHECKSUM + 1));
        if (!line.equals(line(text))) {
            throw failure.because(
                    "Could not read the journal: " + where
                            + " is damaged (checksum mismatch). Restore the file from a copy, or move it away and start again"
                            + " from the cluster's current state.",
                    null);
        }
        reader.read(text, where);
    }
}
