// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.csv;

import io.quorate.internal.file.CsvReader;
import io.quorate.internal.file.CsvReader.Line;
import io.quorate.internal.text.Text;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV file as editors and spreadsheets save it: with commas, semicolons or tabs, with or without quotes. The header is
 * optional. It may have other columns and another order, and the lines above it are skipped. Invalid content causes an
 * {@link IllegalArgumentException} that names the file and the line. {@code TrafficCsv} uses it. Not thread-safe.
 */
public final class CsvRows {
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
        try (CsvReader reader = CsvReader.open(file, comments != null, this::invalidFile)) {
            Layout layout = layout(reader.detectSeparatorAndPeek(columns.size()));
            separator = reader.separator();
            for (Line found = reader.next(); found != null; found = reader.next()) {
                line = found.number();
                if (comments != null && reader.isComment(found)) {
                    comments.accept(comment(found));
                } else if (line > layout.headerLine()) {
                    row.accept(fields(stripped(found), layout));
                }
            }
        } catch (CharConversionException e) {
            throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
        }
    }

    private static List<String> stripped(Line found) {
        return found.fields().stream()
                .map(field -> field.replace('\u00A0', ' ').strip())
                .toList();
    }

    private Layout layout(List<Line> start) {
        for (Line found : start) {
            List<String> names = stripped(found).stream()
                    .map(name -> NAME_BREAKS.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT))
                    .toList();
            if (names.containsAll(columns)) {
                line = found.number();
                for (String column : columns) {
                    if (names.indexOf(column) != names.lastIndexOf(column)) {
                        throw invalidRow("the header has a duplicate column " + column);
                    }
                }
                return new Layout(
                        line, names.size(), columns.stream().map(names::indexOf).toList());
            }
        }
        start.stream().findFirst().ifPresent(this::refuseOtherHeader);

        return new Layout(
                0, columns.size(), IntStream.range(0, columns.size()).boxed().toList());
    }

    /**
     * Throws if the first line is a header with other names. Every data row has a number, so a line without one is taken for a header,
     * unless it has at most two fields: that is more likely a mistyped row.
     */
    private void refuseOtherHeader(Line first) {
        List<String> fields = stripped(first);
        if (fields.size() > 2
                && fields.stream().noneMatch(field -> DECIMAL.matcher(field).lookingAt())) {
            line = first.number();
            throw invalidRow(
                    "the header " + quoted(String.join(",", fields)) + " does not have the expected column names");
        }
    }

    private String[] fields(List<String> fields, Layout layout) {
        Optional<String> extra = IntStream.range(layout.width(), fields.size())
                .filter(index -> !fields.get(index).isEmpty())
                .mapToObj(index -> "; column " + (index + 1) + " (" + quoted(fields.get(index)) + ") is one too many")
                .findFirst();
        boolean isTooLong = extra.isPresent();
        if (isTooLong || fields.size() <= Collections.max(layout.places())) {
            throw invalidRow(quoted(String.join(String.valueOf(separator), fields)) + " has "
                    + Text.count(fields.size(), "field")
                    + (layout.headerLine() > 0 && isTooLong ? ", more than the header" : "") + extra.orElse(""));
        }
        return layout.places().stream().map(fields::get).toArray(String[]::new);
    }

    /** A spreadsheet pads the line with separators. */
    private String comment(Line found) {
        String text = String.join(separator + " ", stripped(found));
        int end = text.length();
        while (text.charAt(end - 1) == separator || text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(1, end).strip();
    }

    /** Parses an integer from 0 to {@code max}. */
    public long number(String field, String name, long max) {
        try {
            // pandas writes integers as 3.0 once their column has had a missing value.
            long value = Long.parseLong(field.endsWith(".0") ? field.substring(0, field.length() - 2) : field);
            if (value >= 0 && value <= max) {
                return value;
            }
        } catch (NumberFormatException _) {
            // reported below, like a number out of range
        }
        throw invalidRow(name + " is " + quoted(field) + ", but must be an integer from 0 to " + max);
    }

    /** Parses a number from 0 to {@code max}, with a decimal point or comma, and refuses to guess at thousands separators. */
    public double decimal(String field, String name, long max) {
        // Only programs whose decimal mark is the point separate fields with commas.
        if (MAYBE_THOUSANDS.matcher(field).matches() && (separator != ',' || field.contains(","))) {
            throw invalidRow(name + " is " + quoted(field) + ", which is ambiguous: remove the thousands separator, or"
                    + " round to two decimals");
        }
        double value = DECIMAL.matcher(field).matches() ? Double.parseDouble(field.replace(',', '.')) : -1;
        if (value < 0 || value > (double) max) {
            throw invalidRow(name + " is " + quoted(field) + ", but must be a number from 0 to " + max
                    + " without a unit or thousands separators");
        }
        return value;
    }

    /** The exception for a problem in the current row. */
    public IllegalArgumentException invalidRow(String problem) {
        return invalidFile("line " + line + ": " + problem);
    }

    private IllegalArgumentException invalidFile(String problem) {
        return new IllegalArgumentException(file + ", " + problem + ". Expected " + String.join(",", columns));
    }

    /** A field for a message, shortened. */
    public static String quoted(String field) {
        return "\"" + (field.length() > MAX_QUOTED ? field.substring(0, MAX_QUOTED) + "..." : field) + "\"";
    }
}
