// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import io.quorate.internal.file.CsvRecords.Line;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Where the columns of a {@link CsvTable} are. The header or the first data row fixes that for all rows, so that a missing value cannot
 * shift the others.
 *
 * @param places the index of each column that the file has, by the column's name
 */
record CsvLayout(Map<String, Integer> places, @Nullable Line header) {
    private static final Pattern WORD_BREAKS = Pattern.compile("[\\h\\v#._-]");
    private static final Map<String, String> SPELLINGS = Map.of(
            "group", "(escaped|consumer)?group(id|name)?",
            "topic", "topic(name)?",
            "partition", "partition(id)?",
            "offset", "(new|current)?offset");
    private static final Pattern ANY_OFFSET_BUT_THE_END = Pattern.compile("(?!(log)?endoffset$).*offset.*");

    /** Returns the layout of a line that names all required columns, in any order and among any others. */
    static Optional<CsvLayout> ofHeader(Line line, List<String> columns, List<String> required) {
        List<String> names = line.texts();
        if (required.stream().anyMatch(column -> placesOf(column, names).isEmpty())) {
            return Optional.empty();
        }
        Map<String, Integer> places = new HashMap<>();
        for (String column : columns) {
            List<Integer> found = column.equals("offset") ? possibleOffsets(names) : placesOf(column, names);
            if (found.size() > 1) {
                throw line.invalid("the header has a duplicate column " + column + ": "
                        + CsvRow.quoted(names.get(found.get(0))) + " and " + CsvRow.quoted(names.get(found.get(1))));
            }
            found.forEach(place -> places.put(column, place));
        }
        return Optional.of(new CsvLayout(places, line));
    }

    /** Beside a current offset, a column such as {@code target offset} may be the one that is meant, so it must not be ignored. */
    private static List<Integer> possibleOffsets(List<String> names) {
        boolean namesNewOffset = names.stream().map(CsvLayout::normalized).anyMatch("newoffset"::equals);
        return namesNewOffset ? placesOf("offset", names) : placesOf(ANY_OFFSET_BUT_THE_END, names);
    }

    private static List<Integer> placesOf(String column, List<String> names) {
        return placesOf(Pattern.compile(SPELLINGS.getOrDefault(column, normalized(column))), names);
    }

    private static List<Integer> placesOf(Pattern spellings, List<String> names) {
        return IntStream.range(0, names.size())
                .filter(place -> spellings.matcher(normalized(names.get(place))).matches())
                .boxed()
                .toList();
    }

    /** Returns a column's name in lower case and without word breaks. */
    static String normalized(String name) {
        return WORD_BREAKS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** Returns the layout of a file without a header: the columns are in the usual order, perhaps with empty ones between them. */
    static CsvLayout ofFirstRow(Line line, List<String> columns, List<String> required) {
        List<Integer> filled = new ArrayList<>(line.filledColumns());
        List<String> values = line.filledTexts();
        // Every data row has a number. A line of one or two words is more likely a mistyped row than a header.
        if (values.size() > 2 && values.stream().noneMatch(CsvRow::startsWithNumber)) {
            throw line.invalid("the header " + CsvRow.quoted(String.join(",", values))
                    + " does not have the expected column names");
        }
        if (filled.size() < required.size()) {
            filled = IntStream.range(0, required.size()).boxed().toList();
        } else if (filled.size() < columns.size() && filled.getFirst() > 0) {
            // The optional column is blank in this row, and may be filled in later ones.
            filled.addFirst(filled.getFirst() - 1);
        }
        // The only table with an optional column ends with two numbers, so a word after them is a column too many.
        boolean endsWithRemark = values.size() > 3
                && values.subList(1, 3).stream().allMatch(CsvRow::isNumber)
                && !CsvRow.startsWithNumber(values.get(3));
        List<String> present = filled.size() < columns.size() || endsWithRemark ? required : columns;
        Map<String, Integer> places = new HashMap<>();
        for (int i = 0; i < present.size(); i++) {
            places.put(present.get(i), filled.get(i));
        }
        return new CsvLayout(places, null);
    }

    /** Throws if a row lacks a column, or has a value that belongs to no column of the file. */
    void requireFit(Line line, char separator) {
        int size = line.fields().size();
        int width = header == null ? 0 : header.fields().size();
        String extra = "";
        for (int place = width; place < size && extra.isEmpty(); place++) {
            String text = line.fields().get(place).text();
            // If the header's last column is ignored, even an empty field after it can mean that the separator in a
            // value such as 1,200 has shifted the row.
            if ((!text.isEmpty() && !places.containsValue(place)) || (width > 0 && !places.containsValue(width - 1))) {
                extra = (width > 0 ? ", more than the header" : "") + "; column " + (place + 1) + " ("
                        + CsvRow.quoted(text) + ") is one too many";
            }
        }
        if (!extra.isEmpty() || places.values().stream().anyMatch(place -> place >= size)) {
            throw line.invalid(CsvRow.quoted(String.join(String.valueOf(separator), line.texts())) + " has "
                    + Text.count(size, "field") + extra);
        }
    }
}
