// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the offsets at which groups resume. Streams groups commit offsets as consumer groups do. For a share group the brokers keep a
 * start offset instead, which needs a different Admin call.
 */
final class GroupCommits {

    private final AdminCalls calls;

    GroupCommits(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * The position of a group in one partition.
     *
     * @param commit the next offset to read. For a share group this is its start offset, which is empty if it has not begun the partition
     * @param lag the lag that the brokers report, for share groups only; it excludes acknowledged records after the start offset
     * @param pending whether the commit is below the log start, and an unfinished transaction may replace it
     * @param hiddenBy the outage because of which a share group may have a start offset here, although Kafka reports none
     */
    record Commit(Optional<CommittedOffset> commit, OptionalLong lag, boolean pending, Optional<Gap> hiddenBy) {
        Commit(Optional<CommittedOffset> commit, OptionalLong lag, boolean pending) {
            this(commit, lag, pending, Optional.empty());
        }

        Commit(Optional<CommittedOffset> commit, OptionalLong lag) {
            this(commit, lag, false);
        }
    }

    /** Requests all committed offsets of each group without waiting. Each supplier blocks until its response has arrived. */
    Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> ask(Map<String, ListedGroup> groups) {
        List<String> share = new ArrayList<>();
        List<String> others = new ArrayList<>();
        groups.forEach((id, group) -> (isShare(group) ? share : others).add(id));
        Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> asked = new HashMap<>();
        callsFor(groups)
                .fetchOffsets(others)
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofConsumers).observedLater(subject(id))));
        if (!ClientFeature.SHARE_OFFSETS.isAvailable()) {
            share.forEach(
                    id -> asked.put(id, () -> Observed.unavailable(ClientFeature.SHARE_OFFSETS.gap(subject(id)))));
            return asked;
        }
        ShareOffsets.read(calls, share)
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofShare).observedLater(subject(id))));
        return asked;
    }

    /** Waits for the offsets of all groups within the scope, and adds to each share group what an outage may hide. */
    Map<String, Observed<Map<TopicPartition, Commit>>> read(
            Map<String, ListedGroup> groups, LeaderCalls leaders, TopicScope scope) {
        Map<String, Observed<Map<TopicPartition, Commit>>> commits = new HashMap<>();
        ask(groups)
                .forEach((id, reply) -> commits.put(id, reply.get().map(found -> {
                    Map<TopicPartition, Commit> inScope = new HashMap<>(found);
                    inScope.keySet().removeIf(partition -> !scope.includes(partition));
                    return inScope;
                })));
        new ShareGroupOutages(calls, leaders, scope).addHiddenOffsets(groups, commits);
        return commits;
    }

    /** Leaves out the partitions that have a pending transactional commit. Not for share groups. */
    Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> askStable(Map<String, ListedGroup> groups) {
        Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> asked = new HashMap<>();
        callsFor(groups)
                .fetchStableOffsets(groups.keySet())
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofConsumers).observedLater(subject(id))));
        return asked;
    }

    private GroupCalls callsFor(Map<String, ListedGroup> groups) {
        return calls.groups()
                .batchedIfSupported(
                        groups.values().stream().map(ListedGroup::type).toList());
    }

    /** Compares the type by name, because older clients lack the constant. */
    static boolean isShare(ListedGroup group) {
        return group.type().name().equals("SHARE");
    }

    private static Subject subject(String groupId) {
        return GapSubjects.groupOffsetsSubject(groupId);
    }

    private static Map<TopicPartition, Commit> ofConsumers(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, Commit> commits = new HashMap<>();
        offsets.forEach((partition, found) -> {
            if (found != null) {
                @Nullable String metadata = found.metadata();
                commits.put(
                        partition,
                        new Commit(
                                Optional.of(new CommittedOffset(
                                        found.offset(), found.leaderEpoch(), metadata == null ? "" : metadata)),
                                OptionalLong.empty()));
            }
        });
        return commits;
    }

    private static Map<TopicPartition, Commit> ofShare(Map<TopicPartition, Optional<ShareOffsets.Start>> starts) {
        Map<TopicPartition, Commit> commits = new HashMap<>();
        starts.forEach((partition, start) -> commits.put(partition, ofShareStart(start)));
        return commits;
    }

    static Commit ofShareStart(Optional<ShareOffsets.Start> start) {
        Optional<Long> lag = start.flatMap(ShareOffsets.Start::lag);
        return new Commit(
                start.map(found -> new CommittedOffset(found.offset(), found.leaderEpoch(), "")),
                lag.isPresent() ? OptionalLong.of(lag.get()) : OptionalLong.empty());
    }
}
