// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.group.GroupChanges;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Deletes the offsets of a share group whose coordinator moves: the request times out, and no broker lists the group afterwards. The group
 * has a start offset in the first of the topic's two partitions. While that partition is offline, the coordinator reports an error for it.
 */
class ShareOffsetDeletionTest {
    private static final String GROUP = "group-0";
    private static final String SHARE_GROUP_STATE = "__share_group_state";
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final TopicPartition WITHOUT_OFFSET = new TopicPartition("topic-00000", 1);

    private final WireCluster wire;
    private final Admin admin;
    private final GroupChanges changes;
    private volatile boolean isListed = true;
    private volatile boolean hasOffsets = true;
    private volatile boolean deletionTakesEffect;
    private volatile boolean isPartitionOffline;
    private volatile boolean isShareCoordinatorOffline;

    ShareOffsetDeletionTest() throws IOException {
        wire = new WireCluster(1, 2);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
        changes = Quorate.connector()
                .callTimeout(Duration.ofSeconds(5))
                .using(admin)
                .groupChanges();
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void offsetsThatAreStillThereAreNotReportedAsDeleted() {
        assertThat(changes.deleteOffsets(GROUP, Set.of(PARTITION)))
                .singleElement()
                .satisfies(gap -> assertThat(gap.subject().text()).endsWith("in topic " + PARTITION.topic()));
    }

    @Test
    void offsetsThatAreGoneAreReportedAsDeleted() {
        deletionTakesEffect = true;

        assertThat(changes.deleteOffsets(GROUP, Set.of(PARTITION))).isEmpty();
    }

    @Test
    void anOffsetInAnOfflinePartitionIsNotReportedAsDeleted() {
        isPartitionOffline = true;

        assertThat(changes.deleteOffsets(GROUP, Set.of(PARTITION))).hasSize(1);
    }

    @Test
    void anOffsetInAnOfflinePartitionIsNotDeletedUnlessItIsNamed() {
        isPartitionOffline = true;
        deletionTakesEffect = true;

        assertThat(changes.deleteCommits(GROUP, Set.of(WITHOUT_OFFSET)).describe())
                .contains("could skip records in partition " + PARTITION, "while every partition has a leader, export");
        assertThat(hasOffsets).isTrue();

        changes.deleteCommits(GROUP, Set.of(PARTITION)).requireSuccess();
        assertThat(hasOffsets).isFalse();
    }

    @Test
    void anOffsetThatAnOfflineShareCoordinatorHidesIsNotDeletedUnlessItIsNamed() {
        isShareCoordinatorOffline = true;
        deletionTakesEffect = true;

        assertThat(changes.deleteCommits(GROUP, Set.of(WITHOUT_OFFSET)).describe())
                .contains("share coordinator is offline", "name every partition");
        assertThat(hasOffsets).isTrue();

        changes.deleteCommits(GROUP, Set.of(PARTITION, WITHOUT_OFFSET)).requireSuccess();
        assertThat(hasOffsets).isFalse();
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        short notFound = Errors.GROUP_ID_NOT_FOUND.code();
        return switch (request) {
            case ConsumerGroupDescribeRequestData _ ->
                Optional.of(new ConsumerGroupDescribeResponseData()
                        .setGroups(List.of(new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(GROUP)
                                .setErrorCode(notFound))));
            case DescribeGroupsRequestData _ ->
                Optional.of(new DescribeGroupsResponseData()
                        .setGroups(List.of(new DescribeGroupsResponseData.DescribedGroup()
                                .setGroupId(GROUP)
                                .setErrorCode(notFound))));
            case ListGroupsRequestData _ -> {
                var group = new ListGroupsResponseData.ListedGroup()
                        .setGroupId(GROUP)
                        .setGroupType("share")
                        .setProtocolType("share")
                        .setGroupState("Empty");
                yield Optional.of(new ListGroupsResponseData().setGroups(isListed ? List.of(group) : List.of()));
            }
            case OffsetFetchRequestData _ ->
                // A share group has no committed offsets.
                Optional.of(new OffsetFetchResponseData()
                        .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup().setGroupId(GROUP))));
            case DescribeShareGroupOffsetsRequestData asked -> {
                var topics = asked.groups().getFirst().topics();
                List<Integer> withOffsets = hasOffsets ? List.of(PARTITION.partition()) : List.of();
                yield Optional.of(startOffsets(
                        topics == null ? withOffsets : topics.getFirst().partitions()));
            }
            case DeleteShareGroupOffsetsRequestData _ -> {
                isListed = false;
                hasOffsets = !deletionTakesEffect;
                yield Optional.of(
                        new DeleteShareGroupOffsetsResponseData().setErrorCode(Errors.REQUEST_TIMED_OUT.code()));
            }
            case DescribeTopicPartitionsRequestData asked
            when asked.topics().stream().anyMatch(topic -> topic.name().equals(SHARE_GROUP_STATE)) ->
                Optional.of(shareGroupState());
            default -> Optional.empty();
        };
    }

    private DescribeTopicPartitionsResponseData shareGroupState() {
        var partition = new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition()
                .setLeaderId(isShareCoordinatorOffline ? -1 : 1)
                .setReplicaNodes(List.of(1))
                .setIsrNodes(List.of(1))
                .setEligibleLeaderReplicas(List.of())
                .setLastKnownElr(List.of());
        var response = new DescribeTopicPartitionsResponseData();
        response.topics()
                .add(new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
                        .setName(SHARE_GROUP_STATE)
                        .setTopicId(new Uuid(2, 4711))
                        .setPartitions(List.of(partition)));
        return response;
    }

    private DescribeShareGroupOffsetsResponseData startOffsets(List<Integer> partitions) {
        var topic = new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(PARTITION.topic())
                .setTopicId(new Uuid(1, 4711))
                .setPartitions(partitions.stream().map(this::startOffset).toList());
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(List.of(new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
                        .setGroupId(GROUP)
                        .setTopics(List.of(topic))));
    }

    private DescribeShareGroupOffsetsResponsePartition startOffset(int index) {
        var partition = new DescribeShareGroupOffsetsResponsePartition().setPartitionIndex(index);
        if (!hasOffsets || isShareCoordinatorOffline || index != PARTITION.partition()) {
            return partition.setStartOffset(-1);
        }
        return isPartitionOffline
                ? partition.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code())
                : partition.setStartOffset(5);
    }
}
