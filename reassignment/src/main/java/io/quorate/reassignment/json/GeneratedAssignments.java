// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.internal.file.TextFile;
import java.io.CharArrayWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The output of {@code kafka-reassign-partitions}: {@code --generate} prints the current and the proposed assignment, and {@code --execute}
 * prints only the current assignment.
 *
 * @param current the current assignment, which can be used to roll back the reassignment
 * @param proposed the proposed assignment; empty if the tool printed none
 */
public record GeneratedAssignments(PartitionAssignment current, Optional<PartitionAssignment> proposed) {
    /** The words before the JSON; other text before it, such as a line of a log, is passed over. */
    private static final Pattern HEADINGS = Pattern.compile("(?s).*(Current partition|Proposed partition).*");

    private static final String PROPOSAL = "Proposed partition";
    private static final int MOST_TEXT = 1 << 16;

    /**
     * Reads a file in UTF-8. A file that contains only JSON is read as the current assignment.
     *
     * @param file the tool's output
     * @return both assignments
     * @throws IOException if it cannot be read
     */
    public static GeneratedAssignments read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    /**
     * Reads the tool's output.
     *
     * @param in the tool's output in UTF-8; the stream is read to its end and is not closed
     * @return both assignments
     * @throws IOException if it cannot be read
     * @throws ReassignmentJsonException if the input is not in the tool's output format
     */
    public static GeneratedAssignments read(InputStream in) throws IOException {
        try {
            Text text = new Text(in);
            PartitionAssignment current = text.readAssignment();
            return text.skipTo('{')
                    ? new GeneratedAssignments(current, Optional.of(text.readAssignment()))
                    : new GeneratedAssignments(text.marked(current), Optional.empty());
        } catch (CharacterCodingException e) {
            throw new ReassignmentJsonException(TextFile.NOT_UTF_8, e);
        }
    }

    static PartitionAssignment readFirst(InputStream in) throws IOException {
        try {
            Text text = new Text(in);
            PartitionAssignment assignment = text.readAssignment();
            if (text.headed) {
                text.skipTo(-1);
            } else {
                text.requireEnd();
            }
            return text.marked(assignment);
        } catch (CharacterCodingException e) {
            throw new ReassignmentJsonException(TextFile.NOT_UTF_8, e);
        }
    }

    /** Reads the JSON documents in a text, which may have the headings of {@code kafka-reassign-partitions} around them. */
    private static final class Text {
        private final PushbackReader in;
        private int lines;
        private int proposalCharsMatched;
        private final boolean headed;

        Text(InputStream source) throws IOException {
            // There is room to unread the text before the JSON, and the much smaller buffer of the parser.
            this.in = new PushbackReader(
                    new InputStreamReader(source, StandardCharsets.UTF_8.newDecoder()), MOST_TEXT + 1);
            this.headed = skipHeading();
        }

        /**
         * Skips the text before the JSON if it contains a heading of the tool, and returns whether it did. Other text is left for the
         * parser.
         */
        private boolean skipHeading() throws IOException {
            StringBuilder passed = new StringBuilder();
            int next = in.read();
            while (next != '{' && next >= 0 && passed.length() < MOST_TEXT) {
                passed.append((char) next);
                next = in.read();
            }
            String text = TextFile.withoutByteOrderMark(passed.toString());
            if (HEADINGS.matcher(text).matches() && next == '{') {
                lines = (int) text.chars().filter(c -> c == '\n').count();
                in.unread(next);
                return true;
            }
            if (next >= 0) {
                in.unread(next);
            }
            in.unread(text.toCharArray());
            return false;
        }

        PartitionAssignment readAssignment() throws IOException {
            AssignmentParser parser = new AssignmentParser(in, lines);
            PartitionAssignment assignment = parser.read();
            CharArrayWriter ahead = new CharArrayWriter();
            lines = parser.release(ahead);
            in.unread(ahead.toCharArray());
            return assignment;
        }

        /**
         * Skips to the next {@code wanted} character, which stays unread, and returns whether there is one. Also counts lines, and notes
         * whether the heading of a proposal was skipped.
         */
        boolean skipTo(int wanted) throws IOException {
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == wanted) {
                    in.unread(next);
                    return true;
                }
                lines += next == '\n' ? 1 : 0;
                if (proposalCharsMatched < PROPOSAL.length()) {
                    proposalCharsMatched = next == PROPOSAL.charAt(proposalCharsMatched)
                            ? proposalCharsMatched + 1
                            : next == PROPOSAL.charAt(0) ? 1 : 0;
                }
            }
            return false;
        }

        /** Marks an assignment if the heading of a proposal was passed over. */
        PartitionAssignment marked(PartitionAssignment assignment) {
            return proposalCharsMatched == PROPOSAL.length() ? new PartitionAssignment(assignment) : assignment;
        }

        void requireEnd() throws IOException {
            new AssignmentParser(in, lines).requireEnd();
        }
    }
}
