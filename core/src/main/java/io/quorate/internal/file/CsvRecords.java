// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Streams the records of CSV through FastCSV, within the limits of {@code docs/input-limits.md}. The input is UTF-8, unless a byte order
 * mark says otherwise. FastCSV decodes invalid bytes as U+FFFD, so users' files are read through {@link CsvTable}, which refuses those. Not
 * thread-safe.
 */
public final class CsvRecords {
    static final int MAX_FILE_SIZE = 256 << 20;
    static final String FILE_TOO_LARGE = "the file is larger than 256 MiB; split it";
    private static final int MAX_RECORD_CHARACTERS = 1 << 20;

    private final LineBuilder builder = new LineBuilder();
    private final Iterator<Line> lines;

    /** One field, without the quotes that enclose it. */
    record Field(String content, boolean isQuoted) {
        /** Returns the content without the white space around it, and with spaces for no-break spaces. */
        String text() {
            return content.replace('\u00A0', ' ').strip();
        }
    }

    /** One record, and the number of the line on which it starts. */
    record Line(int number, List<Field> fields) {
        List<String> texts() {
            return fields.stream().map(Field::text).toList();
        }

        /** Returns the indexes of the fields that are not blank. */
        List<Integer> filledColumns() {
            return IntStream.range(0, fields.size())
                    .filter(column -> !fields.get(column).text().isEmpty())
                    .boxed()
                    .toList();
        }

        List<String> filledTexts() {
            return texts().stream().filter(text -> !text.isEmpty()).toList();
        }

        IllegalArgumentException invalid(String problem) {
            return new IllegalArgumentException("line " + number + ": " + problem);
        }

        boolean startsWithHash() {
            return fields.getFirst().text().startsWith("#");
        }

        /** A first line such as {@code sep=;} only tells Excel the separator, and counts as blank too. */
        private boolean isBlank() {
            return fields.stream()
                    .skip(number == 1 && fields.getFirst().text().matches("sep=.?") ? 1 : 0)
                    .allMatch(field -> field.text().isEmpty());
        }
    }

    /** With {@code allowsComments}, a line that starts with {@code #} is one field, whatever quotes it has. The caller closes the stream. */
    CsvRecords(InputStream in, char separator, boolean allowsComments) {
        lines = CsvReader.builder()
                .detectBomHeader(true)
                .fieldSeparator(separator)
                .commentStrategy(allowsComments ? CommentStrategy.READ : CommentStrategy.NONE)
                .trimWhitespacesAroundQuotes(true)
                .allowUnclosedQuote(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .maxBufferSize(MAX_RECORD_CHARACTERS)
                .build(builder, in)
                .iterator();
    }

    /** Reads a table in the jar, whose first line names the columns. A row with more or fewer fields causes an exception. */
    public static List<Map<String, String>> readNamedRows(InputStream in) {
        return CsvReader.builder().ofNamedCsvRecord(in).stream()
                .map(NamedCsvRecord::getFieldsAsMap)
                .toList();
    }

    /**
     * Returns the next record that is not blank; null at the end.
     *
     * @throws IllegalArgumentException if the record is not CSV or exceeds a limit; the message starts with its line
     */
    @Nullable
    Line next() throws IOException {
        try {
            while (lines.hasNext()) {
                Line line = lines.next();
                if (!line.isBlank()) {
                    return line;
                }
            }
            return null;
        } catch (CsvParseException e) {
            throw new IllegalArgumentException("line " + builder.lineNumber + ": " + e.getMessage(), e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** FastCSV's own handlers do not tell which fields were quoted, and do not count separators towards a limit. */
    private static final class LineBuilder extends AbstractBaseCsvCallbackHandler<Line> {
        private List<Field> fields = new ArrayList<>();
        private int lineNumber;
        private long charactersRead;
        private long recordStart;

        @Override
        protected void handleBegin(long startingLineNumber) {
            fields = new ArrayList<>();
            lineNumber = (int) startingLineNumber;
            recordStart = charactersRead;
        }

        @Override
        protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
            add(new String(buffer, offset, length), isQuoted);
        }

        @Override
        protected void handleComment(char[] buffer, int offset, int length) {
            add("#" + new String(buffer, offset, length), false);
        }

        @Override
        protected void handleEmpty() {
            add("", false);
        }

        private void add(String content, boolean isQuoted) {
            charactersRead += content.length() + (isQuoted ? 2 : 0);
            if (charactersRead - recordStart > MAX_RECORD_CHARACTERS) {
                throw new CsvParseException("the row has more than " + MAX_RECORD_CHARACTERS + " characters");
            }
            // The size of a pipe is unknown when it is opened.
            if (charactersRead > MAX_FILE_SIZE) {
                throw new CsvParseException(FILE_TOO_LARGE);
            }
            // A separator or a line ending follows.
            charactersRead++;
            fields.add(new Field(content, isQuoted));
        }

        @Override
        protected Line buildRecord() {
            return new Line(lineNumber, fields);
        }
    }
}
