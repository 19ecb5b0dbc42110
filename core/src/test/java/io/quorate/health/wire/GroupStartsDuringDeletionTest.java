// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.health.bench.WireCluster;
import io.quorate.result.OperationResult;
import io.quorate.topic.apply.RecordDeletion;
import io.quorate.topic.apply.RecordDeletionPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deletes the first 600 of 1,000 records. A stopped group is at offset 100, and its consumer starts while Kafka deletes. */
class GroupStartsDuringDeletionTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final String GROUP = "group-0";
    private static final long CUT = 600;
    private static final long LOG_END = 1_000;

    private final WireCluster wire;
    private final Admin admin;
    private volatile long cut = CUT;
    private volatile long logEnd = LOG_END;
    private volatile long logStart;
    private volatile long commit = 100;
    private volatile String state = "Empty";
    private volatile Runnable duringDeletion = () -> {};

    GroupStartsDuringDeletionTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith(this::answer);
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @ParameterizedTest
    @CsvSource({"Stable, false", "Stable, true", "Empty, false", "Empty, true"})
    void aGroupThatMayHaveJumpedToTheEndIsNoSuccess(String laterState, boolean mustMoveGroups) {
        OperationResult result = delete(laterState, LOG_END, mustMoveGroups);

        assertThat(result.isSuccess()).as(result.describe()).isFalse();
        assertThat(result.describe())
                .contains("Group group-0 committed offset 1000", "may have skipped the kept records from offset 600");
        assertThat(commit).isEqualTo(LOG_END);
    }

    @ParameterizedTest
    @CsvSource({"Stable, 600", "Empty, 600", "Empty, 300", "Empty, 100"})
    void aGroupThatEndsAtTheNewStartIsASuccess(String laterState, long laterCommit) {
        delete(laterState, laterCommit, false).requireSuccess();

        assertThat(commit).isEqualTo(CUT);
    }

    @Test
    void aCommitPastTheStartIsNoFailureOfAPurgeThatLeftNoRecord() {
        cut = LOG_END;

        delete("Stable", LOG_END + 5, false).requireSuccess();

        assertThat(commit).isEqualTo(LOG_END + 5);
    }

    private OperationResult delete(String laterState, long laterCommit, boolean mustMoveGroups) {
        duringDeletion = () -> {
            state = laterState;
            commit = laterCommit;
            logEnd = Math.max(logEnd, laterCommit);
        };
        RecordDeletion deletion = Quorate.connector()
                .callTimeout(Duration.ofSeconds(10))
                .using(admin)
                .recordDeletion();
        RecordDeletionPlan plan = deletion.plan(Map.of(PARTITION, cut));
        return deletion.apply(mustMoveGroups ? plan.movingGroups() : plan, plan.requiredConsents());
    }

    private Optional<ApiMessage> answer(int nodeId, ApiMessage request) {
        return switch (request) {
            case ListGroupsRequestData _ -> Optional.of(listGroups(nodeId));
            case ConsumerGroupDescribeRequestData _ -> Optional.of(describeGroup());
            case ListOffsetsRequestData asked -> Optional.of(listOffsets(asked));
            case OffsetFetchRequestData _ -> Optional.of(fetchCommit());
            case OffsetCommitRequestData asked -> Optional.of(storeCommit(asked));
            case DeleteRecordsRequestData _ -> Optional.of(deleteRecords());
            default -> Optional.empty();
        };
    }

    private ApiMessage listGroups(int nodeId) {
        var group = new ListGroupsResponseData.ListedGroup()
                .setGroupId(GROUP)
                .setProtocolType("consumer")
                .setGroupType("consumer")
                .setGroupState(state);
        return new ListGroupsResponseData().setGroups(nodeId == 1 ? List.of(group) : List.of());
    }

    private ApiMessage describeGroup() {
        var member = new ConsumerGroupDescribeResponseData.Member().setMemberId("member");
        return new ConsumerGroupDescribeResponseData()
                .setGroups(List.of(new ConsumerGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(GROUP)
                        .setGroupState(state)
                        .setMembers(state.equals("Empty") ? List.of() : List.of(member))));
    }

    /** The timestamp -2 asks for the log start. Every other lookup finds the log end. */
    private ApiMessage listOffsets(ListOffsetsRequestData request) {
        long timestamp = request.topics().getFirst().partitions().getFirst().timestamp();
        var found = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                .setLeaderEpoch(1)
                .setOffset(timestamp == -2 ? logStart : logEnd);
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(found))));
    }

    private ApiMessage fetchCommit() {
        var topic = new OffsetFetchResponseData.OffsetFetchResponseTopics()
                .setName(PARTITION.topic())
                .setPartitions(List.of(
                        new OffsetFetchResponseData.OffsetFetchResponsePartitions().setCommittedOffset(commit)));
        return new OffsetFetchResponseData()
                .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup()
                        .setGroupId(GROUP)
                        .setTopics(List.of(topic))));
    }

    private ApiMessage storeCommit(OffsetCommitRequestData request) {
        commit = request.topics().getFirst().partitions().getFirst().committedOffset();
        return new OffsetCommitResponseData()
                .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new OffsetCommitResponseData.OffsetCommitResponsePartition()))));
    }

    private ApiMessage deleteRecords() {
        logStart = cut;
        duringDeletion.run();
        var topic = new DeleteRecordsResponseData.DeleteRecordsTopicResult().setName(PARTITION.topic());
        topic.partitions().add(new DeleteRecordsResponseData.DeleteRecordsPartitionResult().setLowWatermark(cut));
        var response = new DeleteRecordsResponseData();
        response.topics().add(topic);
        return response;
    }
}
