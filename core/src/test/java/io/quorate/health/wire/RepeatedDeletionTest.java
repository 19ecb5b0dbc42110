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
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletes records while an unclean election replaces the log, and the broker's responses leave the outcome open. */
class RepeatedDeletionTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final long LOG_END = 1_000;

    private final WireCluster wire;
    private final Admin admin;
    private final AtomicInteger requests = new AtomicInteger();

    RepeatedDeletionTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    @Tag("sweep")
    void theResultDoesNotDenyThatTheRequestWasRepeated() {
        OperationResult result = delete();

        assertThat(requests).hasValueGreaterThan(1);
        assertThat(result.describe())
                .contains("may or may not be deleted", "was truncated")
                .doesNotContain("not repeated");
    }

    private OperationResult delete() {
        RecordDeletion deletion = Quorate.connector()
                .callTimeout(Duration.ofSeconds(5))
                .using(admin)
                .recordDeletion();
        RecordDeletionPlan plan = deletion.plan(Map.of(PARTITION, 600L));
        return deletion.apply(plan, plan.requiredConsents());
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        if (request instanceof ListOffsetsRequestData asked) {
            long timestamp = asked.topics().getFirst().partitions().getFirst().timestamp();
            return Optional.of(new ListOffsetsResponseData()
                    .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                            .setName(PARTITION.topic())
                            .setPartitions(List.of(lookUp(timestamp))))));
        } else if (request instanceof DeleteRecordsRequestData) {
            requests.incrementAndGet();
            // After this error, Kafka's client resends the request until the call times out.
            var topic = new DeleteRecordsResponseData.DeleteRecordsTopicResult().setName(PARTITION.topic());
            topic.partitions()
                    .add(new DeleteRecordsResponseData.DeleteRecordsPartitionResult()
                            .setErrorCode(Errors.REQUEST_TIMED_OUT.code()));
            var response = new DeleteRecordsResponseData();
            response.topics().add(topic);
            return Optional.of(response);
        }
        return Optional.empty();
    }

    /** The timestamp -2 asks for the log start, and -1 for the log end. The timestamp of each record equals its offset. */
    private ListOffsetsResponseData.ListOffsetsPartitionResponse lookUp(long timestamp) {
        var found =
                new ListOffsetsResponseData.ListOffsetsPartitionResponse().setLeaderEpoch(requests.get() == 0 ? 1 : 2);
        if (timestamp < 0) {
            return found.setOffset(timestamp == -2 ? 0 : LOG_END);
        }
        return timestamp >= LOG_END ? found : found.setOffset(timestamp).setTimestamp(timestamp);
    }
}
