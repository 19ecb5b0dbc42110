// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.gap.UnknownGroups;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.jspecify.annotations.Nullable;

/**
 * Plans the committed offsets for {@link RestorePlanner}. Each saved offset gets a decision of its own, and the offsets to commit become
 * one step per group. A group is never moved backwards, and a group with active members is refused.
 */
final class OffsetRules {
    private static final RestoreSection SECTION = RestoreSection.OFFSETS;
    private static final String SHARE = "Share";
    private static final String RESET = "reset the group (GroupChanges) to where it should resume";
    private static final List<Risk> SKIPPING = List.of(Risk.DATA_LOSS);
    private static final String BY_TIME =
            "once it has the same records, restore by timestamp (OffsetRestore.BY_TIMESTAMP)";
    private static final String STALE_POSITION =
            ". Members that have run since the topic was deleted may keep their old position and skip that many"
                    + " new records: first stop them, and reset the group to earliest in this topic (GroupChanges)";

    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final RestoreOptions options;
    private final boolean sameCluster;
    private final TopicRestoreRules topics;
    private final UncheckedTimes uncheckedTimes;
    private final GroupMoveConsents moves;
    private final Map<String, Integer> plannedPartitionCounts = new HashMap<>();

    /** See {@link Steps#askForConsent}. */
    private final BiFunction<RestoreItem, List<Risk>, String> askForConsent;

    OffsetRules(
            ClusterBackup backup,
            RestoreTarget target,
            RestoreOptions options,
            BiFunction<RestoreItem, List<Risk>, String> askForConsent) {
        this.askForConsent = askForConsent;
        this.backup = backup;
        this.target = target;
        this.options = options;
        this.sameCluster = ClusterIdentityRules.isSameCluster(backup, target);
        this.topics = new TopicRestoreRules(backup, target, options);
        this.uncheckedTimes = new UncheckedTimes(backup, target);
        this.moves = new GroupMoveConsents(backup, target, options);
    }

    void decide(Steps steps) {
        var saved = steps.savedOrReportGaps(SECTION, backup.groups()).filter(groups -> !groups.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        for (RestoreStep step : steps.steps()) {
            if (step instanceof RestoreStep.CreateTopic create) {
                plannedPartitionCounts.put(create.topic(), create.replicas().size());
            } else if (step instanceof RestoreStep.AddPartitions grow) {
                plannedPartitionCounts.put(grow.topic(), grow.to());
            }
        }
        UncommittedPartitions uncommitted = new UncommittedPartitions(backup, target);
        Observed<Map<String, GroupBackup>> all = target.cluster().groups();
        steps.observedOrRefuse(SECTION, all).ifPresent(seen -> {
            saved.get().forEach((id, group) -> {
                GroupBackup there = seen.get(id);
                RestoreItem item = item(id, Optional.empty());
                // Ignore the gaps that cannot hide a group of this type. For example, the groups that only a newer
                // kafka-clients can list are not consumer groups. Nor can another group that was deleted during the
                // read.
                Observed<?> ofItsType = Observations.withoutGaps(
                        all,
                        gap -> (isShare(group) ? UnknownGroups.isUnknownGroupsGap(gap) : gap.needsNewerClient())
                                || (gap.category() == Gap.Category.VANISHED
                                        && gap.subject() instanceof Subject.Group(String deleted)
                                        && !deleted.equals(id)));
                if (there != null && isShare(there) != isShare(group)) {
                    steps.refuse(
                            item,
                            Problem.Kind.CONFLICT,
                            "it is of type " + there.typeName() + " at the target, but of type " + group.typeName()
                                    + " in the backup",
                            "delete it (GroupChanges) if it is not needed, and plan again");
                } else if (there != null || steps.confirmAbsentOrRefuse(item, ofItsType)) {
                    steps.savedOrReportGaps(SECTION, GapSubjects.withoutMarkerChecks(group.offsets()))
                            .ifPresent(offsets -> {
                                planGroup(id, isShare(group), offsets, Optional.ofNullable(there), steps);
                                uncommitted.report(id, group, Optional.ofNullable(there), steps);
                            });
                }
            });
            seen.keySet().stream()
                    .filter(id -> !saved.get().containsKey(id))
                    .forEach(id -> steps.keepUnlessLimited(Phrases.group(id)));
        });
    }

    private static RestoreItem item(String id, Optional<TopicPartition> partition) {
        return new RestoreItem.OfGroup(id, partition);
    }

    static boolean isShare(GroupBackup group) {
        return group.typeName().equalsIgnoreCase(SHARE);
    }

    private void planGroup(
            String id,
            boolean share,
            Map<TopicPartition, OffsetBackup> saved,
            Optional<GroupBackup> there,
            Steps steps) {
        if (there.isPresent() && !there.get().offsets().isComplete()) {
            Gap unseen = there.get().offsets().gaps().getFirst();
            steps.refuse(
                    item(id, Optional.empty()),
                    unseen,
                    "its committed offsets could not be read: " + unseen.describe(),
                    "plan again");
            return;
        }
        Map<TopicPartition, CommittedOffset> now =
                there.flatMap(group -> group.commits().value()).orElse(Map.of());
        Map<TopicPartition, CommittedOffset> commits = new HashMap<>();
        Map<TopicPartition, Long> before = new HashMap<>();
        boolean anySame = false;
        int ahead = 0;
        for (Map.Entry<TopicPartition, OffsetBackup> entry : saved.entrySet()) {
            TopicPartition partition = entry.getKey();
            RestoreItem item = item(id, Optional.of(partition));
            CommittedOffset current = now.get(partition);
            switch (reportWarning(item, decideOffset(item, partition, entry.getValue(), current, share), steps)) {
                case Refusal not ->
                    steps.refuse(
                            item, new Reason(not.kind(), item.subject(), not.reason(), not.errorType()), not.remedy());
                // LogStartRules gives a stopped group the log start, and says what has expired.
                case Inapplicable _ when !share && !isActive(there) && hasExpired(partition, entry.getValue()) -> {}
                case Inapplicable not ->
                    steps.addNotPossible(
                            item,
                            not.reason() + "; " + not.remedy()
                                    + (mayKeepStalePosition(partition, there) ? STALE_POSITION : ""));
                case Reached reached -> {
                    anySame = true;
                    ahead += reached.passed() ? 1 : 0;
                    if (reached.passed() && mayKeepStalePosition(partition, there)) {
                        steps.warn(item, "it is ahead of the backup in a recreated topic" + STALE_POSITION);
                    }
                }
                case CommitAt at -> {
                    if (current == null) {
                        commits.put(partition, at.commit());
                    } else if (current.offset() == at.commit().offset() && (share || isActive(there))) {
                        // Members commit an offset again with other metadata. A write erases a share group's
                        // acknowledgements.
                        anySame = true;
                    } else {
                        commits.put(partition, at.commit());
                        before.put(partition, current.offset());
                    }
                }
            }
        }
        if (ahead > 0) {
            steps.keep("the offsets of " + Phrases.group(id) + " in " + Text.count(ahead, "partition")
                    + ", where it is ahead of the backup");
        }
        RestoreStep.CommitOffsets step =
                new RestoreStep.CommitOffsets(id, commits, before, share ? SHARE : GroupType.CLASSIC.toString());
        addGroupStep(step, there, anySame, steps);
    }

    /** Adds the warning of a decision to the plan, if it has one, and returns what is to be done. */
    private static OffsetAction reportWarning(RestoreItem item, OffsetDecision decision, Steps steps) {
        return switch (decision) {
            case OffsetAction plain -> plain;
            case WithWarning doubted -> {
                steps.warn(item, doubted.warning());
                steps.addAcceptedRisks(item, doubted.accepted());
                yield doubted.anyway();
            }
        };
    }

    private boolean hasExpired(TopicPartition partition, OffsetBackup saved) {
        return target.state()
                .topic(partition.topic())
                .filter(topic -> ClusterIdentityRules.isSameTopic(backup, target, topic))
                .flatMap(_ -> Optional.ofNullable(target.logs().get(partition)))
                .flatMap(Observed::value)
                .filter(log -> saved.commit().offset() < log.start())
                .isPresent();
    }

    /** Whether the topic was deleted, and the consumer group has members. {@link RunningConsumers} explains the harm. */
    private boolean mayKeepStalePosition(TopicPartition partition, Optional<GroupBackup> there) {
        Topic topic = target.state().topics().orElse(Map.of()).get(partition.topic());
        boolean wasDeleted = topic == null ? sameCluster : ClusterIdentityRules.isRecreated(backup, target, topic);
        return wasDeleted && isActive(there) && !isShare(there.orElseThrow());
    }

    private void addGroupStep(
            RestoreStep.CommitOffsets commit, Optional<GroupBackup> there, boolean anySame, Steps steps) {
        if (commit.commits().isEmpty()) {
            if (anySame) {
                steps.addSame(commit.item());
            }
        } else if (isActive(there)) {
            steps.commitsAwaitingStop().add(commit);
            steps.refuse(
                    commit.item(),
                    Reason.of(
                            GroupNotEmptyException.class,
                            commit.subject(),
                            "the group is " + there.orElseThrow().phase()
                                    + ", and its active members would ignore or overwrite the offsets: "
                                    + commit.detail()),
                    "stop its members, and plan again");
        } else {
            moves.commitOrRefuse(commit, steps);
        }
    }

    static boolean isActive(Optional<GroupBackup> group) {
        GroupPhase phase = group.map(GroupBackup::phase).orElse(GroupPhase.DEAD);
        return phase != GroupPhase.EMPTY && phase != GroupPhase.DEAD;
    }

    /** What the restore does with one saved offset. */
    private sealed interface OffsetDecision {}

    /** A decision without a warning of its own. */
    private sealed interface OffsetAction extends OffsetDecision {}

    /** The group should get this committed offset. */
    private record CommitAt(CommittedOffset commit) implements OffsetAction {}

    /** The group is at the saved position, or has passed it. */
    private record Reached(boolean passed) implements OffsetAction {}

    /** A decision that stands, but adds a warning to the plan, and the risks that the caller has accepted for it. */
    private record WithWarning(OffsetAction anyway, String warning, List<Risk> accepted) implements OffsetDecision {}

    /** A refusal: the saved position may exist at the target, but the restore cannot safely commit it. */
    private record Refusal(
            Problem.Kind kind, Optional<Class<? extends Throwable>> errorType, String reason, String remedy)
            implements OffsetAction {
        Refusal(Problem.Kind kind, String reason, String remedy) {
            this(kind, Optional.empty(), reason, remedy);
        }

        static Refusal unread(String what, List<Gap> gaps, String remedy) {
            String reason = what + " could not be read";
            return gaps.stream()
                    .findFirst()
                    .map(gap -> new Refusal(gap.kind(), gap.errorType(), reason + ": " + gap.describe(), remedy))
                    .orElseGet(() -> new Refusal(Problem.Kind.FAILED, reason, remedy));
        }
    }

    /** A warning: the target does not have the saved position. */
    private record Inapplicable(String reason, String remedy) implements OffsetAction {}

    /**
     * Decides what to do with one saved offset. The offset itself is used if the topic is the one that was backed up. For any other topic,
     * a restore by timestamp looks the position up. Otherwise the offset does not apply, with one exception: in the same cluster, a topic
     * that cannot be identified for lack of topic ids gets the offset with the caller's consent.
     */
    private OffsetDecision decideOffset(
            RestoreItem item,
            TopicPartition partition,
            OffsetBackup saved,
            @Nullable CommittedOffset current,
            boolean share) {
        Topic topic = target.state().topics().orElse(Map.of()).get(partition.topic());
        long offset = saved.commit().offset();
        if (topic == null || partition.partition() >= topic.partitionCount()) {
            List<Gap> gaps = topic == null ? topics.gapsThatMayHide(partition.topic()) : List.of();
            // The result repeats this reason, so it must also be true after the run.
            String reason = partition.partition() < plannedPartitionCounts.getOrDefault(partition.topic(), 0)
                    ? "the restore creates the partition without its records"
                    : "the partition does not exist";
            return gaps.isEmpty()
                    ? new Inapplicable(reason + ", so offset " + offset + " does not apply", BY_TIME)
                    : Refusal.unread("its topic", gaps, Steps.READ_ACCESS_REMEDY);
        }
        boolean sameTopic = ClusterIdentityRules.isSameTopic(backup, target, topic);
        boolean unidentified = sameCluster && !sameTopic && !ClusterIdentityRules.hasIds(backup, topic);
        boolean byTime = !sameTopic && options.offsets() == OffsetRestore.BY_TIMESTAMP;
        if (!sameTopic && !unidentified && !byTime) {
            return new Inapplicable(
                    "it is a different topic than in the backup, so offset " + offset + " does not apply", BY_TIME);
        }
        Observed<LogRange> log = target.logs().get(partition);
        if (log == null || log.value().isEmpty()) {
            // Without the log's range nothing is committed. That is no refusal if the group has already reached the
            // saved offset, which can be compared only if it is not looked up by time.
            return !byTime && current != null && current.offset() >= offset
                    ? new Reached(current.offset() > offset)
                    : Refusal.unread(
                            "its log",
                            log == null ? List.of() : log.gaps(),
                            "plan again when it has a leader; if its brokers are lost, elect one (elections().planUnclean)");
        }
        LogRange range = log.value().get();
        boolean expired = byTime
                ? saved.log().filter(then -> offset < then.start()).isPresent()
                : sameTopic && offset < range.start();
        // A share group whose saved offset has expired belongs at the log start, unless it has already passed that.
        if (share && expired && (current == null || current.offset() <= range.start())) {
            return current == null ? atLogStart(offset, range) : new Reached(false);
        }
        if (byTime) {
            return decideByTimestamp(item, partition, saved, range, current);
        }
        OffsetDecision exact = decideWithinLog(saved.commit(), range, current);
        if (sameTopic
                || !(exact instanceof CommitAt)
                || options.acceptedRisks(item).contains(Risk.DATA_LOSS)) {
            return exact;
        }
        // Only the topic without ids is left, and there is no consent. That is harmless if the offset would not change.
        return current != null && current.offset() == offset
                ? new Reached(false)
                : new Refusal(
                        Problem.Kind.NEEDS_CONSENT,
                        (topic.id().equals(Uuid.ZERO_UUID) ? "the cluster reports" : "the backup has")
                                + " no topic ids (Kafka 2.8 added them), so offset " + offset
                                + " may refer to a different record",
                        askForConsent.apply(item, List.of(Risk.DATA_LOSS))
                                + " if you know that it is the same topic; or, " + BY_TIME);
    }

    /** The brokers move a share group from an expired offset to the log start. Without an offset, it starts at the end by default. */
    private static OffsetDecision atLogStart(long expired, LogRange range) {
        return new WithWarning(
                new CommitAt(new CommittedOffset(range.start(), Optional.empty(), "")),
                "the saved offset " + expired + " has expired, so the share group resumes at the log start, "
                        + range.start()
                        + ", and receives every record from there, even if it has acknowledged it before",
                List.of());
    }

    /** Where the lookup of a saved timestamp would move a group, and what that means for its present offset. */
    private record Move(RestoreItem item, long offset, OffsetAction decision, boolean isForward) {}

    /** Decides from the lookup of the saved timestamp at the target. */
    private OffsetDecision decideByTimestamp(
            RestoreItem item,
            TopicPartition partition,
            OffsetBackup saved,
            LogRange range,
            @Nullable CommittedOffset current) {
        if (saved.recordTime().isEmpty()) {
            String reason = "the backup has no timestamp for this offset";
            boolean wasOutside = saved.log()
                    .filter(log -> !log.contains(saved.commit().offset()))
                    .isPresent();
            return wasOutside
                    ? new Inapplicable(
                            reason
                                    + ", which was outside its log, so consumers without a commit follow auto.offset.reset and may skip records",
                            RESET + ", with createGroup() and topics(...) if it does not exist")
                    : notFound(range, current, new Refusal(Problem.Kind.UNSAFE, reason, RESET));
        }
        Observed<Long> found = target.byTime()
                .get(new PartitionTime(partition, saved.recordTime().get()));
        if (found == null || found.value().isEmpty()) {
            return Refusal.unread(
                    "the offset for the timestamp", found == null ? List.of() : found.gaps(), "plan again");
        }
        Observed<Long> bound = new AppendTimeBound(backup, target).find(partition, saved, range);
        if (bound.value().isEmpty()) {
            return Refusal.unread("the offset for the time of the backup", bound.gaps(), "plan again");
        }
        // The lookup returns a negative offset if no record is at or after the timestamp.
        boolean allOlder = found.value().get() < 0;
        long offset = allOlder
                ? range.end()
                : Math.min(found.value().get(), bound.value().get());
        // The saved leader epoch is dropped, because it belongs to another log.
        OffsetAction decision = decideWithinLog(
                new CommittedOffset(offset, Optional.empty(), saved.commit().metadata()), range, current);
        Move move = new Move(
                item, offset, decision, decision instanceof CommitAt && (current == null || current.offset() < offset));
        if (allOlder) {
            return decideAtLogEnd(move, saved, range, current);
        }
        Optional<String> unchecked =
                uncheckedTimes.findCause(item, partition, saved.commit().offset());
        // Neither the backup nor the lookup doubts the timestamp, or there is no earlier record to skip.
        return (found.isComplete() && unchecked.isEmpty()) || offset <= range.start()
                ? decision
                : decideDoubtedMove(move, found.gaps(), unchecked);
    }

    /** All records are older than the timestamp. With consent, a group that had caught up can resume at the log end. */
    private OffsetDecision decideAtLogEnd(
            Move move, OffsetBackup saved, LogRange range, @Nullable CommittedOffset current) {
        String reason =
                "no record has a timestamp at or after " + saved.recordTime().orElseThrow();
        String remedy =
                "restore its records first; or reset it (GroupChanges) to latest, if all of them have been read";
        // A group that has read everything may stand before the last transaction marker.
        if (range.start() == range.end()
                || saved.log()
                        .filter(log -> log.end() - saved.commit().offset() <= 1)
                        .isEmpty()) {
            return notFound(range, current, new Refusal(Problem.Kind.UNSAFE, reason, remedy));
        }
        reason +=
                ". The group had a lag of at most 1, and resuming at the end skips that and any records written after the backup";
        if (options.acceptedRisks(move.item()).containsAll(SKIPPING)) {
            return new WithWarning(move.decision(), reason, move.isForward() ? SKIPPING : List.of());
        }
        // A group with a commit only gets a warning, so the plan does not require that it be moved to the end.
        String consent = current == null
                ? askForConsent.apply(move.item(), SKIPPING)
                : Steps.consentRemedy(move.item(), SKIPPING);
        return notFound(range, current, new Refusal(Problem.Kind.NEEDS_CONSENT, reason, consent + "; or " + remedy));
    }

    /** The timestamp may be that of a transaction marker, so moving the group forward may skip records, and needs consent. */
    private OffsetDecision decideDoubtedMove(Move move, List<Gap> lookupGaps, Optional<String> unchecked) {
        // Compaction explains a sign of the kind VANISHED.
        Optional<Gap> sign = lookupGaps.stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .findFirst();
        String doubt =
                "if the saved time is that of a transaction marker, offset " + move.offset() + " may skip records: "
                        + sign.map(Gap::cause)
                                .or(() -> unchecked)
                                .orElseGet(() -> lookupGaps.getFirst().cause());
        if (!move.isForward() || (sign.isEmpty() && unchecked.isEmpty())) {
            return new WithWarning(move.decision(), doubt, List.of());
        }
        if (options.acceptedRisks(move.item()).containsAll(SKIPPING)
                || (sign.isEmpty() && options.acceptsUncheckedRecordTimes())) {
            return new WithWarning(move.decision(), doubt, SKIPPING);
        }
        String remedy = sign.isEmpty()
                ? "to accept all unchecked times, which is safe for topics that never had transactions, use"
                        + " RestoreOptions.Builder.acceptUncheckedRecordTimes(); or "
                : "take a new backup with this release, and use Quorate.connect with READ on the topic at both clusters; or ";
        return new Refusal(
                Problem.Kind.NEEDS_CONSENT,
                doubt,
                remedy + RESET + "; or, " + askForConsent.apply(move.item(), SKIPPING));
    }

    /**
     * A position that is not found is a refusal if the group has no committed offset and the log has records, because the group could then
     * skip them. Otherwise it is only a warning.
     */
    private static OffsetAction notFound(LogRange range, @Nullable CommittedOffset current, Refusal refusal) {
        return current == null && range.start() < range.end()
                ? refusal
                : new Inapplicable(refusal.reason(), refusal.remedy());
    }

    /** Compares the offset to restore with the group's current offset and the log's range. Never moves the group backwards. */
    private static OffsetAction decideWithinLog(
            CommittedOffset commit, LogRange range, @Nullable CommittedOffset current) {
        String outside = " is outside the log range " + range.start() + " to " + range.end();
        if (current != null && current.offset() > commit.offset()) {
            return current.offset() <= range.end()
                    ? new Reached(true)
                    : new Refusal(
                            Problem.Kind.UNSAFE,
                            "its committed offset " + current.offset() + outside + ", so it may skip records",
                            RESET);
        }
        if (range.contains(commit.offset())) {
            return commit.equals(current) ? new Reached(false) : new CommitAt(commit);
        }
        // The offset is outside the log. If it has expired and the group still has it, there is nothing to restore.
        return current != null && current.offset() == commit.offset() && commit.offset() < range.start()
                ? new Reached(false)
                : new Inapplicable("offset " + commit.offset() + outside, RESET);
    }
}
