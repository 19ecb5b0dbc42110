// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32;

/**
 * The line format of a {@link JournalFile}: adds a CRC-32 to a line that is written, and splits and verifies a file that is read. A damaged
 * line fails the read, so that no run resumes from a wrong record. Whatever follows the last line break is an unfinished append, and is
 * ignored however long it is. An instance reads one file once.
 */
final class JournalLines {
    private static final int CHECKSUM_DIGITS = 8;
    private static final int MAX_LINE_BYTES = 16 << 20;

    private final Path file;
    private final JournalFile.ExceptionFactory exceptions;
    private final JournalFile.LineHandler handler;
    private final ByteArrayOutputStream currentLine = new ByteArrayOutputStream();
    /** The bytes of the current line so far, including those beyond the limit, which are not buffered. */
    private long currentLineBytes;

    private int lineNumber;
    private boolean requiresChecksum;

    JournalLines(Path file, JournalFile.ExceptionFactory exceptions, JournalFile.LineHandler handler) {
        this.file = file;
        this.exceptions = exceptions;
        this.handler = handler;
    }

    /** Returns the line to store for a text: its checksum, a space and the text. */
    static String withChecksum(String text) {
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
                    appendToCurrentLine(block, from, i);
                    endLine();
                    from = i + 1;
                }
            }
            appendToCurrentLine(block, from, count);
        }
    }

    private void appendToCurrentLine(byte[] block, int from, int to) {
        currentLineBytes += to - from;
        if (currentLineBytes <= MAX_LINE_BYTES) {
            currentLine.write(block, from, to - from);
        }
    }

    private void endLine() throws IOException {
        lineNumber++;
        String where = "line " + lineNumber + " of " + file;
        if (currentLineBytes > MAX_LINE_BYTES) {
            throw exceptions.create(
                    "Could not read the journal: " + where + " is damaged (longer than " + MAX_LINE_BYTES
                            + " bytes). Restore the file from a copy.",
                    null);
        }
        String line = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(currentLine.toByteArray()))
                .toString();
        currentLine.reset();
        currentLineBytes = 0;
        verifyAndHandle(line, where);
    }

    /**
     * Verifies a line, and passes its text to the handler. The first release wrote the journals of reassignments without checksums, and a
     * later release may have continued such a file. So plain JSON is accepted, but only before the first line with a checksum.
     */
    private void verifyAndHandle(String line, String where) {
        if (!requiresChecksum && line.startsWith("{")) {
            handler.handle(line, where);
            return;
        }
        requiresChecksum = true;
        String text = line.substring(Math.min(line.length(), CHECKSUM_DIGITS + 1));
        if (!line.equals(withChecksum(text))) {
            throw exceptions.create(
                    "Could not read the journal: " + where
                            + " is damaged (checksum mismatch). Restore the file from a copy, or move it away and start again"
                            + " from the cluster's current state.",
                    null);
        }
        handler.handle(text, where);
    }
}
