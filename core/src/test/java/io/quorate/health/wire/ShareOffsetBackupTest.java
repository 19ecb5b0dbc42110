// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Gap;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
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

    private final AtomicInteger rechecks = new AtomicInteger();
    private volatile List<String> groupIds = List.of(GROUP);
    private volatile boolean deniesLogOffsets;
    private volatile Errors errorInRecheck = Errors.NONE;
    /** The start offset in the second partition when it is asked for by name. If empty, the answer is the same as the first time. */
    private volatile OptionalLong offsetInRecheck = OptionalLong.empty();

    @Test
    void anOffsetThatIsHiddenByALeaderWhichIsNotFencedYetIsAGap() throws IOException {
        GroupBackup group = backUp(second -> second.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps())
                .singleElement()
                .satisfies(gap -> assertThat(gap.describe()).contains("no leader for " + SECOND));
    }

    @Test
    void aGroupThatHasAnotherGapIsBackedUpWithBoth() throws IOException {
        deniesLogOffsets = true;

        GroupBackup group = backUp(second -> second.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps())
                .extracting(Gap::category)
                .contains(Gap.Category.DENIED, Gap.Category.UNREACHABLE);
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

    @Test
    void anOffsetThatAppearsDuringTheBackupIsSaved() throws IOException {
        offsetInRecheck = OptionalLong.of(7);

        GroupBackup group = backUp(second -> second.setStartOffset(-1));

        assertThat(group.offsets().gaps()).isEmpty();
        assertThat(group.offsets().orElse(Map.of())).hasEntrySatisfying(SECOND, saved -> {
            assertThat(saved.commit().offset()).isEqualTo(7);
            assertThat(saved.log()).isPresent();
        });
    }

    @Test
    void theGroupsOfACoordinatorAreRecheckedInOneRequest() throws IOException {
        groupIds = IntStream.range(0, 30).mapToObj(index -> "group-" + index).toList();

        backUp(second -> second.setStartOffset(-1));

        assertThat(rechecks.get()).as("requests to the three coordinators").isBetween(1, 3);
    }

    @Test
    void aFailedRecheckIsAGapWithItsOwnCause() throws IOException {
        errorInRecheck = Errors.GROUP_AUTHORIZATION_FAILED;

        GroupBackup group = backUp(second -> second.setStartOffset(-1));

        assertThat(group.offsets().orElse(Map.of())).containsOnlyKeys(FIRST);
        assertThat(group.offsets().gaps()).extracting(Gap::category).containsExactly(Gap.Category.DENIED);
    }

    private GroupBackup backUp(UnaryOperator<DescribeShareGroupOffsetsResponsePartition> reportSecond)
            throws IOException {
        var second = reportSecond.apply(new DescribeShareGroupOffsetsResponsePartition().setPartitionIndex(1));
        try (WireCluster wire = new WireCluster(1, 2)) {
            wire.answerWith((nodeId, request) -> answer(request, second));
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
                return Objects.requireNonNull(
                        Quorate.using(admin).backup().groups().orElse(Map.of()).get(GROUP));
            }
        }
    }

    private Optional<ApiMessage> answer(ApiMessage request, DescribeShareGroupOffsetsResponsePartition second) {
        if (request instanceof ListGroupsRequestData) {
            return Optional.of(new ListGroupsResponseData()
                    .setGroups(groupIds.stream()
                            .map(id -> new ListGroupsResponseData.ListedGroup()
                                    .setGroupId(id)
                                    .setGroupType("share")
                                    .setProtocolType("share")
                                    .setGroupState("Empty"))
                            .toList()));
        } else if (request instanceof ShareGroupDescribeRequestData describe) {
            return Optional.of(new ShareGroupDescribeResponseData()
                    .setGroups(describe.groupIds().stream()
                            .map(id -> new ShareGroupDescribeResponseData.DescribedGroup()
                                    .setGroupId(id)
                                    .setGroupState("Empty"))
                            .toList()));
        } else if (request instanceof DescribeShareGroupOffsetsRequestData describe) {
            return Optional.of(describeOffsets(describe, second));
        } else if (request instanceof ListOffsetsRequestData && deniesLogOffsets) {
            return Optional.of(new ListOffsetsResponseData()
                    .setTopics(List.of(ListOffsetsResponse.singletonListOffsetsTopicResponse(
                            FIRST, Errors.TOPIC_AUTHORIZATION_FAILED, -1, -1, -1))));
        } else if (request instanceof DescribeUserScramCredentialsRequestData) {
            return Optional.of(new DescribeUserScramCredentialsResponseData());
        }
        return Optional.empty();
    }

    private ApiMessage describeOffsets(
            DescribeShareGroupOffsetsRequestData request, DescribeShareGroupOffsetsResponsePartition second) {
        boolean isRecheck = request.groups().getFirst().topics() != null;
        if (isRecheck) {
            rechecks.incrementAndGet();
        }
        var topic = new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(FIRST.topic())
                .setTopicId(new Uuid(1, 4711))
                .setPartitions(List.of(
                        new DescribeShareGroupOffsetsResponsePartition().setStartOffset(5),
                        isRecheck && offsetInRecheck.isPresent()
                                ? second.duplicate().setStartOffset(offsetInRecheck.getAsLong())
                                : second));
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(request.groups().stream()
                        .map(group -> new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode((isRecheck ? errorInRecheck : Errors.NONE).code())
                                .setTopics(List.of(topic)))
                        .toList());
    }
}
