// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldestRecordsTest {
    /** What the leader of each partition answers: the first timestamp, the start and the end of the log, or "x" for an error. */
    private final List<String[]> answers = new ArrayList<>();

    private int requests;

    @ParameterizedTest
    @CsvSource({
        "5 0 9, At[timestamp=1970-01-01T00:00:00.005Z]",
        "0 x x, At[timestamp=1970-01-01T00:00:00Z]",
        "-1 9 9, Empty[]",
        "x 9 9, Empty[]",
        "-1 0 9, Untimed[]",
        "x 0 9, Unknown[]",
        "-1 x 0, Unknown[]",
        "-1 0 x, Unknown[]",
        "9 0 9; 5 0 9; -1 0 0, At[timestamp=1970-01-01T00:00:00.005Z]",
        "-1 0 0; -1 9 9, Empty[]",
        "0 0 9; -1 0 9, Untimed[]",
        "-1 0 0; 0 0 9; -1 0 9; x x x, Unknown[]"
    })
    void aTopicIsAsOldAsItsPartitionsMayBe(String partitions, String expected) {
        assertThat(read(partitions)).hasToString(expected);
    }

    @Test
    void recordsWithTimestampsNeedOneRequest() {
        assertThat(read("9 0 9; 5 0 9")).isEqualTo(new OldestRecord.At(Instant.ofEpochMilli(5)));
        assertThat(requests).isOne();
    }

    private OldestRecord read(String partitions) {
        Topic.Builder builder = Topic.builder("orders");
        for (String partition : partitions.split("; ", -1)) {
            builder.partition(Partition.builder(answers.size())
                    .replicas(List.of(1, 2))
                    .isr(List.of(1, 2))
                    .leader(1)
                    .build());
            answers.add(partition.split(" ", -1));
        }
        List<Topic> topics = List.of(builder.build());
        Admin admin = (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, _, arguments) -> listOffsets((Map<?, ?>) arguments[0]));
        return Objects.requireNonNull(
                OldestRecords.ofTopics(new AdminCalls(admin, Duration.ofSeconds(10)).leaders(topics), topics)
                        .get("orders"));
    }

    private ListOffsetsResult listOffsets(Map<?, ?> specs) {
        requests++;
        Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> futures = new HashMap<>();
        specs.forEach((key, spec) -> {
            TopicPartition partition = (TopicPartition) key;
            int column = switch (spec) {
                case OffsetSpec.EarliestSpec _ -> 1;
                case OffsetSpec.LatestSpec _ -> 2;
                default -> 0;
            };
            String answer = answers.get(partition.partition())[column];
            var future = new KafkaFutureImpl<ListOffsetsResultInfo>();
            if (answer.equals("x")) {
                future.completeExceptionally(new TopicAuthorizationException("denied"));
            } else {
                long number = Long.parseLong(answer);
                future.complete(new ListOffsetsResultInfo(
                        column == 0 ? 0 : number, column == 0 ? number : -1, Optional.empty()));
            }
            futures.put(partition, future);
        });
        return new ListOffsetsResult(futures);
    }
}
