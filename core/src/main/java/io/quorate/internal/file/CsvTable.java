// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import io.quorate.internal.file.CsvRecords.Field;
import io.quorate.internal.file.CsvRecords.Line;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a CSV file as editors and spreadsheets save it: with commas, semicolons or tabs, an optional header, and titles above the data. The
 * readers of offsets and of traffic use it. {@link CsvRecords} splits the text, {@link CsvLayout} finds the columns, and {@link CsvRow}
 * parses the values. Not thread-safe.
 */
public final class CsvTable {
    private static final int SAMPLE_BYTES = 1 << 20;
    private static final int SAMPLE_RECORDS = 50;
    private static final int MAX_PROBLEMS_SHOWN = 10;
    private static final Pattern WORD_BREAKS = Pattern.compile("[\\h\\v,;|\"]+");

    /** A number, or the end of a word such as {@code orders:7}, but not a time of day. */
    private static final Pattern NUMERIC_WORD = Pattern.compile("(?!(.*T)?\\d\\d:\\d\\d(:\\d\\d)?$)(-?\\d+|.*:\\d+)");

    private final Path file;
    private final String expected;
    private final List<String> columns;
    private final List<String> required;
    private @Nullable Consumer<String> comments;
    private char separator = ',';
    private boolean isKnownToBeUtf8;

    /** {@code columns} are separated by commas. The first may be optional, as in {@code [group,]topic,partition,offset}. */
    public CsvTable(Path file, String columns) {
        this.file = file;
        this.expected = columns;
        this.columns = List.of(columns.replaceAll("[\\[\\]]", "").split(","));
        this.required = this.columns.subList(columns.startsWith("[") ? 1 : 0, this.columns.size());
    }

    /** Treats lines that start with {@code #} as comments, and passes on their text. */
    public CsvTable comments(Consumer<String> reader) {
        this.comments = reader;
        return this;
    }

    /**
     * Passes on each data row. The reader refuses one by throwing an {@link IllegalArgumentException}.
     *
     * @throws CharConversionException if the file is neither UTF-8 nor UTF-16 with a byte order mark
     * @throws IllegalArgumentException if its content is invalid; the message names the file, and the lines of the first problems
     */
    public void forEach(Consumer<CsvRow> reader) throws IOException {
        List<String> problems = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            if (Files.size(file) > CsvRecords.MAX_FILE_SIZE) {
                throw new IllegalArgumentException(CsvRecords.FILE_TOO_LARGE);
            }
            readRows(in, reader, problems);
        } catch (IllegalArgumentException e) {
            // After a row with the wrong shape, the others would probably repeat the problem.
            problems.add(String.valueOf(e.getMessage()));
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(file + ", " + String.join("; ", problems) + ". Expected " + expected
                    + ", separated by commas, semicolons or tabs");
        }
    }

    private void readRows(InputStream in, Consumer<CsvRow> reader, List<String> problems) throws IOException {
        // The file is opened once, because it may be a pipe.
        byte[] sample = in.readNBytes(SAMPLE_BYTES);
        CsvLayout layout = chooseSeparatorAndPeek(sample).stream()
                .flatMap(line -> CsvLayout.ofHeader(line, columns, required).stream())
                .findFirst()
                .orElse(null);
        int headerLine =
                layout == null || layout.header() == null ? 0 : layout.header().number();
        var records = new CsvRecords(
                new SequenceInputStream(new ByteArrayInputStream(sample), in), separator, comments != null);
        for (Line line = records.next(); line != null && problems.size() < MAX_PROBLEMS_SHOWN; line = records.next()) {
            requireDecoded(line);
            if (comments != null && line.startsWithHash()) {
                comments.accept(commentText(line));
            } else if (line.number() < headerLine && looksLikeData(line)) {
                throw line.invalid(CsvRow.quoted(String.join(",", line.texts()))
                        + " could be data, but is above the header; move or remove it");
            } else if (line.number() > headerLine && (layout != null || !isPlainTitle(line))) {
                layout = layout == null ? CsvLayout.ofFirstRow(line, columns, required) : layout;
                layout.requireFit(line, separator);
                try {
                    reader.accept(new CsvRow(line, layout, separator));
                } catch (IllegalArgumentException e) {
                    problems.add("line " + line.number() + ": " + e.getMessage());
                }
            }
        }
    }

    /**
     * Chooses the separator with which the most of the first records have the required columns, and returns those records without the
     * comments. In a tie, the order of preference is comma, semicolon, tab.
     */
    private List<Line> chooseSeparatorAndPeek(byte[] sample) throws IOException {
        List<Line> best = List.of();
        for (char candidate : new char[] {',', ';', '\t'}) {
            var records = new CsvRecords(new ByteArrayInputStream(sample), candidate, comments != null);
            List<Line> fitting = new ArrayList<>();
            try {
                int seen = 0;
                for (Line line = records.next(); line != null && seen < SAMPLE_RECORDS; line = records.next()) {
                    boolean isComment = comments != null && line.startsWithHash();
                    seen += isComment ? 0 : 1;
                    if (!isComment && line.fields().size() >= required.size()) {
                        fitting.add(line);
                    }
                }
            } catch (IllegalArgumentException _) {
                // The separator is wrong, the sample is cut off, or there is a fault that reading will report.
            }
            if (fitting.size() > best.size()) {
                best = fitting;
                separator = candidate;
            }
        }
        return best;
    }

    /** Whether a line above the header has a number and lacks at most one column, or is a row with another separator. */
    private boolean looksLikeData(Line line) {
        List<String> values = line.filledTexts();
        if (values.size() > 1) {
            return values.size() >= required.size() - 1 && values.stream().anyMatch(CsvRow::isNumber);
        }
        List<String> words = WORD_BREAKS.splitAsStream(values.getFirst()).toList();
        return words.size() > 1
                && words.size() <= columns.size()
                && words.stream().skip(words.size() - 2L).allMatch(CsvRow::isNumber);
    }

    /** Whether a line at the start of a file without a header cannot be data, not even with missing values or another separator. */
    private static boolean isPlainTitle(Line line) {
        List<String> values = line.filledTexts();
        return values.size() == 1
                && values.getFirst().contains(" ")
                && WORD_BREAKS.splitAsStream(values.getFirst()).noneMatch(NUMERIC_WORD.asMatchPredicate());
    }

    /** A spreadsheet splits a comment into cells, and pads it with separators. */
    private String commentText(Line line) {
        String text = String.join(separator + " ", line.texts());
        int end = text.length();
        while (text.charAt(end - 1) == separator || text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(1, end).strip();
    }

    /** Refuses the U+FFFD that stands for invalid bytes, and the zero bytes of UTF-16 without a mark. A group id may have both. */
    private void requireDecoded(Line line) throws IOException {
        for (Field field : line.fields()) {
            if ((field.content().indexOf('\uFFFD') >= 0 && !isValidUtf8())
                    || (field.content().indexOf('\0') >= 0 && !field.isQuoted() && !line.startsWithHash())) {
                throw new CharConversionException(file + ", line " + line.number()
                        + " is not valid UTF-8 (it may be Windows-1252, or UTF-16 without a byte order mark)."
                        + " Save the file as UTF-8");
            }
        }
    }

    private boolean isValidUtf8() throws IOException {
        if (!isKnownToBeUtf8 && Files.isRegularFile(file)) {
            try (Reader strict = Files.newBufferedReader(file)) {
                strict.transferTo(Writer.nullWriter());
                isKnownToBeUtf8 = true;
            } catch (CharacterCodingException _) {
                return false;
            }
        }
        return isKnownToBeUtf8;
    }
}
