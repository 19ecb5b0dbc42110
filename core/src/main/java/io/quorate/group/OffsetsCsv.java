// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.file.CsvRow;
import io.quorate.internal.file.CsvTable;
import io.quorate.internal.file.CsvText;
import io.quorate.internal.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and writes the CSV files that {@code kafka-consumer-groups.sh --reset-offsets} uses with {@code --from-file} and {@code --export}.
 * The script writes no header. A line is {@code topic,partition,offset} for one group, and {@code group,topic,partition,offset} for
 * several. A file is limited to 256 MiB, and a row to 1,048,576 characters. Semicolons and tabs are also accepted as separators, because
 * spreadsheets may use them.
 *
 * <p>The file is in UTF-8, or in UTF-16 with a byte order mark. Empty columns are ignored. A file may have a header, which names the columns
 * in any order; other columns under it, such as {@code LAG}, are ignored. A second column with offsets is refused, unless it has the end
 * offsets or the first is named {@code new offset}. A file may also begin with a line of free text, such as a
 * spreadsheet's caption, which is skipped. However, if that line could be a damaged data row, the file is rejected, so that no offset is
 * silently dropped. For example, in a file without a header, {@code Offsets before the upgrade} is skipped. A single word such as
 * {@code orders}, or text with a number such as {@code orders 0 42}, counts as a damaged row.
 *
 * <p>A file that names groups must name one on every row, so merged cells are rejected. Only in a file without a header may the first rows
 * have a blank group: they belong to the group with an empty id, which old clients can use.
 *
 * <p>A spreadsheet would evaluate a group id that begins with {@code =}, {@code +}, {@code -} or {@code @}. An export with such an id
 * therefore has the header {@code escaped_group,topic,partition,offset}, and an apostrophe before each id that does not begin with an ASCII
 * letter, a digit or an underscore. The apostrophe is removed only under that header, so keep the header when you edit the file. Kafka's
 * script cannot read such a file; give it one file for each group, from {@link #of(ResetPlan)}.
 */
public final class OffsetsCsv {
    private static final Pattern PLAIN = Pattern.compile("[\\w.-]+");
    private static final String GROUP = "group";

    /** No character can mark an escaped id, because any may begin a real id, and other files have those as they are. */
    private static final String ESCAPED_HEADER = "escaped_group,topic,partition,offset\n";

    private static final Pattern SAFE_START = Pattern.compile("\\w");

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
     * @throws IllegalArgumentException if a line is malformed, a partition is listed twice, or the file names no group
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
     * @return lines of {@code group,topic,partition,offset}, below a header only if a group id has to be escaped
     * @throws IllegalArgumentException if a plan is refused for any reason except that the group has active members. Also thrown if the
     *     export could be incomplete, because a group may have committed offsets in topics that the principal is not authorized to describe
     */
    public static String of(List<ResetPlan> plans) {
        boolean escapes = plans.stream()
                .anyMatch(plan -> CsvText.startsFormula(plan.request().groupId()));
        return plans.stream()
                .sorted(Comparator.comparing(plan -> !isBlank(plan.request().groupId())))
                .map(plan -> lines(plan, groupCell(plan.request().groupId(), escapes) + ","))
                .collect(Collectors.joining("", escapes ? ESCAPED_HEADER : "", ""));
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

    private static String groupCell(String group, boolean escapes) {
        String text = escapes && !SAFE_START.matcher(group).lookingAt() ? "'" + group : group;
        return PLAIN.matcher(text).matches() ? text : CsvText.quoted(text);
    }

    private static Map<String, ResetTarget.Offsets> parse(Path file, Optional<String> onlyGroup) throws IOException {
        Map<String, Map<TopicPartition, Long>> groups = new TreeMap<>();
        Set<String> quotedGroups = new HashSet<>();
        new CsvTable(file, (onlyGroup.isPresent() ? "[group,]" : "group,") + "topic,partition,offset").forEach(row -> {
            String group =
                    row.has(GROUP) ? namedGroup(row, groups.keySet()) : impliedGroup(row, onlyGroup.orElseThrow());
            if (row.has(GROUP) && row.isQuoted(GROUP)) {
                quotedGroups.add(group);
            }
            TopicPartition partition = row.partition();
            long offset = row.integer("offset", Long.MAX_VALUE);
            if (groups.computeIfAbsent(group, _ -> new HashMap<>()).put(partition, offset) != null) {
                throw new IllegalArgumentException(partition + " is listed twice");
            }
        });
        if (groups.isEmpty()) {
            throw invalidFile(file, "it has no offsets");
        }
        // Kafka's script leaves an empty id unquoted, but writes a group column only for several groups.
        if (onlyGroup.isEmpty() && groups.keySet().equals(Set.of("")) && quotedGroups.isEmpty()) {
            throw invalidFile(
                    file, "no row names a group; add it to each row, or write \"\" if its id is really empty");
        }
        Map<String, ResetTarget.Offsets> targets = new TreeMap<>();
        groups.forEach((group, offsets) -> targets.put(group, new ResetTarget.Offsets(offsets)));
        return Collections.unmodifiableMap(targets);
    }

    private static String namedGroup(CsvRow row, Set<String> earlierGroups) {
        String group = row.exactName(GROUP);
        if (isBlank(group)
                && (!row.heading(GROUP).isEmpty() || !earlierGroups.stream().allMatch(OffsetsCsv::isBlank))) {
            throw new IllegalArgumentException("the group is blank; unmerge the cells, and name the group on every row"
                    + " (if its id is really empty, put its rows first in a file without a header)");
        }
        return group.startsWith("'") && row.heading(GROUP).equals("escapedgroup") ? group.substring(1) : group;
    }

    /** If the groups were in a column with an unknown name, the rows of the other groups would be taken for this one's. */
    private static String impliedGroup(CsvRow row, String group) {
        if (!group.isEmpty() && row.hasInIgnoredColumn(group)) {
            throw new IllegalArgumentException(
                    "the group's id is in a column that the header does not call group; rename or remove that column");
        }
        return group;
    }

    private static boolean isBlank(String group) {
        return group.replace('\u00A0', ' ').isBlank();
    }

    private static IllegalArgumentException invalidFile(Path file, String why) {
        return new IllegalArgumentException("Could not read offsets from " + file + ": " + Text.printable(why) + ".");
    }
}
