// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.GroupBackup;
import io.quorate.backup.observe.ClusterExport;
import io.quorate.cluster.Gap;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.junit.jupiter.api.Test;

/**
 * Backs up a share group of a topic with two partitions, both of which have a leader in the metadata. The group has a start offset in the
 * first one. Each test decides what the coordinator reports for the second.
 */
class ShareOffsetBackupTest {
    private static final String GROUP = "group-0";
    private static final TopicPartition FIRST = new TopicPartition("topic-00000", 0);
    private static final TopicPartition SECOND = new TopicPartition("topic-00000", 1);

    private volatile boolean deniesLogOffsets;

    @Test
    void anOffsetThatIsHiddenByALeaderWhichIsNotFencedYetIsAGap() throws IOException {
        GroupBackup group = backUp(second -> second.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps()).singleElement().satisfies(gap -> assertThat(gap.describe())
                .contains("no leader for " + SECOND));
    }

    @Test
    void aGroupThatHasAnotherGapIsBackedUpWithBoth() throws IOException {
        deniesLogOffsets = true;

        GroupBackup group = backUp(second -> second.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps()).extracting(Gap::kind).contains(Gap.Kind.DENIED, Gap.Kind.UNREACHABLE);
    }

    @Test
    void aPartitionThatTheGroupHasNotBegunIsNoGap() throws IOException {
        GroupBackup group = backUp(second -> second.setStartOffset(-1));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps()).isEmpty();
    }

    @Test
    void aGroupWithAllItsOffsetsHasNoGap() throws IOException {
        GroupBackup group = backUp(second -> second.setStartOffset(7));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST, SECOND);
        assertThat(group.offsets().gaps()).isEmpty();
    }

    private GroupBackup backUp(UnaryOperator<DescribeShareGroupOffsetsResponsePartition> reportSecond)
            throws IOException {
        var second = reportSecond.apply(new DescribeShareGroupOffsetsResponsePartition().setPartitionIndex(1));
        try (WireCluster wire = new WireCluster(1, 2)) {
            wire.answerWith((nodeId, request) -> answer(request, second));
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
                return Objects.requireNonNull(ClusterExport.using(admin)
                        .observe()
                        .groups()
                        .orElse(Map.of())
                        .get(GROUP));
            }
        }
    }

    private Optional<ApiMessage> answer(ApiMessage request, DescribeShareGroupOffsetsResponsePartition second) {
        if (request instanceof ListGroupsRequestData) {
            var group = new ListGroupsResponseData.ListedGroup()
                    .setGroupId(GROUP)
                    .setGroupType("share")
                    .setProtocolType("share")
                    .setGroupState("Empty");
            return Optional.of(new ListGroupsResponseData().setGroups(List.of(group)));
        } else if (request instanceof ShareGroupDescribeRequestData) {
            var group = new ShareGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(GROUP)
                    .setGroupState("Empty");
            return Optional.of(new ShareGroupDescribeResponseData().setGroups(List.of(group)));
        } else if (request instanceof DescribeShareGroupOffsetsRequestData) {
            var first = new DescribeShareGroupOffsetsResponsePartition().setStartOffset(5);
            var topic = new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic()
                    .setTopicName(FIRST.topic())
                    .setTopicId(new Uuid(1, 4711))
                    .setPartitions(List.of(first, second));
            var group = new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(GROUP)
                    .setTopics(List.of(topic));
            return Optional.of(new DescribeShareGroupOffsetsResponseData().setGroups(List.of(group)));
        } else if (request instanceof ListOffsetsRequestData && deniesLogOffsets) {
            return Optional.of(new ListOffsetsResponseData()
                    .setTopics(List.of(ListOffsetsResponse.singletonListOffsetsTopicResponse(
                            FIRST, Errors.TOPIC_AUTHORIZATION_FAILED, -1, -1, -1))));
        } else if (request instanceof DescribeUserScramCredentialsRequestData) {
            return Optional.of(new DescribeUserScramCredentialsResponseData());
        }
        return Optional.empty();
    }
}
