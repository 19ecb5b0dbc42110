// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import io.quorate.internal.file.CsvRecords.Field;
import io.quorate.internal.file.CsvRecords.Line;
import io.quorate.internal.text.Text;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The values of one row of a {@link CsvTable}, by the names of their columns. An invalid value causes an {@link IllegalArgumentException}
 * that quotes it, to which the table adds the file and the line.
 */
public final class CsvRow {
    private static final int MAX_QUOTED = 80;
    private static final Pattern DECIMAL = Pattern.compile("\\+?(\\d+([.,]\\d*)?|[.,]\\d+)([eE][+-]?\\d+)?");
    private static final Pattern MAYBE_THOUSANDS = Pattern.compile("\\+?[1-9]\\d{0,2}[.,]\\d{3}");
    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    /** Spreadsheets and pandas may write an integer as 3.0 or 3.00. Three zeros could be thousands. */
    private static final Pattern ZERO_DECIMALS = Pattern.compile("[.,]00?$");

    private final Line line;
    private final CsvLayout layout;
    private final char separator;

    CsvRow(Line line, CsvLayout layout, char separator) {
        this.line = line;
        this.layout = layout;
        this.separator = separator;
    }

    /** Returns whether the file has a column. Only the optional one can be missing. */
    public boolean has(String column) {
        return layout.places().containsKey(column);
    }

    /** Returns what the header calls a column, in lower case and without word breaks; empty if the file has no header. */
    public String heading(String column) {
        Line header = layout.header();
        return header == null ? "" : CsvLayout.normalized(field(header, column).text());
    }

    /** Returns whether a column that the table does not read has this value. */
    public boolean hasInIgnoredColumn(String value) {
        return IntStream.range(0, line.fields().size())
                .anyMatch(place -> line.fields().get(place).text().equals(value)
                        && !layout.places().containsValue(place));
    }

    public boolean isQuoted(String column) {
        return field(line, column).isQuoted();
    }

    /** Returns a value without the white space around it. */
    public String text(String column) {
        return field(line, column).text();
    }

    /** Returns a name that may have any characters. White space around it is a part of it only inside quotes. */
    public String exactName(String column) {
        Field field = field(line, column);
        if (field.isQuoted()) {
            return field.content();
        } else if (field.content().contains("\"")) {
            throw invalid(column, "which has a quote that does not enclose it");
        }
        // Unlike text(), this keeps no-break spaces inside the name.
        int start = field.content().replace('\u00A0', ' ').indexOf(field.text());
        return field.content().substring(start, start + field.text().length());
    }

    /** Reads the columns {@code topic} and {@code partition}. */
    public TopicPartition partition() {
        String topic = text("topic");
        if (!TOPIC.matcher(topic).matches()) {
            throw new IllegalArgumentException(quoted(topic) + " is not a valid topic name");
        }
        // The rows of a topic share one string, so that a large file needs less heap.
        return new TopicPartition(topic.intern(), (int) integer("partition", Integer.MAX_VALUE));
    }

    /** Parses an integer from 0 to {@code max}. It refuses an exponent, with which a spreadsheet shows a number that it has rounded. */
    public long integer(String column, long max) {
        try {
            long value = Long.parseLong(ZERO_DECIMALS.matcher(text(column)).replaceFirst(""));
            if (value >= 0 && value <= max) {
                return value;
            }
        } catch (NumberFormatException _) {
            // reported below, like a number out of range
        }
        throw invalid(
                column, "but must be an integer from 0 to " + max + " without an exponent or thousands separators");
    }

    /** Parses a number from 0 to {@code max}, with a decimal point or comma, and refuses to guess at thousands separators. */
    public double decimal(String column, long max) {
        String text = text(column);
        // Only programs whose decimal mark is the point separate fields with commas.
        if ((separator != ',' || text.contains(","))
                && MAYBE_THOUSANDS.matcher(text).matches()) {
            throw invalid(column, "which is ambiguous: remove the thousands separator, or round to two decimals");
        }
        double value = isNumber(text) ? Double.parseDouble(text.replace(',', '.')) : -1;
        if (value < 0 || value > (double) max) {
            throw invalid(column, "but must be a number from 0 to " + max + " without a unit or thousands separators");
        }
        return value;
    }

    private Field field(Line of, String column) {
        return of.fields().get(Objects.requireNonNull(layout.places().get(column), column));
    }

    private IllegalArgumentException invalid(String column, String why) {
        return new IllegalArgumentException(column + " is " + quoted(text(column)) + ", " + why);
    }

    static boolean isNumber(String text) {
        return DECIMAL.matcher(text).matches();
    }

    static boolean startsWithNumber(String text) {
        return DECIMAL.matcher(text.startsWith("-") ? text.substring(1) : text).lookingAt();
    }

    /** Returns a value for a message, shortened. */
    static String quoted(String text) {
        return "\"" + Text.printable(text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text) + "\"";
    }
}
