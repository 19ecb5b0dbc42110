// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.GapSubjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.DeleteShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The {@code Admin} calls for the start offsets of share groups. A share group commits no offsets. Instead the brokers keep a start offset
 * for each partition, before which the group has finished with every record. Group operations, restores and the evidence for unclean
 * elections use these calls in place of those for committed offsets.
 *
 * <p>Check {@link ClientFeature#SHARE_OFFSETS} first: each call throws if kafka-clients lacks that feature.
 */
public final class ShareOffsets {
    private ShareOffsets() {}

    /** The start offset of a share group in one partition, and the lag that the brokers report for it. */
    public record Start(long offset, Optional<Integer> leaderEpoch, Optional<Long> lag) {}

    /**
     * Reads the start offsets of each group in all its partitions. The value is empty for a partition in which the group has not begun, and
     * also if the partition's share coordinator is unavailable, because the broker hides that error. A partition with a start offset is
     * missing if its leader cannot report the log end: the broker then fails to compute the lag, and Kafka's client drops the partition.
     */
    public static Replies<String, Map<TopicPartition, Optional<Start>>> read(
            AdminCalls calls, Collection<String> groupIds) {
        return read(calls, groupIds, Map.of());
    }

    /**
     * Reads the start offsets of each group in the named partitions. Kafka answers for each of them, so a partition that is missing from
     * the result had an error, as when the group has an offset there and the leader cannot report the log end.
     */
    public static Replies<String, Map<TopicPartition, Optional<Start>>> readPartitions(
            AdminCalls calls, Map<String, List<TopicPartition>> partitionsByGroup) {
        return read(calls, partitionsByGroup.keySet(), partitionsByGroup);
    }

    /**
     * Finds the partitions of these topics in which the group has a start offset, including those that {@link #read} misses because their
     * leader is offline. It names every partition in the request, so that one without an offset is listed with an empty value.
     */
    public static Observed<Set<TopicPartition>> findPartitionsWithOffsets(
            AdminCalls calls, String groupId, Set<String> topics) {
        Observed<Map<String, Integer>> counts = calls.leaders(List.of()).partitionCounts(topics);
        Optional<Gap> unknownCount = counts.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .findFirst();
        if (unknownCount.isPresent()) {
            return Observed.unavailable(unknownCount.get());
        }
        List<TopicPartition> all = new ArrayList<>();
        counts.orElse(Map.of())
                .forEach((topic, count) ->
                        IntStream.range(0, count).forEach(index -> all.add(new TopicPartition(topic, index))));
        return readPartitions(calls, Map.of(groupId, all))
                .only()
                .map(starts -> all.stream()
                        .filter(partition -> !starts.containsKey(partition)
                                || starts.get(partition).isPresent())
                        .collect(Collectors.toSet()))
                .observed(GapSubjects.shareOffsetsSubject(groupId));
    }

    private static Replies<String, Map<TopicPartition, Optional<Start>>> read(
            AdminCalls calls, Collection<String> groupIds, Map<String, List<TopicPartition>> namedPartitions) {
        ClientFeature.SHARE_OFFSETS.require();
        return calls.read(
                groupIds,
                new Call<String, Map<TopicPartition, Optional<Start>>>(
                                "DescribeShareGroupOffsets", (batch, timeoutMs) -> {
                                    Map<String, ListShareGroupOffsetsSpec> specs = new HashMap<>();
                                    for (String id : batch) {
                                        ListShareGroupOffsetsSpec spec = new ListShareGroupOffsetsSpec();
                                        Optional.ofNullable(namedPartitions.get(id))
                                                .ifPresent(spec::topicPartitions);
                                        specs.put(id, spec);
                                    }
                                    return Call.converted(
                                            calls.admin()
                                                            .listShareGroupOffsets(
                                                                    specs,
                                                                    new ListShareGroupOffsetsOptions()
                                                                            .timeoutMs(timeoutMs))
                                                    ::partitionsToOffsetInfo,
                                            ShareOffsets::toStarts);
                                })
                        .needsAcl(id -> RequiredAcl.group(AclOperation.DESCRIBE, id)));
    }

    private static Map<TopicPartition, Optional<Start>> toStarts(
            Map<TopicPartition, SharePartitionOffsetInfo> offsets) {
        Map<TopicPartition, Optional<Start>> starts = new HashMap<>();
        offsets.forEach((partition, offsetInfo) -> starts.put(
                partition,
                offsetInfo == null || offsetInfo.startOffset() < 0
                        ? Optional.empty()
                        : Optional.of(
                                new Start(offsetInfo.startOffset(), offsetInfo.leaderEpoch(), offsetInfo.lag()))));
        return starts;
    }

    /** Sets the start offsets of a group, which must have no members. Returns the error of each partition that failed. */
    public static Map<TopicPartition, KafkaException> write(
            AdminCalls calls, String groupId, Map<TopicPartition, Long> offsets) {
        ClientFeature.SHARE_OFFSETS.require();
        return AdminErrors.explainGroupWriteTimeouts(calls.write(
                offsets.keySet(),
                GroupCalls.asSingleOffsetsRequest(
                        groupId,
                        AclOperation.READ,
                        new Call<>(
                                "AlterShareGroupOffsets",
                                (batch, timeoutMs) -> calls.admin()
                                                .alterShareGroupOffsets(
                                                        groupId,
                                                        AdminCalls.subset(offsets, batch),
                                                        new AlterShareGroupOffsetsOptions().timeoutMs(timeoutMs))
                                        ::partitionResult))));
    }

    /** Deletes a group's start offsets in these topics. The group must have no members. Returns the error of each topic that failed. */
    public static Map<String, KafkaException> delete(AdminCalls calls, String groupId, Collection<String> topics) {
        ClientFeature.SHARE_OFFSETS.require();
        return AdminErrors.explainGroupWriteTimeouts(calls.write(
                topics,
                new Call<String, Void>(
                                "DeleteShareGroupOffsets",
                                (batch, timeoutMs) -> calls.admin()
                                        .deleteShareGroupOffsets(
                                                groupId,
                                                new HashSet<>(batch),
                                                new DeleteShareGroupOffsetsOptions().timeoutMs(timeoutMs))::topicResult)
                        .needsAcl(topic -> RequiredAcl.group(AclOperation.DELETE, groupId))
                        .needsAcl(topic -> RequiredAcl.topic(AclOperation.READ, topic))));
    }
}
