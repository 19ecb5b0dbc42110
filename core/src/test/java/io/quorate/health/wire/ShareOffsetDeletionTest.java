// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Deletes the offsets of a share group whose coordinator moves: the request times out, and no broker lists the group afterwards. */
class ShareOffsetDeletionTest {
    private static final String GROUP = "group-0";
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);

    private final WireCluster wire;
    private final Admin admin;
    private final GroupChanges changes;
    private volatile boolean isListed = true;
    private volatile boolean hasOffsets = true;
    private volatile boolean deletionTakesEffect;

    ShareOffsetDeletionTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
        changes = GroupChanges.builder(admin).callTimeout(Duration.ofSeconds(5)).build();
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
                .satisfies(gap -> assertThat(gap.subject()).endsWith("in topic " + PARTITION.topic()));
    }

    @Test
    void offsetsThatAreGoneAreReportedAsDeleted() {
        deletionTakesEffect = true;

        assertThat(changes.deleteOffsets(GROUP, Set.of(PARTITION))).isEmpty();
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        short notFound = Errors.GROUP_ID_NOT_FOUND.code();
        if (request instanceof ConsumerGroupDescribeRequestData) {
            return Optional.of(new ConsumerGroupDescribeResponseData()
                    .setGroups(List.of(new ConsumerGroupDescribeResponseData.DescribedGroup()
                            .setGroupId(GROUP)
                            .setErrorCode(notFound))));
        } else if (request instanceof DescribeGroupsRequestData) {
            return Optional.of(new DescribeGroupsResponseData()
                    .setGroups(List.of(new DescribeGroupsResponseData.DescribedGroup()
                            .setGroupId(GROUP)
                            .setErrorCode(notFound))));
        } else if (request instanceof ListGroupsRequestData) {
            var group = new ListGroupsResponseData.ListedGroup()
                    .setGroupId(GROUP)
                    .setGroupType("share")
                    .setProtocolType("share")
                    .setGroupState("Empty");
            return Optional.of(new ListGroupsResponseData().setGroups(isListed ? List.of(group) : List.of()));
        } else if (request instanceof OffsetFetchRequestData) {
            // A share group has no committed offsets.
            return Optional.of(new OffsetFetchResponseData()
                    .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup().setGroupId(GROUP))));
        } else if (request instanceof DescribeShareGroupOffsetsRequestData) {
            return Optional.of(startOffsets());
        } else if (request instanceof DeleteShareGroupOffsetsRequestData) {
            isListed = false;
            hasOffsets = !deletionTakesEffect;
            return Optional.of(new DeleteShareGroupOffsetsResponseData().setErrorCode(Errors.REQUEST_TIMED_OUT.code()));
        }
        return Optional.empty();
    }

    private DescribeShareGroupOffsetsResponseData startOffsets() {
        var topic = new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(PARTITION.topic())
                .setTopicId(new Uuid(1, 4711))
                .setPartitions(
                        List.of(new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition()
                                .setStartOffset(5)));
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(List.of(new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
                        .setGroupId(GROUP)
                        .setTopics(hasOffsets ? List.of(topic) : List.of())));
    }
}
