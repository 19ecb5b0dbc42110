// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import io.quorate.group.PartitionLag;
import io.quorate.observe.Live;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * A group as plain {@code Admin} calls show it, each type by the calls that Kafka has for it.
 *
 * @param members the partitions of each member
 * @param commits where it is
 * @param counted the lag that brokers report for a share group
 * @param topics the topics that it has an entry for
 */
record RawGroup(
        List<Set<TopicPartition>> members,
        Map<TopicPartition, Long> commits,
        Map<TopicPartition, Long> counted,
        Set<String> topics) {

    /** Empty if its commits are denied. */
    static Optional<RawGroup> read(Admin admin, GroupListing listed) {
        String id = listed.groupId();
        GroupType type = listed.type().orElseThrow();
        RawGroup group = new RawGroup(members(admin, id, type), new HashMap<>(), new HashMap<>(), new HashSet<>());
        try {
            switch (type) {
                case SHARE ->
                    Live.get(admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                                    .partitionsToOffsetInfo(id))
                            .forEach(group::addStart);
                case STREAMS ->
                    Live.get(admin.listStreamsGroupOffsets(Map.of(id, new ListStreamsGroupOffsetsSpec()))
                                    .partitionsToOffsetAndMetadata(id))
                            .forEach(group::addCommit);
                default ->
                    Live.get(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
                            .forEach(group::addCommit);
            }
            return Optional.of(group);
        } catch (GroupAuthorizationException _) {
            return Optional.empty();
        }
    }

    private void addCommit(TopicPartition partition, @Nullable OffsetAndMetadata commit) {
        if (commit != null) {
            topics.add(partition.topic());
            commits.put(partition, commit.offset());
        }
    }

    private void addStart(TopicPartition partition, @Nullable SharePartitionOffsetInfo start) {
        topics.add(partition.topic());
        if (start != null) {
            commits.put(partition, start.startOffset());
            start.lag().ifPresent(lag -> counted.put(partition, lag));
        }
    }

    private static List<Set<TopicPartition>> members(Admin admin, String id, GroupType type) {
        return switch (type) {
            case SHARE ->
                only(admin.describeShareGroups(List.of(id)).all()).members().stream()
                        .map(member -> member.assignment().topicPartitions())
                        .toList();
            case STREAMS -> tasks(only(admin.describeStreamsGroups(List.of(id)).all()));
            case CLASSIC ->
                only(admin.describeClassicGroups(List.of(id)).all()).members().stream()
                        .map(member -> member.assignment().topicPartitions())
                        .toList();
            default ->
                only(admin.describeConsumerGroups(List.of(id)).all()).members().stream()
                        .map(member -> member.assignment().topicPartitions())
                        .toList();
        };
    }

    private static List<Set<TopicPartition>> tasks(StreamsGroupDescription group) {
        Map<String, String> sources = new HashMap<>();
        group.subtopologies()
                .forEach(part ->
                        sources.put(part.subtopologyId(), part.sourceTopics().getFirst()));
        return group.members().stream()
                .map(member -> member.assignment().activeTasks().getFirst())
                .map(task -> Set.of(new TopicPartition(
                        sources.get(task.subtopologyId()), task.partitions().getFirst())))
                .toList();
    }

    private static <T> T only(KafkaFuture<Map<String, T>> answer) {
        return Live.get(answer).values().iterator().next();
    }

    /** Every partition of its topics, and what its members read. */
    Set<TopicPartition> partitions(Admin admin) {
        Set<TopicPartition> all = new HashSet<>();
        members.forEach(all::addAll);
        Live.get(admin.describeTopics(topics).allTopicNames())
                .forEach((name, topic) ->
                        topic.partitions().forEach(one -> all.add(new TopicPartition(name, one.partition()))));
        return all;
    }

    /** Empty if the log is denied. */
    Optional<PartitionLag> lag(Admin admin, TopicPartition partition, IsolationLevel isolation) {
        Long commit = commits.get(partition);
        if (commit == null) {
            return Optional.of(new PartitionLag.NoCommit());
        }
        try {
            long start = offset(admin, partition, OffsetSpec.earliest(), isolation);
            long readable = offset(admin, partition, OffsetSpec.latest(), isolation);
            long end = offset(admin, partition, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
            if (commit > end) {
                return Optional.of(new PartitionLag.BeyondLogEnd(commit - end));
            }
            Long waiting = counted.get(partition);
            if (commit < start && waiting != null) {
                // Of a share group's expired records, only those are lost that it has not acknowledged.
                long inLog = Math.max(0, readable - start);
                return Optional.of(
                        waiting <= inLog
                                ? new PartitionLag.Lag(waiting)
                                : new PartitionLag.BelowLogStart(Math.min(start - commit, waiting - inLog), inLog));
            }
            return Optional.of(
                    commit < start
                            ? new PartitionLag.BelowLogStart(start - commit, readable - start)
                            : new PartitionLag.Lag(counted.getOrDefault(partition, Math.max(0, readable - commit))));
        } catch (TopicAuthorizationException _) {
            return Optional.empty();
        }
    }

    /** The commit. A share group has also finished the offsets after it that the brokers do not count as lag. */
    long reached(Admin admin, TopicPartition partition) {
        long commit = Objects.requireNonNull(commits.get(partition));
        Long lag = counted.get(partition);
        IsolationLevel all = IsolationLevel.READ_UNCOMMITTED;
        return lag == null ? commit : Math.max(commit, offset(admin, partition, OffsetSpec.latest(), all) - lag);
    }

    static long offset(Admin admin, TopicPartition partition, OffsetSpec spec, IsolationLevel isolation) {
        return Live.get(admin.listOffsets(Map.of(partition, spec), new ListOffsetsOptions(isolation))
                        .partitionResult(partition))
                .offset();
    }
}
