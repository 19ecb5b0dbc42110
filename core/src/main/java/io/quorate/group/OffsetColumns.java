// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.file.CsvReader.Line;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The column layout of a file that {@link OffsetsCsv} reads. The header or the first data row fixes it for all rows, so that a missing
 * value cannot shift the others.
 *
 * @param indexes the columns of the group, if there is one, and of topic, partition and offset
 */
record OffsetColumns(List<Integer> indexes) {
    private static final List<String> NAMES =
            List.of("(consumer)?group(id)?", "topic(name)?", "partition(id)?", "(new|current)?offset");
    private static final Pattern WORDS = Pattern.compile("[\\h\\v,;|\"]+");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+|.*:\\d+");
    private static final Pattern INTEGER = Pattern.compile("\\d+");
    private static final Pattern NUMERIC = Pattern.compile("[+-]?\\d");
    private static final int MAX_QUOTED = 80;
    private static final Pattern TIME = Pattern.compile("(.*T)?\\d\\d:\\d\\d(:\\d\\d)?");

    /** Empty unless the row consists of the columns' names, in any order. */
    static Optional<OffsetColumns> ofHeader(Line row) {
        List<Integer> filled = filledColumns(row);
        List<Integer> named = new ArrayList<>();
        // Only a header with four columns has the group.
        for (String name : NAMES.subList(filled.size() == 4 ? 0 : 1, 4)) {
            filled.stream()
                    .filter(index -> isNamed(row.fields().get(index), name))
                    .findFirst()
                    .ifPresent(named::add);
        }
        return named.size() == Math.max(3, filled.size()) ? Optional.of(new OffsetColumns(named)) : Optional.empty();
    }

    private static boolean isNamed(String cell, String name) {
        return cell.replaceAll("[\\h\\v#._-]", "").matches("(?i)" + name);
    }

    /** Names the columns that are too many, if the row is a header that has topic, partition and offset, but also other columns. */
    static Optional<String> extraInHeader(Line row) {
        List<String> extra = new ArrayList<>(
                filledColumns(row).stream().map(row.fields()::get).toList());
        for (String name : NAMES) {
            List<String> matching =
                    extra.stream().filter(cell -> isNamed(cell, name)).toList();
            if (matching.isEmpty() && !name.equals(NAMES.getFirst())) {
                return Optional.empty();
            }
            // Of two columns with the same meaning, only the user knows which to keep, so both are named.
            if (matching.size() == 1) {
                extra.removeAll(matching);
            }
        }
        return extra.isEmpty()
                ? Optional.empty()
                : Optional.of("the header has too many columns: "
                        + Text.list(extra.stream().map(OffsetColumns::quoted).toList()));
    }

    /** Names the first column that is too many, by its number and value, if a data row has more values than the layout or any layout. */
    static Optional<String> extraInData(Line row, Optional<OffsetColumns> layout) {
        List<Integer> filled = filledColumns(row);
        List<String> cells = filled.stream().map(row.fields()::get).toList();
        // Without a layout, two numbers and then a word are a partition, an offset and an extra column.
        boolean lacksGroup = cells.size() > 3
                && INTEGER.matcher(cells.get(1)).matches()
                && INTEGER.matcher(cells.get(2)).matches()
                && !NUMERIC.matcher(cells.get(3)).lookingAt();
        List<Integer> expected = layout.map(OffsetColumns::indexes)
                .orElseGet(() -> filled.stream().limit(lacksGroup ? 3 : 4).toList());
        return filled.stream()
                .filter(index -> !row.strayQuote() && filled.size() > expected.size() && !expected.contains(index))
                .findFirst()
                .map(index ->
                        "column " + (index + 1) + " (" + quoted(row.fields().get(index)) + ") is one too many");
    }

    private static String quoted(String cell) {
        return "\"" + Text.printable(cell.length() > MAX_QUOTED ? cell.substring(0, MAX_QUOTED) + "..." : cell) + "\"";
    }

    static Optional<OffsetColumns> ofData(Line row) {
        List<Integer> filled = new ArrayList<>(filledColumns(row));
        if (filled.size() == 3 && filled.getFirst() > 0) {
            // Old clients can commit with an empty group id.
            filled.add(0, filled.getFirst() - 1);
        }
        return filled.size() == 3 || filled.size() == 4 ? Optional.of(new OffsetColumns(filled)) : Optional.empty();
    }

    /**
     * Whether the row is a caption that may be skipped: it cannot be data, not even with missing values or another separator.
     *
     * <p>Above a header, a caption has fewer than three cells and no number, or is one cell of several words with one number. Elsewhere it
     * must be one cell with a space and no number. A time of day does not count as a number.
     */
    static boolean isTitle(Line row, boolean aboveHeader) {
        List<String> cells = filledColumns(row).stream().map(row.fields()::get).toList();
        List<String> words = WORDS.splitAsStream(String.join(" ", cells)).toList();
        long numbers = words.stream()
                .filter(NUMBER.asMatchPredicate().and(TIME.asMatchPredicate().negate()))
                .count();
        if (numbers > 0) {
            return aboveHeader && numbers == 1 && cells.size() == 1 && words.size() > 1;
        }
        return aboveHeader
                ? cells.size() < 3
                : cells.size() == 1 && cells.getFirst().contains(" ");
    }

    /** Returns the row's values in the order of the layout; none if the row has a stray quote, lacks a column, or fills another one. */
    List<String> cells(Line row) {
        boolean fits = !row.strayQuote()
                && indexes.containsAll(filledColumns(row))
                && indexes.stream().allMatch(index -> index < row.fields().size());
        return fits ? indexes.stream().map(row.fields()::get).toList() : List.of();
    }

    private static List<Integer> filledColumns(Line row) {
        return IntStream.range(0, row.fields().size())
                .filter(index -> !row.fields().get(index).isEmpty())
                .boxed()
                .toList();
    }
}
