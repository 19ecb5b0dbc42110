// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.ClientFeature;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.ShareOffsets;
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

/** Where groups continue. Streams groups commit as consumers do; of share groups the brokers keep it, which has a call of its own. */
final class GroupCommits {

    private final AdminCalls calls;

    GroupCommits(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Where a group continues in a partition.
     *
     * @param commit the next offset to read; of a share group the first that is not done with, and empty where it has not begun
     * @param lag how far behind the brokers say that it is, which they do of share groups only: records after its offset may be done
     *     with, too
     * @param pending whether the commit is below the log start, and an unfinished transaction may replace it
     */
    record Commit(Optional<CommittedOffset> commit, OptionalLong lag, boolean pending) {
        Commit(Optional<CommittedOffset> commit, OptionalLong lag) {
            this(commit, lag, false);
        }
    }

    /** Asks for all partitions in which each group has a commit. */
    Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> ask(Map<String, ListedGroup> groups) {
        List<String> share = new ArrayList<>();
        List<String> others = new ArrayList<>();
        groups.forEach((id, group) -> (isShare(group) ? share : others).add(id));
        Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> asked = new HashMap<>();
        callsFor(groups)
                .offsets(others)
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofConsumers).later(subject(id))));
        if (!ClientFeature.SHARE_OFFSETS.isAvailable()) {
            share.forEach(
                    id -> asked.put(id, () -> Observed.unavailable(ClientFeature.SHARE_OFFSETS.gap(subject(id)))));
            return asked;
        }
        ShareOffsets.read(calls, share)
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofShare).later(subject(id))));
        return asked;
    }

    /** Leaves out the partitions that have a pending transactional commit. Not for share groups. */
    Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> askStable(Map<String, ListedGroup> groups) {
        Map<String, Supplier<Observed<Map<TopicPartition, Commit>>>> asked = new HashMap<>();
        callsFor(groups)
                .stableOffsets(groups.keySet())
                .forEach((id, reply) ->
                        asked.put(id, reply.map(GroupCommits::ofConsumers).later(subject(id))));
        return asked;
    }

    private GroupCalls callsFor(Map<String, ListedGroup> groups) {
        return calls.groups()
                .batchedIfSupported(
                        groups.values().stream().map(ListedGroup::type).toList());
    }

    /** By name: old clients do not have the type. */
    static boolean isShare(ListedGroup group) {
        return group.type().name().equals("SHARE");
    }

    private static String subject(String groupId) {
        return "offsets of group " + groupId;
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
        starts.forEach((partition, start) -> {
            Optional<Long> lag = start.flatMap(ShareOffsets.Start::lag);
            commits.put(
                    partition,
                    new Commit(
                            start.map(found -> new CommittedOffset(found.offset(), found.leaderEpoch(), "")),
                            lag.isPresent() ? OptionalLong.of(lag.get()) : OptionalLong.empty()));
        });
        return commits;
    }
}
