// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.cluster.Gap;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.LagSum;
import io.quorate.group.PartitionLag;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.group.LagTime;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Derives the health of one consumer group from its recent polls. {@link GroupWindows} adds each poll.
 *
 * <p>The status is STOPPED if the group has lag and nobody consumes, and otherwise the worst verdict of its {@link PartitionWindow}s and
 * {@link UncommittedWindow}s. {@link CrashLoop} and {@link RecentLoss} can then make it worse.
 */
final class GroupWindow {
    /** How many polls a group must be without members to count as stopped, so that a restart of all members at once does not count. */
    static final int POLLS_UNTIL_STOPPED = 3;

    private static final PartitionVerdict NOTHING_TO_READ = new PartitionVerdict(GroupStatus.OK, "has no lag");

    private final Map<TopicPartition, PartitionWindow> partitions = new HashMap<>();
    private final Map<TopicPartition, UncommittedWindow> uncommitted = new HashMap<>();

    /** Whether the group has had a commit since it last had no members. In a group that never commits, a missing commit is no stall. */
    private boolean usesCommits;

    /** Topics with commits that were not assigned to any member when the group was last stable. */
    private Set<String> abandoned = Set.of();

    private final Checkpoints checkpoints = new Checkpoints();
    private final RecentLoss loss = new RecentLoss();
    private final CrashLoop crashLoop = new CrashLoop();
    private boolean hasMembers;
    private int pollsBeyondEnd;
    /** Consecutive polls that counted no members. A poll that could not count the members resets it. */
    private int pollsWithoutMembers;
    /** Polls that counted no members since the last that counted some, up to 2. A poll that could not count them leaves it unchanged. */
    private int pollsSinceMembers;

    private int missedPolls;

    /** Records a poll that did not return this group, and returns the number of such polls in a row. */
    int recordMissedPoll() {
        return ++missedPolls;
    }

    /** Drops the history of a topic that was deleted and created again. */
    void forgetTopic(String topic) {
        partitions.keySet().removeIf(partition -> partition.topic().equals(topic));
        uncommitted.keySet().removeIf(partition -> partition.topic().equals(topic));
        loss.forgetTopic(topic);
    }

    void addRememberedTopics(Set<String> topics) {
        partitions.keySet().forEach(partition -> topics.add(partition.topic()));
        uncommitted.keySet().forEach(partition -> topics.add(partition.topic()));
        loss.topic().ifPresent(topics::add);
    }

    GroupHealth add(ConsumerGroup group, LogEvidence evidence, long millis) {
        missedPolls = 0;
        pollsWithoutMembers = group.members().orElse(-1) == 0 ? pollsWithoutMembers + 1 : 0;
        if (group.partitions().value().isEmpty()) {
            return unknownHealth(
                    group.groupId(), group.partitions().gaps().getFirst().describe());
        }
        Map<TopicPartition, GroupPartition> read = group.partitions().value().get();
        abandoned = abandonedTopics(group, read.keySet());
        partitions.keySet().retainAll(read.keySet());
        if (!isRebalancing(group)) {
            uncommitted.keySet().retainAll(read.keySet());
        }
        if (!abandoned.isEmpty()) {
            partitions.keySet().removeIf(partition -> abandoned.contains(partition.topic()));
        }

        PollSummary poll = new PollSummary(group, evidence, millis);
        read.forEach((partition, one) -> {
            if (!abandoned.contains(partition.topic())) {
                poll.addPartition(partition, one);
            }
        });
        // A poll that could not count the members says nothing about them.
        if (group.members().isPresent()) {
            hasMembers = group.members().getAsInt() > 0;
            pollsSinceMembers = hasMembers ? 0 : Math.min(2, pollsSinceMembers + 1);
        }
        usesCommits = !partitions.isEmpty() || (usesCommits && hasMembers);
        if (hasMembers && poll.lostIn != null) {
            loss.recordLoss(poll.lostIn);
        }
        checkpoints.add(pollsSinceMembers, poll.advanced, poll.maxLag.orElse(0) > 0);
        pollsBeyondEnd = poll.beyondEnd == null ? 0 : pollsBeyondEnd + 1;
        PartitionVerdict verdict = verdictIfStopped(poll)
                .orElseGet(() -> poll.withUncommittedPartitions(
                        poll.verdict(group.partitions().gaps())));
        boolean caughtUp = poll.unreadableEnd == null && poll.maxLag.orElse(0) <= 1; // a final marker may remain
        verdict = loss.recordPollAndAdjust(crashLoop.recordPollAndAdjust(verdict, poll.advanced || caughtUp), caughtUp);
        // If the lag of one partition is unknown, a lag of 0 in the others does not show that the group has none.
        boolean lagMayBeHidden = poll.hasUnknownLag() && poll.maxLag.orElse(0) == 0;
        return new GroupHealth(
                group.groupId(),
                verdict.status(),
                verdict.reason(),
                Optional.of(LagSum.of(poll.counted)),
                lagMayBeHidden ? OptionalLong.empty() : poll.maxLag,
                lagMayBeHidden ? Optional.empty() : poll.behind(),
                group.members(),
                loss.partition());
    }

    /** Whether members may own partitions that the poll does not show. */
    private static boolean isRebalancing(ConsumerGroup group) {
        return group.phase() != GroupPhase.STABLE && group.members().orElse(1) > 0;
    }

    /**
     * Returns the topics that have commits but that no member of a stable group reads. While the group rebalances or has no assignment, the
     * previous result stays.
     */
    private Set<String> abandonedTopics(ConsumerGroup group, Collection<TopicPartition> read) {
        Set<String> assigned = group.assignedTopics().orElse(Set.of());
        if (group.phase() != GroupPhase.STABLE || assigned.isEmpty()) {
            return abandoned;
        }
        Set<String> left = new HashSet<>();
        read.forEach(partition -> left.add(partition.topic()));
        left.removeAll(assigned);
        return left.isEmpty() ? Set.of() : left;
    }

    /**
     * Returns STOPPED if the group has lag, has had no members for several polls, has not committed in them, and is not waiting for a
     * checkpoint. Commits matter because clients that assign partitions to themselves commit without being members.
     */
    private Optional<PartitionVerdict> verdictIfStopped(PollSummary poll) {
        boolean advances = partitions.values().stream().anyMatch(one -> one.advancedIn(POLLS_UNTIL_STOPPED));
        if (pollsWithoutMembers < POLLS_UNTIL_STOPPED
                || advances
                || checkpoints.expectsACommit()
                || poll.maxLag.orElse(0) == 0) {
            return Optional.empty();
        }
        return Optional.of(new PartitionVerdict(
                GroupStatus.STOPPED,
                "has had no members for " + pollsWithoutMembers + " polls, and has a lag of " + poll.maxLag.getAsLong()
                        + " in " + poll.worstLagAt));
    }

    /** Adds the partitions of one poll to their windows, and sums them up. */
    private final class PollSummary {
        private final ConsumerGroup group;
        private final LogEvidence evidence;
        private final long millis;
        private final List<GroupPartition> counted = new ArrayList<>();
        private OptionalLong maxLag = OptionalLong.empty();
        private @Nullable TopicPartition worstLagAt;
        private @Nullable TopicPartition lostIn;
        private @Nullable LagTime behind;
        private @Nullable PartitionVerdict worst;
        private @Nullable Gap unreadableEnd;
        private @Nullable PartitionVerdict beyondEnd;
        private @Nullable PartitionVerdict worstUncommitted;
        private boolean mayHaveUncommittedRecords;
        private int withoutCommit;
        private boolean advanced;

        PollSummary(ConsumerGroup group, LogEvidence evidence, long millis) {
            this.group = group;
            this.evidence = evidence;
            this.millis = millis;
        }

        void addPartition(TopicPartition partition, GroupPartition one) {
            counted.add(one);
            switch (one.lag()) {
                case PartitionLag.EndUnknown unknown -> unreadableEnd = unknown.gap();
                case PartitionLag.BeyondLogEnd beyond ->
                    beyondEnd = new PartitionVerdict(
                            GroupStatus.STALLED,
                            "the log of " + partition + " ends " + Text.count(beyond.missing(), "offset")
                                    + " before the committed offset, so the group will skip new records up to that offset. Reset its"
                                    + " offsets");
                case PartitionLag.NoCommit _ -> addUncommittedPartition(partition);
                case PartitionLag.Lag lag -> addPartitionWithLag(partition, one, lag.offsets(), 0);
                case PartitionLag.BelowLogStart below ->
                    addPartitionWithLag(partition, one, below.remaining(), below.lost());
            }
        }

        private void addPartitionWithLag(TopicPartition partition, GroupPartition one, long lag, long lost) {
            one.commit()
                    .ifPresentOrElse(
                            commit -> addCommittedPartition(partition, commit.offset(), lag, lost),
                            () -> addUncommittedPartition(partition));
        }

        private void addUncommittedPartition(TopicPartition partition) {
            partitions.remove(partition);
            withoutCommit++;
            Optional<UncommittedLog> log = evidence.uncommittedLog(group.groupId(), partition);
            if (log.filter(UncommittedLog::isEmpty).isEmpty()) {
                mayHaveUncommittedRecords = true;
            } else if (maxLag.isEmpty()) {
                maxLag = OptionalLong.of(0);
                behind = LagTime.NONE;
            }
            PartitionVerdict verdict;
            if (log.isPresent()
                    && (log.get().assigned() || (isRebalancing(group) && uncommitted.containsKey(partition)))) {
                verdict = uncommitted
                        .computeIfAbsent(partition, _ -> new UncommittedWindow())
                        .recordPollAndJudge(log.get(), evidence.hasWaitingRecords(group.groupId(), partition));
            } else if (log.isEmpty() && group.assignedTopics().orElse(Set.of()).contains(partition.topic())) {
                verdict = UncommittedWindow.LAG_UNKNOWN;
            } else {
                // A client that assigns partitions to itself may read only some of a topic.
                uncommitted.remove(partition);
                return;
            }
            if (worstUncommitted == null || verdict.badness() > worstUncommitted.badness()) {
                worstUncommitted = verdict.namingPartition(partition);
            }
        }

        PartitionVerdict withUncommittedPartitions(PartitionVerdict ofCommitted) {
            return usesCommits && worstUncommitted != null && worstUncommitted.badness() > ofCommitted.badness()
                    ? worstUncommitted
                    : ofCommitted;
        }

        boolean hasUnknownLag() {
            return unreadableEnd != null || beyondEnd != null || mayHaveUncommittedRecords;
        }

        private void addCommittedPartition(TopicPartition partition, long commit, long lag, long lost) {
            uncommitted.remove(partition);
            PartitionWindow window = partitions.computeIfAbsent(partition, _ -> new PartitionWindow());
            window.add(commit, lag, lost, millis);
            if (window.lostRecords()) {
                lostIn = partition;
            }
            advanced |= window.advancedIn(1);
            if (maxLag.isEmpty() || lag > maxLag.getAsLong()) {
                maxLag = OptionalLong.of(lag);
                worstLagAt = partition;
            }
            LagTime age = window.behind(millis);
            behind = behind == null ? age : behind.or(age);
            PartitionVerdict verdict =
                    window.verdict(checkpoints.allowedPolls(), evidence.hasWaitingRecords(group.groupId(), partition));
            if (worst == null || verdict.badness() > worst.badness()) {
                worst = verdict.namingPartition(partition);
            }
        }

        Optional<LagTime> behind() {
            return Optional.ofNullable(behind).map(time -> hasUnknownLag() ? new LagTime(time.atLeast(), false) : time);
        }

        /**
         * Returns the group's verdict. A commit that stays beyond the log end comes first, then the worst verdict of a partition. If
         * something could not be read, an OK becomes UNKNOWN, but any other verdict stands.
         */
        PartitionVerdict verdict(List<Gap> gaps) {
            if (beyondEnd != null && pollsBeyondEnd > 1) { // a new leader may briefly report an earlier end
                return beyondEnd;
            }
            @Nullable Gap missing = unreadableEnd != null ? unreadableEnd : gaps.isEmpty() ? null : gaps.getFirst();
            PartitionVerdict seen = worst;
            if (seen != null && (missing == null || seen.badness() > 0)) {
                PartitionVerdict known = maxLag.orElse(0) == 0 ? NOTHING_TO_READ : seen;
                return withoutCommit == 0
                        ? known
                        : new PartitionVerdict(
                                known.status(),
                                known.reason() + "; not counted: " + Text.count(withoutCommit, "partition")
                                        + " without a committed offset");
            }
            return missing != null
                    ? new PartitionVerdict(GroupStatus.UNKNOWN, missing.describe())
                    : new PartitionVerdict(
                            GroupStatus.UNKNOWN, beyondEnd == null ? "has no committed offsets" : beyondEnd.reason());
        }
    }

    static GroupHealth unknownHealth(String groupId, String reason) {
        return new GroupHealth(
                groupId,
                GroupStatus.UNKNOWN,
                reason,
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty());
    }
}
