// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.file.CsvReader.Line;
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
    private static final Pattern TIME = Pattern.compile("(.*T)?\\d\\d:\\d\\d(:\\d\\d)?");

    /** Empty unless the row consists of the columns' names, in any order. */
    static Optional<OffsetColumns> ofHeader(Line row) {
        List<Integer> filled = filledColumns(row);
        List<Integer> named = new ArrayList<>();
        // Only a header with four columns has the group.
        for (String name : NAMES.subList(filled.size() == 4 ? 0 : 1, 4)) {
            filled.stream()
                    .filter(index -> row.fields()
                            .get(index)
                            .replaceAll("[\\h\\v#._-]", "")
                            .matches("(?i)" + name))
                    .findFirst()
                    .ifPresent(named::add);
        }
        return named.size() == Math.max(3, filled.size()) ? Optional.of(new OffsetColumns(named)) : Optional.empty();
    }

    static Optional<OffsetColumns> ofData(Line row) {
        List<Integer> filled = new ArrayList<>(filledColumns(row));
        if (filled.size() == 3 && filled.get(0) > 0) {
            // Old clients can commit with an empty group id.
            filled.add(0, filled.get(0) - 1);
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
                : cells.size() == 1 && cells.get(0).contains(" ");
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
