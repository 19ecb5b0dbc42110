// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.AbstractPlan;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.DeletionMoves.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A plan to delete records, with any problems that block it. Nothing has been changed yet. Immutable. */
public final class RecordDeletionPlan extends AbstractPlan {
    static final String KIND = "record deletion";

    private final String clusterId;
    private final Map<String, Uuid> topicIds;
    private final List<Cut> cuts;
    private final Observed<List<AffectedGroup>> groups;
    private final List<Reason> problems;
    private final DeletionSkips skips;
    private final DeletionMoves moves;
    private final List<String> notes;
    private final DeletionLogMarks marks;

    /**
     * The offset range to delete from one partition. The range can contain fewer records than offsets, because compaction and transactions
     * leave gaps.
     *
     * @param partition the partition
     * @param before the first offset that is kept
     * @param logStart the log start offset when the plan was made
     * @param logEnd the log end offset when the plan was made
     */
    public record Cut(TopicPartition partition, long before, long logStart, long logEnd) {
        /** {@return the number of offsets deleted; 0 if the log already starts at or after {@code before}} */
        public long deleted() {
            return Math.max(0, before - logStart);
        }
    }

    /**
     * A group that has not consumed up to the new log start offset of a partition.
     *
     * @param groupId the group id
     * @param partition the partition
     * @param commit the group's committed offset; empty if the group reads the topic but has not committed an offset for this partition
     * @param unread how many of the deleted offsets the group has not read
     * @param needsMove whether the committed offset would be out of range. Unless it is moved, {@code auto.offset.reset} decides where
     *     the group resumes. The value is {@code false} for a share group, because the brokers advance its start offset
     */
    public record AffectedGroup(
            String groupId, TopicPartition partition, OptionalLong commit, long unread, boolean needsMove) {}

    RecordDeletionPlan(
            String clusterId,
            Map<String, Uuid> topicIds,
            List<Cut> cuts,
            Observed<List<AffectedGroup>> groups,
            List<Reason> problems,
            boolean movesGroups) {
        this.clusterId = clusterId;
        this.topicIds = topicIds;
        this.cuts = List.copyOf(cuts);
        this.skips = DeletionSkips.of(cuts);
        this.groups = groups;
        this.problems = List.copyOf(problems);
        this.moves = new DeletionMoves(movesGroups ? Choice.ALL : Choice.UNSTATED, Map.of());
        this.notes = List.of();
        this.marks = DeletionLogMarks.NONE;
    }

    private RecordDeletionPlan(
            RecordDeletionPlan plan, DeletionMoves moves, List<String> notes, DeletionLogMarks marks) {
        this.clusterId = plan.clusterId;
        this.topicIds = plan.topicIds;
        this.cuts = plan.cuts;
        this.skips = plan.skips;
        this.groups = plan.groups;
        this.problems = plan.problems;
        this.moves = moves;
        this.notes = notes;
        this.marks = marks;
    }

    List<String> notes() {
        return notes;
    }

    RecordDeletionPlan withNotes(List<String> caveats) {
        return new RecordDeletionPlan(this, moves, caveats, marks);
    }

    DeletionLogMarks marks() {
        return marks;
    }

    RecordDeletionPlan withMarks(DeletionLogMarks logMarks) {
        return new RecordDeletionPlan(this, moves, notes, logMarks);
    }

    DeletionSkips skips() {
        return skips;
    }

    DeletionMoves moves() {
        return moves;
    }

    RecordDeletionPlan withMoves(DeletionMoves groupMoves) {
        return new RecordDeletionPlan(this, groupMoves, notes, marks);
    }

    /** {@return the offset range to delete from each partition, in order} */
    public List<Cut> cuts() {
        return cuts;
    }

    /**
     * {@return the groups that have not consumed up to the new log start offset} If the list might omit some affected groups, the result is
     * marked as partial.
     */
    public Observed<List<AffectedGroup>> groups() {
        return groups;
    }

    /** {@return human-readable descriptions of the problems that block the plan; empty if it can be applied} */
    @Override
    public List<Reason> problems() {
        return problems;
    }

    List<String> problemTexts() {
        return problems.stream().map(Reason::message).toList();
    }

    /** {@return what could not be read of the groups, so that more of them may be affected than the plan shows} */
    @Override
    public List<Problem> unverified() {
        return List.copyOf(groups.gaps());
    }

    @Override
    protected List<TopicConsent> findMissingConsents() {
        return Stream.concat(
                        consentsToDataLoss().stream(),
                        groupsThatMaySkip().stream()
                                .map(DeletionSkips::consentFor)
                                .distinct())
                .toList();
    }

    List<TopicConsent> consentsToDataLoss() {
        return cuts.stream()
                .filter(cut -> cut.deleted() > 0)
                .map(cut -> new TopicConsent(cut.partition().topic(), Risk.DATA_LOSS))
                .distinct()
                .toList();
    }

    /**
     * {@return a plan that deletes nothing unless it can move every affected group to the new log start offset} It cannot be applied while
     * such a group has members, or while the principal lacks READ on the group or the topic. The default plan leaves those groups as they are, with consent to {@link Risk#SKIPPED_RECORDS}, and moves the others. Both plans need that consent for a group that never had members.
     */
    public RecordDeletionPlan movingGroups() {
        return withMoves(moves.withChoice(Choice.ALL));
    }

    /**
     * {@return a plan that changes no committed offset} The offsets before the new log start offset are then out of range, so each
     * consumer's {@code auto.offset.reset} decides: with {@code none} it fails, and with {@code latest} it also skips the kept records. This choice counts as consent to {@link Risk#SKIPPED_RECORDS}.
     */
    public RecordDeletionPlan leavingGroups() {
        return withMoves(moves.withChoice(Choice.NONE));
    }

    /** {@return whether the plan must move every affected group, as {@link #movingGroups()} demands} */
    public boolean movesGroups() {
        return moves.choice() == Choice.ALL;
    }

    /**
     * {@return those of {@link #groups()} whose committed offset the plan leaves out of range, so that they may skip the kept records} By
     * default, these are the groups that have members, and those that the principal may not move.
     */
    public List<AffectedGroup> groupsLeftBehind() {
        return groups.orElse(List.of()).stream()
                .filter(group -> group.needsMove() && !moves.isMoved(group))
                .toList();
    }

    /**
     * {@return those of {@link #groups()} for which the plan needs consent to {@link Risk#SKIPPED_RECORDS}} These are the groups that are left
     * behind, those with members but no committed offset, and those that never had members, because Kafka does not show whether a consumer
     * that uses {@code assign()} is running. A partition counts only if it both loses and keeps records. The list is empty after
     * {@link #leavingGroups()}, which is that consent.
     */
    public List<AffectedGroup> groupsThatMaySkip() {
        return groups.orElse(List.of()).stream()
                .filter(group -> moves.choice() != Choice.NONE
                        && moves.mayLoseItsPosition(group)
                        && skips.canSkipIn(group.partition()))
                .toList();
    }

    String clusterId() {
        return clusterId;
    }

    Map<String, Uuid> topicIds() {
        return topicIds;
    }

    /** Returns why the offsets to delete may now hold newer records, for each partition of which that is true. */
    Map<TopicPartition, Reason> findTruncations(TruncationSearch search, Map<TopicPartition, Integer> currentEpochs) {
        return search.objections(
                cuts.stream().filter(cut -> cut.deleted() > 0).collect(Collectors.toMap(Cut::partition, Cut::before)),
                marks().leaderEpochs(),
                currentEpochs);
    }

    Map<TopicPartition, Long> offsets() {
        return cuts.stream().collect(Collectors.toMap(Cut::partition, Cut::before));
    }

    /** {@return text that has a line for each problem, partition and affected group, and that lists what could not be read} */
    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        Repeats.similar(problemTexts()).forEach(problem -> lines.add("refused: " + problem));
        List<String> shown = Repeats.perVictim(
                cuts,
                Object::getClass,
                cut -> cut.partition().topic(),
                Cut::deleted,
                cut -> cut.partition() + ": before " + cut.before() + " (log " + cut.logStart() + " to " + cut.logEnd()
                        + "), deletes " + Text.count(cut.deleted(), "offset"));
        lines.addAll(shown);
        if (shown.size() < cuts.size()) {
            lines.add("total: deletes "
                    + Text.count(cuts.stream().mapToLong(Cut::deleted).sum(), "offset"));
        }
        List<AffectedGroup> affected = groups.orElse(List.of());
        lines.addAll(Repeats.perVictim(
                affected,
                group -> List.of(
                        group.needsMove(),
                        moves.isMoved(group),
                        moves.standing(group),
                        skips.keepsRecordsIn(group.partition())),
                AffectedGroup::groupId,
                AffectedGroup::unread,
                group -> loss(group)
                        + (group.commit().isPresent()
                                ? " (commit " + group.commit().getAsLong() + ")"
                                : " (no commit)")
                        + moves.describeOutcome(group, skips)));
        if (groupsLeftBehind().stream().anyMatch(group -> skips.keepsRecordsIn(group.partition()))) {
            lines.add("note: a group that is not moved skips the kept records if it has auto.offset.reset=latest; "
                    + (moves.choice() == Choice.STOPPED
                            ? "to have it moved, stop its consumers, and plan again with READ on the group and the topic"
                            : "movingGroups() moves it to the new start"));
        }
        if (affected.stream().anyMatch(moves::isMoved)) {
            lines.add(
                    movesGroups()
                            ? "note: the consumers of a group that is moved must be stopped first"
                            : "note: a group is moved only by a principal with READ on it and on the topic;"
                                    + " leavingGroups() moves none");
        }
        if (!findMissingConsents().isEmpty()) {
            lines.add("note: " + TopicReaders.UNSEEN_READERS_NOTE);
        }
        notes.forEach(note -> lines.add("note: " + note));
        lines.addAll(Repeats.similar(
                groups.gaps(),
                gap -> gap.subject().text(),
                gap -> "note: more groups may be affected; could not read " + gap.describe()));
        lines.addAll(Repeats.same(
                findMissingConsents(),
                TopicConsent::topic,
                consent -> "needs consent to " + consent.risk() + " for topic " + consent.topic()));
        return lines.isEmpty() ? "No records to delete.\n" : "Delete records\n  " + Lines.joinIndented(lines) + "\n";
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return moves.addToPlan(addCutsAndGroups(json));
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        List<String> warnings = new ArrayList<>(notes);
        groups.orElse(List.of())
                .forEach(group -> warnings.add(
                        loss(group) + (isLeftByDeletion(group) ? moves.describeOutcome(group, skips) : "")));
        groups.gaps().forEach(gap -> warnings.add("more groups may be affected; could not read " + gap.describe()));
        return Stream.<Finding>concat(problems.stream(), Finding.of(List.of(), warnings).stream())
                .toList();
    }

    /** The plan of a topic's deletion keeps no records, and so states no choice. */
    private boolean isLeftByDeletion(AffectedGroup group) {
        return moves.choice() != Choice.UNSTATED && moves.mayLoseItsPosition(group);
    }

    @Override
    protected List<String> differencesInDetails(String approvedJson) {
        return StoredPlanJson.read(
                approvedJson,
                stored -> stored.get(DeletionMoves.STOPPED_FIELD).isPresent()
                        ? DeletionRules.differencesInMoves(read(stored, movesGroups()), this)
                        : List.of());
    }

    @Override
    protected Approval approval() {
        return approval(List.of());
    }

    Approval approval(List<String> readers) {
        return new Approval()
                .addTerms(Stream.concat(
                                readers.stream(),
                                groups.orElse(List.of()).stream().map(AffectedGroup::groupId))
                        .map(group -> "risk to group " + group)
                        .toList());
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanOrigin(clusterId, topicIds).newPlanFacts(KIND).put("moves groups", movesGroups());
        cuts.forEach(cut -> facts.put("new start of " + cut.partition(), cut.before()));
        return facts.toMap();
    }

    private static String loss(AffectedGroup group) {
        return "group " + group.groupId() + " loses " + Text.count(group.unread(), "unread offset") + " of "
                + group.partition();
    }

    static RecordDeletionPlan read(StoredPlanJson json, boolean movesGroups) {
        List<Cut> cuts = json.list(
                "cuts",
                Cut.class,
                cut -> new Cut(
                        StoredPlanJson.toPartition(cut),
                        cut.get("before").number(),
                        cut.get("logStart").number(),
                        cut.get("logEnd").number()));
        List<AffectedGroup> groups = json.list(
                "groups",
                AffectedGroup.class,
                group -> new AffectedGroup(
                        group.get("groupId").text(),
                        StoredPlanJson.toPartition(group),
                        StoredPlanJson.toOptionalOffset(group.get("commit")),
                        group.get("unread").number(),
                        group.get("needsMove").valueAs(Boolean.class)));
        List<Gap> gaps = json.get("gaps")
                .list(gap -> new Gap(
                        StoredSubjects.parse(gap.get("subject").text()),
                        gap.get("kind").enumConstant(Gap.Category.class),
                        gap.get("cause").text()));
        return new RecordDeletionPlan(
                        json.get("clusterId").text(),
                        json.topicIds(),
                        cuts,
                        Observed.of(List.copyOf(groups), gaps),
                        List.of(),
                        movesGroups)
                .withNotes(List.copyOf(json.get("notes").list(JsonTree::text)))
                .withMoves(DeletionMoves.read(json, movesGroups))
                .withMarks(DeletionLogMarks.read(json));
    }

    JsonObject addCutsAndGroups(JsonObject json) {
        return json.put("format", StoredPlanJson.FORMAT)
                .put("clusterId", clusterId)
                .put("topicIds", new TreeMap<>(topicIds))
                .put("notes", notes)
                .put("problems", problemTexts())
                .put(
                        "cuts",
                        cuts.stream()
                                .map(cut -> marks.addTo(
                                        JsonParts.partition(cut.partition())
                                                .put("before", cut.before())
                                                .put("logStart", cut.logStart())
                                                .put("logEnd", cut.logEnd())
                                                .put("deleted", cut.deleted()),
                                        cut.partition()))
                                .toList())
                .put(
                        "groups",
                        groups.orElse(List.of()).stream()
                                .map(group -> moves.addToGroup(
                                        JsonParts.partition(group.partition())
                                                .put("groupId", group.groupId())
                                                .put(
                                                        "commit",
                                                        group.commit().stream()
                                                                .boxed()
                                                                .findFirst())
                                                .put("unread", group.unread())
                                                .put("needsMove", group.needsMove()),
                                        group))
                                .toList())
                .put("gaps", JsonParts.gaps(groups.gaps()));
    }

    /**
     * Returns the contents of an input file for {@code kafka-delete-records.sh --offset-json-file}, which
     * {@link RecordDeletion#plan(java.nio.file.Path)} also reads.
     *
     * @return JSON with the offset of each partition
     * @throws IllegalStateException if any {@linkplain #problems() problem} blocks the plan
     */
    public String toOffsetJson() {
        if (!problems.isEmpty()) {
            throw new IllegalStateException(
                    "Did not export a refused plan: " + String.join("; ", problemTexts()) + ".");
        }
        return JsonWriter.lines(JsonObject.of("version", 1)
                .put(
                        "partitions",
                        cuts.stream()
                                .map(cut -> JsonParts.partition(cut.partition()).put("offset", cut.before()))
                                .toList()));
    }
}
