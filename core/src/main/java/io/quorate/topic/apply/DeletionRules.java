// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.internal.position.GroupStandings;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.topic.apply.DeletionMoves.Choice;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Decides what a deletion of records or of a topic costs, and whether its plan still holds. Pure. {@link DeletionReader} asks while it
 * plans, and it is asked again before a plan is applied.
 */
final class DeletionRules {
    static final String NO_TOPIC_IDS = "the cluster reports no topic ids (Kafka 2.8 added them), so a recreated topic"
            + " cannot be detected. Delete it by name with Admin.deleteTopics";

    private DeletionRules() {}

    /** Returns why neither a topic nor its records may be deleted: the topic is internal, unreadable or missing. */
    static Optional<Reason> objection(ClusterState state, String topic, Function<String, Reason> explainMissing) {
        if (InternalTopics.contains(topic)) {
            return Optional.of(Reason.of(
                    InvalidTopicException.class,
                    new Subject.Topic(topic),
                    "topic " + topic + " is one of Kafka's internal topics"));
        }
        if (state.topic(topic).isEmpty()) {
            return Optional.of(GapSubjects.gapsHidingTopic(state, topic)
                    .map(gap -> gap.withMessage(gap.describe()))
                    .findFirst()
                    .orElseGet(() -> {
                        Reason missing = explainMissing.apply(topic);
                        return missing.withMessage("topic " + topic + " " + missing.message());
                    }));
        }
        return Optional.empty();
    }

    /** Why no records may be deleted from a topic. Configs that cannot be read are left to the brokers, which check them too. */
    static Optional<Reason> compactionObjection(ClusterState state, String topic) {
        EffectiveConfigs configs = EffectiveConfigs.of(state, topic);
        return configs.value(EffectiveConfigs.CLEANUP_POLICY)
                .filter(policy -> configs.onlyCompacts())
                .map(policy -> Reason.of(
                        PolicyViolationException.class,
                        new Subject.Topic(topic),
                        "topic " + topic + " has cleanup.policy=" + policy
                                + ", so Kafka deletes no records from it; write tombstones instead"));
    }

    /** Why a topic cannot be deleted by its id. */
    static Optional<Reason> missingIdObjection(ClusterState state, String topic) {
        return state.topic(topic)
                .filter(found -> found.id().equals(Uuid.ZERO_UUID))
                .map(_ -> Reason.of(Problem.Kind.UNSUPPORTED, new Subject.Topic(topic), NO_TOPIC_IDS));
    }

    /** Returns the groups that have, or may have, members that read a topic. If a group shows no assignment, its commits decide. */
    static List<String> activeGroups(String topic, Collection<ConsumerGroup> groups) {
        return groups.stream()
                .filter(group -> group.members().orElse(1) > 0)
                .filter(group -> group.assignedTopics()
                        .filter(assigned -> !assigned.isEmpty())
                        .orElseGet(() -> group.lagByTopic().keySet())
                        .contains(topic))
                .map(ConsumerGroup::groupId)
                .sorted()
                .toList();
    }

    /** Returns why a cut is not allowed: its offset is outside the log, or inside an open transaction. */
    static Optional<Reason> objection(Cut cut, long lastStable) {
        if (cut.before() < 0 || cut.before() > cut.logEnd()) {
            return Optional.of(Reason.of(
                    OffsetOutOfRangeException.class,
                    new Subject.Partition(cut.partition()),
                    cut.partition() + ": offset " + cut.before() + " is outside the log range " + cut.logStart()
                            + " to " + cut.logEnd()));
        }
        return cut.deleted() > 0 && cut.before() > lastStable
                ? Optional.of(Reason.of(
                        Problem.Kind.CONFLICT,
                        new Subject.Partition(cut.partition()),
                        cut.partition() + ": offset " + cut.before()
                                + " would cut through a transaction that is open since offset " + lastStable
                                + "; wait for it to end, or choose that offset"))
                : Optional.empty();
    }

    /** Returns an entry for each group and cut partition in which the group would lose unread offsets, or has a commit before the cut. */
    static Observed<List<AffectedGroup>> affected(List<Cut> cuts, Observed<Map<String, ConsumerGroup>> groups) {
        return affected(cuts, groups, Map.of());
    }

    /**
     * Returns the affected groups for the recheck of a plan. Kafka reports only how many records a share group has not acknowledged, not
     * which, so the offsets that were written since the plan, all of which are kept, are taken off its lag.
     */
    static Observed<List<AffectedGroup>> affected(
            List<Cut> cuts, Observed<Map<String, ConsumerGroup>> groups, Map<TopicPartition, Long> writtenSincePlan) {
        if (groups.value().isEmpty()) {
            return Observed.unavailable(groups.gaps().getFirst());
        }
        List<AffectedGroup> affected = new ArrayList<>();
        for (ConsumerGroup group : groups.value().get().values()) {
            Map<TopicPartition, GroupPartition> partitions = group.partitions().orElse(Map.of());
            for (Cut cut : cuts) {
                Optional.ofNullable(partitions.get(cut.partition()))
                        .flatMap(position ->
                                affected(group, position, cut, writtenSincePlan.getOrDefault(cut.partition(), 0L)))
                        .ifPresent(affected::add);
            }
        }
        return Observed.of(List.copyOf(affected), GroupStandings.gapsThatMayHideReaders(groups));
    }

    private static Optional<AffectedGroup> affected(
            ConsumerGroup group, GroupPartition position, Cut cut, long writtenSincePlan) {
        OptionalLong commit =
                position.commit().stream().mapToLong(CommittedOffset::offset).findFirst();
        long unread = Math.max(0, cut.before() - Math.max(commit.orElse(0), cut.logStart()));
        boolean share = isShare(group);
        if (share && position.lag() instanceof PartitionLag.Lag lag) {
            unread = Math.min(unread, Math.max(0, lag.offsets() - writtenSincePlan));
        }
        // This also holds if the records are already gone, so that a new plan can repeat a move that failed.
        boolean needsMove = !share && commit.isPresent() && commit.getAsLong() < cut.before();
        return unread > 0 || needsMove
                ? Optional.of(new AffectedGroup(group.groupId(), cut.partition(), commit, unread, needsMove))
                : Optional.empty();
    }

    static boolean isShare(ConsumerGroup group) {
        // The type is compared by name, because old Kafka clients lack the constant for share groups.
        return group.type().name().equals("SHARE");
    }

    /** Returns how a later plan treats the groups otherwise than an approved one that moves the stopped groups, or leaves all. */
    static List<String> differencesInMoves(RecordDeletionPlan approved, RecordDeletionPlan later) {
        return approved.moves().choice() == later.moves().choice()
                ? groupsStartedSince(approved, later).stream()
                        .map(Reason::message)
                        .toList()
                : List.of(DeletionMoves.STOPPED_FIELD + ": not as in the approved plan");
    }

    /** Describes the groups that a default plan moves, but that now have members, and so may skip records for which nobody consented. */
    private static List<Reason> groupsStartedSince(RecordDeletionPlan plan, RecordDeletionPlan replanned) {
        if (plan.moves().choice() != Choice.STOPPED) {
            return List.of();
        }
        Set<List<Object>> moved = plan.groups().orElse(List.of()).stream()
                .filter(plan.moves()::isMoved)
                .map(DeletionRules::key)
                .collect(Collectors.toSet());
        return replanned.groups().orElse(List.of()).stream()
                .filter(group -> moved.contains(key(group))
                        && replanned.moves().standing(group) == GroupStanding.MEMBERS
                        && replanned.skips().keepsRecordsIn(group.partition()))
                .map(
                        group -> Reason.outdated(
                                new Subject.Group(group.groupId()),
                                "group " + group.groupId()
                                        + " now has members, so it cannot be moved and may skip the kept records; stop it, or plan again"))
                .distinct()
                .toList();
    }

    /** Returns why a plan is outdated; empty if it still holds. {@code replanned} is a new plan for the same offsets or whole topic. */
    static List<Reason> reasonsOutdated(RecordDeletionPlan plan, RecordDeletionPlan replanned) {
        Optional<Reason> mismatch = ClusterMismatch.find(plan.clusterId(), replanned.clusterId());
        if (mismatch.isPresent()) {
            return List.of(mismatch.get());
        }
        List<Reason> problems = new ArrayList<>();
        // The approved plan had no problems, so one that no error of Kafka explains means that the cluster has changed.
        replanned
                .problems()
                .forEach(problem -> problems.add(
                        problem.errorType().isPresent() ? problem : problem.withKind(Problem.Kind.OUTDATED)));
        replanned.topicIds().forEach((topic, id) -> {
            if (!id.equals(plan.topicIds().get(topic))) {
                problems.add(Reason.outdated(
                        new Subject.Topic(topic),
                        "topic " + topic + " was recreated after the plan was made; plan again"));
            }
        });
        // Without topic ids, a log start offset that has gone down is the only sign of a recreated topic.
        Map<TopicPartition, Long> starts =
                plan.cuts().stream().collect(Collectors.toMap(Cut::partition, Cut::logStart));
        replanned.cuts().stream()
                .filter(cut -> cut.logStart() < starts.getOrDefault(cut.partition(), 0L))
                .forEach(cut -> problems.add(Reason.outdated(
                        new Subject.Partition(cut.partition()),
                        cut.partition() + " starts earlier than in the plan; plan again")));
        Map<List<Object>, Long> plannedUnread = plan.groups().orElse(List.of()).stream()
                .collect(Collectors.toMap(DeletionRules::key, AffectedGroup::unread));
        Map<TopicPartition, Long> written = offsetsWrittenSince(plan, replanned);
        replanned.groups().orElse(List.of()).stream()
                .filter(group -> group.unread()
                        > plannedUnread.getOrDefault(key(group), 0L) + written.getOrDefault(group.partition(), 0L))
                .forEach(group -> problems.add(Reason.outdated(
                        new Subject.GroupOffset(group.groupId(), group.partition()),
                        "group " + group.groupId() + " would lose " + Text.count(group.unread(), "unread offset")
                                + " of " + group.partition() + ", more than the plan says; plan again")));
        problems.addAll(groupsStartedSince(plan, replanned));
        Set<Subject> gapSubjectsInPlan =
                plan.groups().gaps().stream().map(Gap::subject).collect(Collectors.toSet());
        replanned.groups().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED && !gapSubjectsInPlan.contains(gap.subject()))
                .forEach(gap -> problems.add(gap.withMessage("could not check the groups again: " + gap.describe())));
        return problems;
    }

    /** Returns whether a group may skip records without consent in a partition that has grown since the plan. */
    static boolean lacksConsentWhileWrittenTo(
            RecordDeletionPlan plan, RecordDeletionPlan replanned, Collection<? extends Consent> consents) {
        Map<TopicPartition, Long> ends = plan.cuts().stream().collect(Collectors.toMap(Cut::partition, Cut::logEnd));
        Set<TopicPartition> grown = replanned.cuts().stream()
                .filter(cut -> cut.logEnd() > ends.getOrDefault(cut.partition(), cut.logEnd()))
                .map(Cut::partition)
                .collect(Collectors.toSet());
        return replanned.groupsThatMaySkip().stream()
                .anyMatch(group ->
                        grown.contains(group.partition()) && !consents.contains(DeletionSkips.consentFor(group)));
    }

    /** How many more offsets a new plan deletes at the end of each log. */
    static Map<TopicPartition, Long> offsetsWrittenSince(RecordDeletionPlan plan, RecordDeletionPlan replanned) {
        Map<TopicPartition, Long> planned = plan.offsets();
        return replanned.cuts().stream()
                .collect(Collectors.toMap(
                        Cut::partition,
                        cut -> Math.max(0, cut.before() - planned.getOrDefault(cut.partition(), cut.logStart()))));
    }

    static List<Object> key(AffectedGroup group) {
        return List.of(group.groupId(), group.partition());
    }
}
