// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

import io.quorate.cluster.Gap;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.LagSum;
import io.quorate.group.PartitionLag;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The last looks at one group. */
final class GroupWindow {
    /** A restart of all members at once is no stop. */
    static final int LOOKS_UNTIL_STOPPED = 3;

    private static final PartitionVerdict NOTHING_TO_READ = new PartitionVerdict(GroupStatus.OK, "has no lag");

    private final Map<TopicPartition, PartitionWindow> partitions = new HashMap<>();

    /** Topics with commits that the members did not read when they were last settled. */
    private Set<String> abandoned = Set.of();

    private final Checkpoints checkpoints = new Checkpoints();
    private final RecentLoss loss = new RecentLoss();
    private final CrashLoop crashLoop = new CrashLoop();
    private boolean hasMembers;
    private int looksBeyondEnd;
    private int looksWithoutMembers;
    private int looksSinceMembers;
    private int missed;

    /** The group was not among those that were read. */
    int miss() {
        return ++missed;
    }

    GroupHealth add(ConsumerGroup group, long millis) {
        missed = 0;
        looksWithoutMembers = group.members().orElse(-1) == 0 ? looksWithoutMembers + 1 : 0;
        if (group.partitions().value().isEmpty()) {
            return GroupHealth.unknown(
                    group.groupId(), group.partitions().gaps().get(0).describe());
        }
        Map<TopicPartition, GroupPartition> read = group.partitions().value().get();
        abandoned = abandoned(group, read.keySet());
        partitions.keySet().retainAll(read.keySet());
        if (!abandoned.isEmpty()) {
            partitions.keySet().removeIf(partition -> abandoned.contains(partition.topic()));
        }

        Look look = new Look(millis);
        read.forEach((partition, one) -> {
            if (!abandoned.contains(partition.topic())) {
                look.at(partition, one);
            }
        });
        // A look that could not count the members says nothing about them.
        if (group.members().isPresent()) {
            hasMembers = group.members().getAsInt() > 0;
            looksSinceMembers = hasMembers ? 0 : Math.min(2, looksSinceMembers + 1);
        }
        if (hasMembers && look.lostIn != null) {
            loss.seenIn(look.lostIn);
        }
        checkpoints.add(looksSinceMembers, look.advanced, look.maxLag.orElse(0) > 0);
        looksBeyondEnd = look.beyondEnd == null ? 0 : looksBeyondEnd + 1;
        PartitionVerdict verdict =
                stopped(look).orElseGet(() -> look.verdict(group.partitions().gaps()));
        boolean caughtUp = look.unread == null && look.maxLag.orElse(0) <= 1; // a final marker may remain
        verdict = loss.addTo(crashLoop.addTo(verdict, look.advanced || caughtUp), caughtUp);
        boolean lagMayBeHidden = look.unread != null && look.maxLag.orElse(0) == 0;
        return new GroupHealth(
                group.groupId(),
                verdict.status(),
                verdict.reason(),
                Optional.of(LagSum.of(look.counted)),
                lagMayBeHidden ? OptionalLong.empty() : look.maxLag,
                lagMayBeHidden ? Optional.empty() : look.behind(),
                group.members());
    }

    /**
     * A topic that the members of a settled group do not read any more. While they are being assigned nothing can be told,
     * and after they have left what they read last counts.
     */
    private Set<String> abandoned(ConsumerGroup group, Collection<TopicPartition> read) {
        Set<String> assigned = group.assignedTopics().orElse(Set.of());
        if (group.phase() != GroupPhase.STABLE || assigned.isEmpty()) {
            return abandoned;
        }
        Set<String> left = new HashSet<>();
        read.forEach(partition -> left.add(partition.topic()));
        left.removeAll(assigned);
        return left.isEmpty() ? Set.of() : left;
    }

    /** Clients that assign partitions to themselves are no members, and commit all the same. */
    private Optional<PartitionVerdict> stopped(Look look) {
        boolean advances = partitions.values().stream().anyMatch(one -> one.advancedIn(LOOKS_UNTIL_STOPPED));
        if (looksWithoutMembers < LOOKS_UNTIL_STOPPED
                || advances
                || checkpoints.expectsACommit()
                || look.maxLag.orElse(0) == 0) {
            return Optional.empty();
        }
        return Optional.of(new PartitionVerdict(
                GroupStatus.STOPPED,
                "has had no members for " + looksWithoutMembers + " polls, and has a lag of " + look.maxLag.getAsLong()
                        + " in " + look.worstLagAt));
    }

    /** What one look adds up to. */
    private final class Look {
        private final long millis;
        private final List<GroupPartition> counted = new ArrayList<>();
        private OptionalLong maxLag = OptionalLong.empty();
        private @Nullable TopicPartition worstLagAt;
        private @Nullable TopicPartition lostIn;
        private @Nullable LagTime behind;
        private @Nullable PartitionVerdict worst;
        private @Nullable Gap unread;
        private @Nullable PartitionVerdict beyondEnd;
        private int withoutCommit;
        private boolean advanced;

        Look(long millis) {
            this.millis = millis;
        }

        void at(TopicPartition partition, GroupPartition one) {
            counted.add(one);
            if (one.lag() instanceof PartitionLag.EndUnknown unknown) {
                unread = unknown.gap();
            } else if (one.lag() instanceof PartitionLag.BeyondLogEnd beyond) {
                beyondEnd = new PartitionVerdict(
                        GroupStatus.STALLED,
                        "the log of " + partition + " ends " + Text.count(beyond.missing(), "offset")
                                + " before the committed offset, so the group will skip new records up to that offset. Reset its"
                                + " offsets");
            } else if (one.commit().isEmpty()) {
                partitions.remove(partition);
                withoutCommit++;
            } else {
                known(partition, one, one.commit().get().offset());
            }
        }

        private void known(TopicPartition partition, GroupPartition one, long commit) {
            long lost = one.lag() instanceof PartitionLag.BelowLogStart below ? below.lost() : 0;
            long lag = one.lag() instanceof PartitionLag.BelowLogStart below
                    ? below.remaining()
                    : ((PartitionLag.Lag) one.lag()).offsets();
            PartitionWindow window = partitions.computeIfAbsent(partition, any -> new PartitionWindow());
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
            PartitionVerdict verdict = window.verdict(checkpoints.patience());
            if (worst == null || verdict.badness() > worst.badness()) {
                worst = verdict.in(partition);
            }
        }

        Optional<LagTime> behind() {
            return Optional.ofNullable(behind).map(time -> unread == null ? time : new LagTime(time.atLeast(), false));
        }

        PartitionVerdict verdict(List<Gap> gaps) {
            if (beyondEnd != null && looksBeyondEnd > 1) { // a new leader may tell of an earlier end for a moment
                return beyondEnd;
            }
            @Nullable Gap missing = unread != null ? unread : gaps.isEmpty() ? null : gaps.get(0);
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
}
