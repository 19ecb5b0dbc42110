// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.bench.WireCluster;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.position.LogStartCommit;
import io.quorate.internal.position.LogStartCommits;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One group and one log, which runs from offset 10 to 20. A commit of -1 is none. */
class LogStartCommitsTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final String GROUP = "group-0";

    private final WireCluster wire;
    private final Admin admin;
    private final Queue<Errors> rejections = new ConcurrentLinkedQueue<>();
    private volatile long commit = -1;

    LogStartCommitsTest() throws IOException {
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
    @CsvSource({"-1, 10, ALL", "9, 10, ALL", "21, 10, ALL", "10, 10, NOTHING", "15, 15, NOTHING", "20, 20, NOTHING"})
    void onlyACommitThatIsNotValidIsReplaced(long before, long after, Changed changed) {
        commit = before;

        LogStartCommit result = commitLogStart();

        assertThat(commit).isEqualTo(after);
        assertThat(result.problem()).isEmpty();
        assertThat(result.toResult().changed()).isEqualTo(changed);
    }

    @Test
    void aCoordinatorThatDoesNotKnowThePartitionYetIsAskedAgain() {
        rejections.addAll(List.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION));

        commitLogStart().toResult().requireSuccess();

        assertThat(commit).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN_MEMBER_ID, CONFLICT", "GROUP_AUTHORIZATION_FAILED, DENIED"})
    void aRefusalIsTypedAndFinal(Errors error, Problem.Kind kind) {
        rejections.add(error);

        LogStartCommit result = commitLogStart();

        assertThat(result.toResult().problems()).map(Problem::kind).containsExactly(kind);
        assertThat(result.toResult().changed()).isEqualTo(Changed.NOTHING);
        assertThat(commit).isEqualTo(-1);
    }

    private LogStartCommit commitLogStart() {
        return new LogStartCommits(new AdminCalls(admin, Duration.ofSeconds(30)), Time.system())
                .commit(Map.of(GROUP, List.of(PARTITION)))
                .getFirst();
    }

    private Optional<ApiMessage> answer(int nodeId, ApiMessage request) {
        return switch (request) {
            case ListOffsetsRequestData asked -> Optional.of(listOffsets(asked));
            case OffsetFetchRequestData _ -> Optional.of(fetchCommit());
            case OffsetCommitRequestData asked -> Optional.of(storeCommit(asked));
            default -> Optional.empty();
        };
    }

    /** The timestamp -2 asks for the log start. */
    private static ApiMessage listOffsets(ListOffsetsRequestData request) {
        long timestamp = request.topics().getFirst().partitions().getFirst().timestamp();
        var found = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                .setLeaderEpoch(1)
                .setOffset(timestamp == -2 ? 10 : 20);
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
        Errors error = Optional.ofNullable(rejections.poll()).orElse(Errors.NONE);
        if (error == Errors.NONE) {
            commit = request.topics().getFirst().partitions().getFirst().committedOffset();
        }
        return new OffsetCommitResponseData()
                .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                .setErrorCode(error.code())))));
    }
}
