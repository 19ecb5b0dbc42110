// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV (RFC 4180) as editors and spreadsheets save it: with commas, semicolons or tabs, and any line ending. The readers of offset
 * files and traffic files use it: they call {@link #detectSeparatorAndPeek} once to detect the separator, and then {@link #next} for each record. The file
 * is streamed, within the limits of {@code docs/limits.md}. Not thread-safe.
 */
public final class CsvReader implements Closeable {
    private static final int MAX_FILE_BYTES = 256 << 20;
    private static final int MAX_RECORD_CHARACTERS = 1 << 20;
    private static final int SAMPLE_RECORDS = 50;

    /**
     * Replaces bytes that are not UTF-8, so that {@link #next} can name the line that has them. It is a lone surrogate, which, unlike
     * U+FFFD, occurs in no valid text.
     */
    private static final char MALFORMED_MARKER = 0xDC00;

    private final Reader text;
    private final boolean allowsComments;
    private final Function<String, IllegalArgumentException> toException;
    private final char[] block = new char[8_192];
    private char separator = ',';
    private int position;
    private int blockEnd;
    /** The characters consumed of the current record. */
    private int recordLength;

    private long totalCharacters;
    private int lineNumber = 1;
    /** Whether the record that was scanned last ended inside a quoted field. */
    private boolean hasUnclosedQuote;

    /**
     * One record.
     *
     * @param number the line on which it starts
     * @param fields without the white space around them, unless it is quoted
     * @param strayQuote whether a field has a quote that does not enclose it
     */
    public record Line(int number, List<String> fields, boolean strayQuote) {
        /** Whether every field is blank. A first line such as {@code sep=;} only tells Excel the separator, and counts as blank too. */
        private boolean isBlank() {
            return fields.stream()
                    .skip(number == 1 && fields.getFirst().matches("sep=.?") ? 1 : 0)
                    .allMatch(field -> field.replace('\u00A0', ' ').isBlank());
        }
    }

    private CsvReader(Reader text, boolean allowsComments, Function<String, IllegalArgumentException> toException) {
        this.text = text;
        this.allowsComments = allowsComments;
        this.toException = toException;
    }

    /**
     * Opens a file in UTF-8 or UTF-16.
     *
     * @param allowsComments whether a line that starts with {@code #} is a comment, which is returned as a record with one field
     * @param toException makes the exception to throw from the description of a problem
     */
    public static CsvReader open(
            Path file, boolean allowsComments, Function<String, IllegalArgumentException> toException)
            throws IOException {
        checkSize(Files.size(file), toException);
        var decoder = StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(MALFORMED_MARKER));
        return new CsvReader(
                new BufferedReader(new InputStreamReader(TextFile.openAsUtf8(file), decoder)),
                allowsComments,
                toException);
    }

    /** Reads a text that is separated by commas and has no comments, such as a table in the jar. */
    public static CsvReader of(String text) {
        return new CsvReader(new StringReader(text), false, IllegalArgumentException::new);
    }

    private static void checkSize(long size, Function<String, IllegalArgumentException> toException) {
        if (size > MAX_FILE_BYTES) {
            throw toException.apply("it is larger than 256 MiB; split it");
        }
    }

    /**
     * Chooses the separator, and returns the first records without consuming them, so that the caller can look for a header. The winner is
     * the separator with which the most of those records have at least {@code minColumns} fields. In a tie, the order of preference is
     * comma, semicolon, tab. The result omits comments, blank records and a record with an unclosed quote.
     */
    public List<Line> detectSeparatorAndPeek(int minColumns) throws IOException {
        CharBuffer beginning = CharBuffer.allocate(MAX_RECORD_CHARACTERS);
        text.mark(MAX_RECORD_CHARACTERS + 1);
        for (int read = 0; beginning.hasRemaining() && read >= 0; ) {
            read = text.read(beginning);
        }
        text.reset();
        String sample = beginning.flip().toString();
        List<Line> bestRecords = List.of();
        long bestFittingCount = -1;
        for (char candidate : new char[] {',', ';', '\t'}) {
            List<Line> records =
                    new CsvReader(new StringReader(sample), allowsComments, toException).firstRecords(candidate);
            long fittingCount = records.stream()
                    .filter(record -> record.fields().size() >= minColumns)
                    .count();
            if (fittingCount > bestFittingCount) {
                bestFittingCount = fittingCount;
                bestRecords = records;
                separator = candidate;
            }
        }
        return bestRecords;
    }

    private List<Line> firstRecords(char candidate) throws IOException {
        separator = candidate;
        List<Line> records = new ArrayList<>();
        while (hasMore() && records.size() < SAMPLE_RECORDS) {
            Line record = scanRecord();
            if (!hasUnclosedQuote && !record.isBlank() && !isComment(record)) {
                records.add(record);
            }
        }
        return records;
    }

    public char separator() {
        return separator;
    }

    public boolean isComment(Line record) {
        return allowsComments
                && record.fields().getFirst().replace('\u00A0', ' ').strip().startsWith("#");
    }

    /** Returns the next record that is not blank, which may be a comment; null at the end of the file. */
    public @Nullable Line next() throws IOException {
        while (hasMore()) {
            Line record = scanRecord();
            if (recordLength > MAX_RECORD_CHARACTERS) {
                throw toException.apply("line " + record.number() + ": the row has more than " + MAX_RECORD_CHARACTERS
                        + " characters, or a quote is not closed");
            } else if (record.fields().stream()
                    .flatMapToInt(String::codePoints)
                    .anyMatch(codePoint -> codePoint == MALFORMED_MARKER)) {
                throw new CharConversionException("line " + record.number()
                        + " is not valid UTF-8 (it may be Windows-1252 or ISO-8859-1). Save the file as UTF-8");
            } else if (hasUnclosedQuote) {
                throw toException.apply("line " + record.number() + ": a quote is not closed");
            } else if (!record.isBlank()) {
                return record;
            }
        }
        return null;
    }

    /**
     * Refills the block if it is used up, and returns whether a character can be consumed. Also returns false once the current record
     * exceeds the length limit, which stops every scanning loop so that {@link #next} can refuse the record.
     */
    private boolean hasMore() throws IOException {
        if (position == blockEnd) {
            position = 0;
            blockEnd = Math.max(0, text.read(block));
            // The size of a pipe is unknown when it is opened, so the characters read are checked too.
            totalCharacters += blockEnd;
            checkSize(totalCharacters, toException);
        }
        return position < blockEnd && recordLength <= MAX_RECORD_CHARACTERS;
    }

    private char consume() {
        recordLength++;
        return block[position++];
    }

    /** Consumes one record and its line ending. A quoted field may span several lines. */
    private Line scanRecord() throws IOException {
        recordLength = 0;
        int firstLineNumber = lineNumber;
        boolean strayQuote = false;
        List<String> fields = new ArrayList<>();
        do {
            while (hasMoreInLine() && !isAt(separator) && Character.isWhitespace(block[position])) {
                consume();
            }
            boolean isCommentLine = allowsComments && fields.isEmpty() && isAt('#');
            StringBuilder field = new StringBuilder();
            boolean quoted = consumeIfAt('"');
            hasUnclosedQuote = quoted && !readQuoted(field);
            // Read up to the separator or, in a comment, to the end of the line. This is the whole of an unquoted
            // field, or whatever follows the closing quote of a quoted one.
            StringBuilder unquoted = new StringBuilder();
            while (hasMoreInLine() && (isCommentLine || !isAt(separator))) {
                unquoted.append(consume());
            }
            String unquotedText = unquoted.toString().stripTrailing();
            strayQuote |= quoted ? !unquotedText.isEmpty() : unquotedText.contains("\"");
            fields.add(field + unquotedText);
        } while (consumeIfAt(separator));
        // The line ending does not count towards the limit, so make room for its two characters, unless the record is
        // too long already.
        recordLength -= recordLength <= MAX_RECORD_CHARACTERS ? 2 : 0;
        consumeIfAt('\r');
        consumeIfAt('\n');
        lineNumber++;
        return new Line(firstLineNumber, fields, strayQuote);
    }

    private boolean hasMoreInLine() throws IOException {
        return hasMore() && !isAt('\r') && !isAt('\n');
    }

    /** Consumes a quoted field after its opening quote, where two quotes stand for one. Returns whether the closing quote was found. */
    private boolean readQuoted(StringBuilder field) throws IOException {
        while (hasMore()) {
            char next = consume();
            if (next == '"' && !consumeIfAt('"')) {
                return true;
            }
            if (next == '\n' || (next == '\r' && !isAt('\n'))) {
                lineNumber++;
            }
            field.append(next);
        }
        return false;
    }

    private boolean isAt(char wanted) throws IOException {
        return hasMore() && block[position] == wanted;
    }

    private boolean consumeIfAt(char wanted) throws IOException {
        boolean found = isAt(wanted);
        if (found) {
            consume();
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
