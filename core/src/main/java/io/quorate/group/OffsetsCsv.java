// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.file.CsvReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and writes the CSV files that {@code kafka-consumer-groups.sh --reset-offsets} uses with {@code --from-file} and {@code --export}.
 * The script writes no header. A line is {@code topic,partition,offset} for one group, and {@code group,topic,partition,offset} for
 * several. A file is limited to 256 MiB, and a row to 1,048,576 characters. Semicolons and tabs are also accepted as separators, because
 * spreadsheets may use them.
 *
 * <p>Empty columns are ignored. A file may have a header, which names the columns in any order. A file may also begin with a line of free
 * text, such as a spreadsheet's caption, which is skipped. However, if that line could be a damaged data row, the file is rejected, so that
 * no offset is silently dropped. For example, in a file without a header, {@code Offsets before the upgrade} is skipped. A single word such
 * as {@code orders}, or text with a number such as {@code orders 0 42}, counts as a damaged row.
 *
 * <p>A file that names groups must name one on every row, so merged cells are rejected. Only in a file without a header may the first rows
 * have a blank group: they belong to the group with an empty id, which old clients can use.
 */
public final class OffsetsCsv {
    private static final Pattern PLAIN = Pattern.compile("[\\w.-]+");
    private static final Pattern SEPARATOR = Pattern.compile("\\d\"?(?: *+(?=[;|:\\t]))?([;|:\\t ]) *+\"?\\d++\"?$");
    private static final int MAX_PROBLEMS_SHOWN = 10;

    private OffsetsCsv() {}

    /**
     * Reads the offsets of one group, from a file with or without a group column.
     *
     * @param file the file
     * @param groupId the group
     * @return the offsets to reset the group to
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if a line is malformed, a partition is listed twice, or the file has nothing for the group
     */
    public static ResetTarget.Offsets read(Path file, String groupId) throws IOException {
        Map<String, ResetTarget.Offsets> groups = parse(file, Optional.of(groupId));
        // An empty first column names no group.
        ResetTarget.Offsets offsets = groups.get(groups.size() == 1 && groups.containsKey("") ? "" : groupId);
        if (offsets == null) {
            throw invalidFile(file, "it has no line for group " + groupId + ", only for " + groups.keySet());
        }
        return offsets;
    }

    /**
     * Reads the offsets of several groups, for {@link GroupChanges#planAll(Map)}.
     *
     * @param file a file whose lines begin with the group id
     * @return the offsets to reset each group to, by group id
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if a line is malformed, a partition is listed twice, or the file is empty
     */
    public static Map<String, ResetTarget.Offsets> read(Path file) throws IOException {
        return parse(file, Optional.empty());
    }

    /**
     * Returns CSV text with the offsets that a plan would commit. A plan for {@link ResetTarget.Current} exports the current committed
     * offsets.
     *
     * @param plan the plan
     * @return lines of {@code topic,partition,offset}
     * @throws IllegalArgumentException if the plan is refused for any reason except that the group has active members. Also thrown if the
     *     export could be incomplete, because a group may have committed offsets in topics that the principal is not authorized to describe
     */
    public static String of(ResetPlan plan) {
        return lines(plan, "");
    }

    /**
     * Returns CSV text with the offsets that several plans would commit.
     *
     * @param plans the plans
     * @return lines of {@code group,topic,partition,offset}
     * @throws IllegalArgumentException if a plan is refused for any reason except that the group has active members. Also thrown if the
     *     export could be incomplete, because a group may have committed offsets in topics that the principal is not authorized to describe
     */
    public static String of(List<ResetPlan> plans) {
        return plans.stream()
                .sorted(Comparator.comparing(plan -> !isBlank(plan.request().groupId())))
                .map(plan -> lines(plan, quoted(plan.request().groupId()) + ","))
                .collect(Collectors.joining());
    }

    private static String lines(ResetPlan plan, String prefix) {
        if (plan.problems().stream().anyMatch(problem -> problem.category() != ResetProblem.Category.GROUP_NOT_EMPTY)) {
            throw new IllegalArgumentException("Cannot export the offsets of a refused plan: " + plan.describe()
                    + "To export other groups, leave this plan out.");
        }
        if (ResetNotes.mayMissCommits(plan) && !(plan.request().target() instanceof ResetTarget.Offsets)) {
            throw new IllegalArgumentException(
                    "Cannot export offsets that may be incomplete. Name the topics in the request, or grant DESCRIBE"
                            + " on all topics if some are hidden: " + plan.describe());
        }
        return plan.changes().stream()
                .map(change -> prefix + change.partition().topic() + ","
                        + change.partition().partition() + "," + change.to() + "\n")
                .collect(Collectors.joining());
    }

    private static String quoted(String text) {
        return PLAIN.matcher(text).matches() ? text : "\"" + text.replace("\"", "\"\"") + "\"";
    }

    private static Map<String, ResetTarget.Offsets> parse(Path file, Optional<String> onlyGroup) throws IOException {
        Map<String, Map<TopicPartition, Long>> groups = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        try (CsvReader reader = CsvReader.open(file, false, why -> invalidFile(file, why))) {
            var header = reader.detectSeparatorAndPeek(3).stream()
                    .filter(row -> OffsetColumns.ofHeader(row).isPresent())
                    .findFirst();
            int headerLine = header.map(CsvReader.Line::number).orElse(0);
            Optional<OffsetColumns> layout = Optional.empty();
            boolean anyGroupNamed = false;
            int firstLineWithBlankGroup = 0;
            for (var row = reader.next(); row != null && problems.size() < MAX_PROBLEMS_SHOWN; row = reader.next()) {
                int line = row.number();
                if (layout.isEmpty()) {
                    layout = OffsetColumns.ofHeader(row);
                    if (layout.isPresent() || OffsetColumns.isTitle(row, line < headerLine)) {
                        continue;
                    }
                }
                Optional<String> extra = layout.isEmpty() ? OffsetColumns.extraInHeader(row) : Optional.empty();
                extra = extra.isPresent() ? extra : OffsetColumns.extraInData(row, layout);
                if (extra.isPresent()) {
                    // The other rows probably have that column too, so one error is enough.
                    problems.add(
                            "line " + line + ": " + extra.get() + "; expected " + expectedColumns(layout, onlyGroup));
                    break;
                }
                if (layout.isEmpty()) {
                    layout = OffsetColumns.ofData(row);
                }
                List<String> cells = layout.isPresent() ? layout.get().cells(row) : List.of();
                int columns = onlyGroup.isEmpty()
                        ? 4
                        : layout.map(found -> found.indexes().size()).orElse(3);
                Optional<String> problem = cells.size() == columns
                        ? addOffset(
                                cells,
                                groups.computeIfAbsent(
                                        columns == 4 ? cells.getFirst() : onlyGroup.orElseThrow(),
                                        _ -> new HashMap<>()))
                        : Optional.of("expected " + (columns == 4 ? "group," : "") + "topic,partition,offset"
                                + wrongSeparatorHint(String.join(",", row.fields())));
                problem.ifPresent(text -> problems.add("line " + line + ": " + text));
                if (cells.size() == 4) {
                    boolean blank = isBlank(cells.getFirst());
                    anyGroupNamed |= !blank;
                    if (blank && firstLineWithBlankGroup == 0 && (anyGroupNamed || header.isPresent())) {
                        firstLineWithBlankGroup = line;
                    }
                }
            }
            if (anyGroupNamed && firstLineWithBlankGroup > 0) {
                problems.add(
                        0,
                        "line " + firstLineWithBlankGroup
                                + ": the group is blank; unmerge the cells, and name the group on every"
                                + " row (if its id is really empty, put its rows first in a file without a header)");
            }
            if (header.isPresent() && groups.isEmpty() && problems.isEmpty()) {
                problems.add("line " + headerLine + ": no offsets follow the header");
            }
        }
        if (!problems.isEmpty() || groups.isEmpty()) {
            throw invalidFile(file, problems.isEmpty() ? "it is empty" : String.join("; ", problems));
        }
        Map<String, ResetTarget.Offsets> targets = new TreeMap<>();
        groups.forEach((group, offsets) -> targets.put(group, new ResetTarget.Offsets(offsets)));
        return Collections.unmodifiableMap(targets);
    }

    private static String expectedColumns(Optional<OffsetColumns> layout, Optional<String> onlyGroup) {
        String group =
                layout.map(found -> found.indexes().size() == 4 ? "group," : "").orElse("[group,]");
        return (onlyGroup.isEmpty() ? "group," : group) + "topic,partition,offset";
    }

    private static boolean isBlank(String group) {
        return group.replace('\u00A0', ' ').isBlank();
    }

    /** Returns the part of an error message that names a wrong separator between the row's last two numbers; empty if there is none. */
    private static String wrongSeparatorHint(String row) {
        Matcher found = SEPARATOR.matcher(row);
        return found.find()
                ? ", but the separator is " + (found.group(1).equals("\t") ? "a tab" : "'" + found.group(1) + "'")
                        + " (replace it with a comma)"
                : "";
    }

    /** Adds the row's offset to the map. Returns what is wrong with the row, if anything. */
    private static Optional<String> addOffset(List<String> line, Map<TopicPartition, Long> offsets) {
        List<String> cells = line.subList(line.size() - 3, line.size());
        try {
            TopicPartition partition = new TopicPartition(cells.get(0), Integer.parseInt(cells.get(1)));
            long offset = Long.parseLong(cells.get(2));
            if (partition.topic().isEmpty() || partition.partition() < 0 || offset < 0) {
                return Optional.of("expected a topic name, and a partition and offset of 0 or more");
            }
            return offsets.put(partition, offset) == null
                    ? Optional.empty()
                    : Optional.of(partition + " is listed twice");
        } catch (NumberFormatException _) {
            return Optional.of(
                    "expected integers for partition and offset, or one header of [group,]topic,partition,offset above all data");
        }
    }

    private static IllegalArgumentException invalidFile(Path file, String why) {
        return new IllegalArgumentException("Could not read offsets from " + file + ": " + why + ".");
    }
}
