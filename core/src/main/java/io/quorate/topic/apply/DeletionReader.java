// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.BrokerResponses;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.position.GroupStandings;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.internal.topic.RecordTime;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds one plan for {@link RecordDeletion} or {@link TopicDeletion}, and changes nothing. The constructor describes the topics; a plan
 * method then reads their log offsets and the groups that consume them. Both add to {@code problems} whatever blocks the plan, so an
 * instance serves only one plan.
 */
final class DeletionReader {
    /** The offset that means "delete everything", as in {@code kafka-delete-records.sh}. It is replaced by the last stable offset. */
    private static final long ALL = -1;

    private final AdminCalls calls;
    private final ClusterState state;
    private final List<Topic> topics = new ArrayList<>();
    private final List<Reason> problems = new ArrayList<>();
    private final LeaderCalls leaders;
    /** The log end offsets of the plan that is checked again; empty for a new plan. */
    private final Map<TopicPartition, Long> plannedEnds = new HashMap<>();

    /** For deleting records, which Kafka refuses for a topic that is only compacted. */
    DeletionReader(AdminCalls calls, Set<String> names) {
        this(calls, names, new TopicLookup(calls)::readWithoutFeatures, DeletionRules::compactionObjection);
    }

    /**
     * Describes the topics. One that is internal, missing or unreadable, or for which {@code objection} gives a reason, becomes a problem.
     */
    DeletionReader(AdminCalls calls, Set<String> names, BiFunction<ClusterState, String, Optional<Reason>> objection) {
        this(calls, names, new TopicLookup(calls)::readByName, objection);
    }

    private DeletionReader(
            AdminCalls calls,
            Set<String> names,
            Function<Set<String>, ClusterState> readTopics,
            BiFunction<ClusterState, String, Optional<Reason>> objection) {
        this.calls = calls;
        BrokerResponses before = BrokerResponses.countOf(calls.admin());
        this.state = readTopics.apply(names);
        MissingTopics missing = new MissingTopics(calls);
        for (String name : new TreeSet<>(names)) {
            DeletionRules.objection(state, name, missing::problem)
                    .or(() -> objection.apply(state, name))
                    .ifPresentOrElse(
                            problems::add, () -> topics.add(state.topic(name).orElseThrow()));
        }
        this.leaders = calls.leaders(topics);
        leaders.noteResponsesBeforeObservation(before);
    }

    RecordDeletionPlan planBeforeOffsets(Map<TopicPartition, Long> offsets) {
        Set<String> names = topics.stream().map(Topic::name).collect(Collectors.toSet());
        List<TopicPartition> partitions = offsets.keySet().stream()
                .filter(one -> names.contains(one.topic()))
                .toList();
        Map<TopicPartition, Long> lastStableOffsets =
                readOffsetsOrAddProblems(OffsetQuery.end(IsolationLevel.READ_COMMITTED), partitions);
        Map<TopicPartition, Long> deleteBefore = new HashMap<>();
        lastStableOffsets.forEach((partition, lastStable) -> {
            long offset = Objects.requireNonNull(offsets.get(partition));
            deleteBefore.put(partition, offset == ALL ? lastStable : offset);
        });
        return plan(deleteBefore, lastStableOffsets);
    }

    /** Makes a plan for the same offsets and the same choice of groups, to be compared with the given one. */
    RecordDeletionPlan planAgain(RecordDeletionPlan plan) {
        plan.cuts().forEach(cut -> plannedEnds.put(cut.partition(), cut.logEnd()));
        RecordDeletionPlan again = planBeforeOffsets(plan.offsets());
        return again.withMoves(again.moves().withChoice(plan.moves().choice()));
    }

    RecordDeletionPlan planAllRecords() {
        // Read the log end before the last stable offset, so that a write between the two reads does not look like an
        // open transaction.
        Map<TopicPartition, Long> ends = readOffsetsOrAddProblems(OffsetQuery.END, LeaderCalls.allPartitionsOf(topics));
        Map<TopicPartition, Long> lastStableOffsets =
                readOffsetsOrAddProblems(OffsetQuery.end(IsolationLevel.READ_COMMITTED), ends.keySet());
        List<String> notes = lastStableOffsets.entrySet().stream()
                .filter(cut -> cut.getValue() < Objects.requireNonNull(ends.get(cut.getKey())))
                .map(cut -> cut.getKey() + " keeps its records from offset " + cut.getValue()
                        + ", because a transaction is open there; plan again when it has ended")
                .toList();
        return plan(lastStableOffsets, lastStableOffsets).withNotes(notes);
    }

    /**
     * Plans to delete, in each partition, the records before the first one that is not known to be older than {@code time}.
     *
     * <p>Kafka's lookup by time skips records without a timestamp as if they were old. So {@code preceding} reads the record just before
     * each offset that Kafka finds: if that record is old, so are all that arrived before it.
     */
    RecordDeletionPlan planBeforeTime(Instant time, Instant now, PrecedingRecords preceding) {
        if (time.isAfter(now)) {
            problems.add(Reason.of(
                    Problem.Kind.INVALID,
                    new Subject.Cluster(),
                    "the time " + time
                            + " is in the future, so every record would be deleted; correct it, or use planPurge"));
            return plan(Map.of(), Map.of());
        }
        // Read the last stable offset before the lookup by time: the answer that all records are older holds only for
        // the records that existed before the lookup.
        Map<TopicPartition, Long> lastStableOffsets = readOffsetsOrAddProblems(
                OffsetQuery.end(IsolationLevel.READ_COMMITTED), LeaderCalls.allPartitionsOf(topics));
        Map<TopicPartition, Long> deleteBefore = new HashMap<>();
        Set<String> notes = new TreeSet<>();
        leaders.findFirstOffsetsNotOlderThan(
                        lastStableOffsets.keySet(), partition -> RecordTime.clampedMillis(time), preceding::timestamps)
                .forEach((partition, lookup) -> {
                    long lastStable = Objects.requireNonNull(lastStableOffsets.get(partition));
                    // A negative result means that all records are older. In either case, delete no further than the
                    // last stable offset, so as not to cut through an open transaction.
                    lookup.value()
                            .ifPresent(firstKept -> deleteBefore.put(
                                    partition, firstKept < 0 ? lastStable : Math.min(firstKept, lastStable)));
                    for (Gap gap : lookup.gaps()) {
                        if (lookup.value().isEmpty()) {
                            // The lookup gave no offset, which blocks the plan.
                            addProblem(gap);
                        } else if (gap.category() == Gap.Category.NOT_ASKED) {
                            // The preceding record could not be read (no consumer, or no READ on the topic), and was
                            // assumed to be old.
                            notes.add("could not check for records without a timestamp after the old ones, which would"
                                    + " be deleted too; if there may be any, plan by offsets: " + gap.describe());
                        } else {
                            // The lookup stopped before records that may have no timestamp.
                            notes.add("records of unknown age are kept; to delete them, plan by offsets: "
                                    + gap.describe());
                        }
                    }
                });
        return plan(deleteBefore, lastStableOffsets).withNotes(List.copyOf(notes));
    }

    /** A log that cannot be read is a gap, not a problem: deleting the topic may be the only way to get rid of it. */
    TopicDeletionPlan planWholeTopic(String topic, Instant now) {
        Map<TopicPartition, Long> starts = new TreeMap<>(ByPartition.ORDER);
        List<Cut> cuts = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>(leaders.listOffsets(OffsetQuery.START, LeaderCalls.allPartitionsOf(topics))
                .forEachValueCollectingGaps(DeletionReader::logSubject, starts::put));
        gaps.addAll(leaders.listOffsets(OffsetQuery.END, starts.keySet())
                .forEachValueCollectingGaps(
                        DeletionReader::logSubject,
                        (partition, end) ->
                                cuts.add(new Cut(partition, end, Objects.requireNonNull(starts.get(partition)), end))));
        Map<TopicPartition, Long> highestTimestamps = readHighestTimestamps(cuts, gaps);
        Observed<Map<String, ConsumerGroup>> groups =
                topics.isEmpty() ? Observed.present(Map.of()) : readGroups().groups();
        Observed<List<AffectedGroup>> affected = DeletionRules.affected(cuts, groups);
        gaps.addAll(affected.gaps());
        List<AffectedGroup> groupsWithUnreadRecords = affected.orElse(List.of()).stream()
                .filter(group -> group.unread() > 0)
                .toList();
        List<String> activeGroupIds =
                DeletionRules.activeGroups(topic, groups.orElse(Map.of()).values());
        TopicReaders readers = new TopicReaders(groups, TopicReaders.topics(calls));
        // The plan lists the active groups and those with unread records. Each other reader of the topic gets a note.
        var idsWithUnreadRecords =
                groupsWithUnreadRecords.stream().map(AffectedGroup::groupId).collect(Collectors.toSet());
        List<String> notesOnOtherGroups = readers.groupsReading(topic).stream()
                .filter(id -> !activeGroupIds.contains(id) && !idsWithUnreadRecords.contains(id))
                .map(id -> "group " + id + " has committed offsets in it, and may be running or run later")
                .toList();
        List<String> notes = new ArrayList<>(notesOnOtherGroups);
        highestTimestamps.forEach((partition, time) -> {
            if (time == DeletionLogMarks.HIDDEN) {
                notes.add(partition + " lacks in-sync replicas, and does not show its newest record: a producer may"
                        + " have written records that are not counted here");
            }
        });
        return new TopicDeletionPlan(
                topic,
                plan(cuts, Observed.of(groupsWithUnreadRecords, gaps))
                        .withNotes(List.copyOf(notes))
                        .withMarks(new DeletionLogMarks(Map.of(), highestTimestamps)),
                activeGroupIds,
                readers.groupsReading(topic),
                readers.deletionWarnings(topic),
                // The time of the last write. Kafka reports -1 where there is no timestamp.
                highestTimestamps.values().stream()
                        .filter(time -> time >= 0)
                        .max(Long::compare)
                        .map(Instant::ofEpochMilli),
                now);
    }

    /** Reads the highest timestamp of each log that has records, and adds the failed reads to {@code gaps}. */
    private Map<TopicPartition, Long> readHighestTimestamps(List<Cut> cuts, List<Gap> gaps) {
        List<TopicPartition> nonEmptyPartitions = cuts.stream()
                .filter(cut -> cut.deleted() > 0)
                .map(Cut::partition)
                .toList();
        Map<TopicPartition, Long> highestTimestamps = new TreeMap<>(ByPartition.ORDER);
        gaps.addAll(
                leaders.listOffsets(OffsetQuery.HIGHEST_TIMESTAMP, nonEmptyPartitions, ListOffsetsResultInfo::timestamp)
                        .forEachValueCollectingGaps(
                                partition -> new Subject.Part("last write", "to", new Subject.Partition(partition)),
                                highestTimestamps::put));
        // Kafka reports -1 where it finds no timestamp. That suggests a hidden record only below min ISR; elsewhere
        // the records may have no timestamps, or be in remote storage.
        highestTimestamps.entrySet().removeIf(highest -> highest.getValue() < 0 && !mayBeBelowMinIsr(highest.getKey()));
        return highestTimestamps;
    }

    private boolean mayBeBelowMinIsr(TopicPartition partition) {
        Topic topic = state.topic(partition.topic()).orElseThrow();
        return topic.inSyncCount(partition.partition())
                < Math.min(
                        state.minInSyncReplicas(topic.name()).orElse(Integer.MAX_VALUE),
                        topic.targetReplicationFactor(partition.partition()));
    }

    private void addProblem(Gap gap) {
        problems.add(gap.withMessage(gap.describe()
                + (gap.category() == Gap.Category.UNREACHABLE
                        ? " To delete from the others, plan their offsets."
                        : "")));
    }

    /** Builds the plan that deletes the records before the given offset of each partition. An offset that is not allowed adds a problem. */
    private RecordDeletionPlan plan(
            Map<TopicPartition, Long> deleteBefore, Map<TopicPartition, Long> lastStableOffsets) {
        Map<TopicPartition, Long> starts = readOffsetsOrAddProblems(OffsetQuery.START, deleteBefore.keySet());
        List<Cut> cuts = new ArrayList<>();
        Map<TopicPartition, ListOffsetsResultInfo> ends = new TreeMap<>(ByPartition.ORDER);
        leaders.listOffsets(OffsetQuery.END, starts.keySet(), answer -> answer)
                .forEachValueCollectingGaps(OffsetQuery.END::subject, ends::put)
                .forEach(this::addProblem);
        Map<TopicPartition, Integer> leaderEpochs = new HashMap<>();
        ends.forEach((partition, end) -> {
            end.leaderEpoch().ifPresent(epoch -> leaderEpochs.put(partition, epoch));
            Cut cut = new Cut(
                    partition,
                    Objects.requireNonNull(deleteBefore.get(partition)),
                    Objects.requireNonNull(starts.get(partition)),
                    end.offset());
            DeletionRules.objection(cut, Objects.requireNonNull(lastStableOffsets.get(partition)))
                    .ifPresentOrElse(problems::add, () -> cuts.add(cut));
        });
        Optional<GroupStandings> readers = cuts.isEmpty() ? Optional.empty() : Optional.of(readGroups());
        Observed<Map<String, ConsumerGroup>> groups =
                readers.map(GroupStandings::groups).orElse(Observed.present(Map.of()));
        Observed<List<AffectedGroup>> affected = DeletionRules.affected(
                cuts, groups, countWritesSincePlan(groups.orElse(Map.of()).values()));
        return plan(cuts, affected)
                .withMoves(new DeletionMoves(
                        DeletionMoves.Choice.STOPPED,
                        readers.map(found -> readStandings(affected.orElse(List.of()), found))
                                .orElse(Map.of())))
                .withMarks(new DeletionLogMarks(leaderEpochs, Map.of()));
    }

    /** Returns the standings that {@link DeletionMoves} keeps. A stopped group without a commit has no position to lose. */
    private static Map<List<Object>, GroupStanding> readStandings(
            List<AffectedGroup> affected, GroupStandings readers) {
        Map<String, ConsumerGroup> groups = readers.groups().orElse(Map.of());
        List<AffectedGroup> withPosition = affected.stream()
                .filter(group -> group.needsMove()
                        || Objects.requireNonNull(groups.get(group.groupId()))
                                        .members()
                                        .orElse(1)
                                > 0)
                .toList();
        var byTopic = readers.of(
                withPosition.stream().map(group -> group.partition().topic()).collect(Collectors.toSet()),
                withPosition.stream()
                        .map(AffectedGroup::groupId)
                        .distinct()
                        .map(id -> Objects.requireNonNull(groups.get(id)))
                        .toList());
        Map<List<Object>, GroupStanding> standings = new HashMap<>();
        for (AffectedGroup group : withPosition) {
            GroupStanding standing = Objects.requireNonNull(
                            byTopic.get(group.partition().topic()))
                    .getOrDefault(group.groupId(), GroupStanding.MEMBERS);
            if (group.needsMove() ? standing != GroupStanding.STOPPED : standing == GroupStanding.MEMBERS) {
                standings.put(DeletionRules.key(group), standing);
            }
        }
        return standings;
    }

    /** Reads the log ends once more, after the lag of the share groups, so that the count has every new record that is in their lag. */
    private Map<TopicPartition, Long> countWritesSincePlan(Collection<ConsumerGroup> groups) {
        Map<TopicPartition, Long> written = new HashMap<>();
        if (!plannedEnds.isEmpty() && groups.stream().anyMatch(DeletionRules::isShare)) {
            leaders.listOffsets(OffsetQuery.END, plannedEnds.keySet())
                    .observed(Subject.Partition::new)
                    .orElse(Map.of())
                    .forEach((partition, end) ->
                            written.put(partition, Math.max(0, end - plannedEnds.getOrDefault(partition, end))));
        }
        return written;
    }

    private GroupStandings readGroups() {
        return GroupStandings.observe(calls, topics.stream().map(Topic::name).toList());
    }

    private RecordDeletionPlan plan(List<Cut> cuts, Observed<List<AffectedGroup>> affected) {
        return new RecordDeletionPlan(
                state.clusterId(),
                topics.stream().collect(Collectors.toMap(Topic::name, Topic::id)),
                cuts,
                affected,
                problems,
                /* movesGroups= */ false);
    }

    /** Returns the offsets that could be read, and adds a problem for each of the others. */
    private Map<TopicPartition, Long> readOffsetsOrAddProblems(
            OffsetQuery query, Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> offsets = new TreeMap<>(ByPartition.ORDER);
        leaders.listOffsets(query, partitions)
                .forEachValueCollectingGaps(query::subject, offsets::put)
                .forEach(this::addProblem);
        return offsets;
    }

    /** The subject of a gap for a partition whose log could not be read. */
    static Subject logSubject(TopicPartition partition) {
        return new Subject.Part("log", new Subject.Partition(partition));
    }
}
