// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.csv;

import io.quorate.internal.TextFile;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.csv.CsvScanner.Line;
import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV file as editors and spreadsheets save it: with commas, semicolons or tabs, with or without quotes. The header is
 * optional. It may have other columns and another order, and the lines above it are skipped. Invalid content causes an {@link
 * IllegalArgumentException} that names the file and the line. Not thread-safe.
 */
public final class CsvRows {
    private static final int MOST_BYTES = 256 << 20;
    private static final int START = 50;
    private static final int MAX_QUOTED = 80;
    private static final Pattern DECIMAL = Pattern.compile("\\+?(\\d+([.,]\\d*)?|[.,]\\d+)([eE][+-]?\\d+)?");
    private static final Pattern MAYBE_THOUSANDS = Pattern.compile("\\+?[1-9]\\d{0,2}[.,]\\d{3}");
    private static final Pattern NAME_BREAKS = Pattern.compile("[\\s-]+");

    private final Path file;
    private final List<String> columns;
    private @Nullable Consumer<String> comments;
    private char separator = ',';
    private int line;

    /** {@code columns}: their names, separated by commas. */
    public CsvRows(Path file, String columns) {
        this.file = file;
        this.columns = List.of(columns.split(","));
    }

    /** Where the columns are; {@code headerLine} is 0 without a header. */
    private record Layout(int headerLine, int width, List<Integer> places) {}

    /** Treats lines that start with {@code #} as comments, and passes on their text. */
    public CsvRows comments(Consumer<String> reader) {
        this.comments = reader;
        return this;
    }

    /** Passes on the fields of each row, in the order of the columns. */
    public void forEach(Consumer<String[]> row) throws IOException {
        if (Files.size(file) > MOST_BYTES) {
            throw new IllegalArgumentException(file + " is larger than " + MOST_BYTES + " bytes");
        }
        // The decoder replaces what is not UTF-8, so that the row can be named.
        try (Reader text = new BufferedReader(new InputStreamReader(TextFile.open(file), StandardCharsets.UTF_8))) {
            read(text, row);
        } catch (CharConversionException e) {
            throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
        }
    }

    private static String beginning(Reader text) throws IOException {
        CharBuffer beginning = CharBuffer.allocate(CsvScanner.LONGEST);
        text.mark(beginning.capacity() + 1);
        int read = 0;
        while (beginning.hasRemaining() && read >= 0) {
            read = text.read(beginning);
        }
        text.reset();
        return beginning.flip().toString();
    }

    private void read(Reader whole, Consumer<String[]> row) throws IOException {
        String text = beginning(whole);
        for (char other : new char[] {';', '\t'}) {
            separator = fitting(text, other) > fitting(text, separator) ? other : separator;
        }
        Layout layout = layout(start(text, separator));
        for (CsvScanner scanner = new CsvScanner(whole, separator, comments != null); scanner.hasNext(); ) {
            Line found = scanner.next();
            line = found.number();
            if (scanner.isTooLong()) {
                throw wrong("the row has more than " + CsvScanner.LONGEST + " characters, or a quote is not closed");
            } else if (found.fields().stream().anyMatch(field -> field.indexOf('\uFFFD') >= 0)) {
                throw new IllegalArgumentException(file + ", line " + line
                        + " is not valid UTF-8 (it may be Windows-1252 or ISO-8859-1). Save the file as UTF-8");
            } else if (found.unclosed()) {
                throw wrong("a quote is not closed");
            } else if (comments != null && isComment(found)) {
                comments.accept(comment(found));
            } else if (line > layout.headerLine() && !isEmpty(found) && !isForExcel(found)) {
                row.accept(fields(found.fields(), layout));
            }
        }
    }

    private List<Line> start(String text, char candidate) throws IOException {
        List<Line> start = new ArrayList<>();
        CsvScanner scanner = new CsvScanner(new StringReader(text), candidate, comments != null);
        while (scanner.hasNext() && start.size() < START) {
            Line found = scanner.next();
            if (!isComment(found)) {
                start.add(found);
            }
        }
        return start;
    }

    /** How many of the first lines a separator splits into enough fields. */
    private long fitting(String text, char candidate) throws IOException {
        return start(text, candidate).stream()
                .filter(found -> found.fields().size() >= columns.size())
                .count();
    }

    private Layout layout(List<Line> start) {
        for (Line found : start) {
            List<String> names = found.fields().stream()
                    .map(name -> NAME_BREAKS.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT))
                    .toList();
            if (names.containsAll(columns)) {
                line = found.number();
                for (String column : columns) {
                    if (names.indexOf(column) != names.lastIndexOf(column)) {
                        throw wrong("the header has a duplicate column " + column);
                    }
                }
                return new Layout(
                        line, names.size(), columns.stream().map(names::indexOf).toList());
            }
        }
        start.stream()
                .filter(found -> !isEmpty(found) && !isForExcel(found))
                .findFirst()
                .ifPresent(this::refuseOtherHeader);
        return new Layout(
                0, columns.size(), IntStream.range(0, columns.size()).boxed().toList());
    }

    /** Every row has a number. Two words alone are more likely a mistyped row than a header. */
    private void refuseOtherHeader(Line first) {
        List<String> fields = first.fields();
        if (fields.size() > 2
                && fields.stream().noneMatch(field -> DECIMAL.matcher(field).lookingAt())) {
            line = first.number();
            throw wrong("the header " + quoted(String.join(",", fields)) + " does not have the expected column names");
        }
    }

    private String[] fields(List<String> fields, Layout layout) {
        boolean isTooLong = fields.stream().skip(layout.width()).anyMatch(field -> !field.isEmpty());
        if (isTooLong || fields.size() <= Collections.max(layout.places())) {
            throw wrong(quoted(String.join(String.valueOf(separator), fields)) + " has "
                    + Text.count(fields.size(), "field")
                    + (layout.headerLine() > 0 && isTooLong ? ", more than the header" : ""));
        }
        return layout.places().stream().map(fields::get).toArray(String[]::new);
    }

    private boolean isComment(Line found) {
        return comments != null
                && !found.fields().isEmpty()
                && found.fields().get(0).startsWith("#");
    }

    /** A spreadsheet pads the line with separators. */
    private String comment(Line found) {
        String text = String.join(separator + " ", found.fields());
        int end = text.length();
        while (text.charAt(end - 1) == separator || text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(1, end).strip();
    }

    private static boolean isEmpty(Line found) {
        return found.fields().stream().allMatch(String::isEmpty);
    }

    /** {@code sep=;} tells Excel the separator. */
    private static boolean isForExcel(Line found) {
        return found.number() == 1 && found.fields().get(0).startsWith("sep=");
    }

    /** Parses an integer from 0 to {@code max}. */
    public long number(String field, String name, long max) {
        try {
            // pandas writes integers as 3.0 once their column has had a missing value.
            long value = Long.parseLong(field.endsWith(".0") ? field.substring(0, field.length() - 2) : field);
            if (value >= 0 && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // reported below, like a number out of range
        }
        throw wrong(name + " is " + quoted(field) + ", but must be an integer from 0 to " + max);
    }

    /** Parses a number from 0 to {@code max}, with a decimal point or comma, and refuses to guess at thousands separators. */
    public double decimal(String field, String name, long max) {
        // Only programs whose decimal mark is the point separate fields with commas.
        if (MAYBE_THOUSANDS.matcher(field).matches() && (separator != ',' || field.contains(","))) {
            throw wrong(name + " is " + quoted(field) + ", which is ambiguous: remove the thousands separator, or"
                    + " round to two decimals");
        }
        double value = DECIMAL.matcher(field).matches() ? Double.parseDouble(field.replace(',', '.')) : -1;
        if (value < 0 || value > (double) max) {
            throw wrong(name + " is " + quoted(field) + ", but must be a number from 0 to " + max
                    + " without a unit or thousands separators");
        }
        return value;
    }

    /** The exception for a problem in the current row. */
    public IllegalArgumentException wrong(String problem) {
        return new IllegalArgumentException(
                file + ", line " + line + ": " + problem + ". Expected " + String.join(",", columns));
    }

    /** A field for a message, shortened. */
    public static String quoted(String field) {
        return "\"" + (field.length() > MAX_QUOTED ? field.substring(0, MAX_QUOTED) + "..." : field) + "\"";
    }
}
