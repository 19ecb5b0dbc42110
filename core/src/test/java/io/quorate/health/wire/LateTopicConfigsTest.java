// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.ClusterState;
import io.quorate.health.bench.WireCluster;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client may send the request for topic configs to the broker that is starting, so that the whole wait is spent on that request. */
@Tag("sweep")
class LateTopicConfigsTest {
    private static final String TOPIC = "topic-00000";

    private final WireCluster wire = new WireCluster(1, 1);
    private final Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
    private final AtomicInteger descriptions = new AtomicInteger();
    private volatile List<Integer> isr = List.of(1, 2, 3);

    LateTopicConfigsTest() throws IOException {
        wire.answerWith((nodeId, request) -> answer(request));
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void aVerdictRestsOnTheIsrAfterTheWait() {
        ClusterState state =
                ClusterObserver.builder(admin).assumeAllTopicsVisible().build().observe();

        assertThat(RestartSafety.check(state, Set.of(2)).reasons())
                .contains(new UnsafeReason.PartitionOffline(new TopicPartition(TOPIC, 0), List.of(2)));
        assertThat(state.topic(TOPIC).orElseThrow().partitions().getFirst().isr())
                .containsExactly(2);
    }

    @Test
    void anObservationOfTopicsAloneDescribesThemOnce() {
        ClusterState state = ClusterObserver.builder(admin)
                .sections(Set.of(Section.TOPICS, Section.TOPIC_CONFIGS))
                .build()
                .observe();

        assertThat(state.topicConfigs().isComplete()).isTrue();
        assertThat(descriptions).hasValue(1);
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        if (request instanceof DescribeTopicPartitionsRequestData) {
            descriptions.incrementAndGet();
            return Optional.of(describeTopic());
        }
        if (request instanceof DescribeConfigsRequestData asked
                && asked.resources().getFirst().resourceType() == ConfigResource.Type.TOPIC.id()) {
            // The slow broker answers after 4 s, within the call timeout, and the ISR has shrunk by then.
            CompletableFuture.runAsync(() -> isr = List.of(2), CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS))
                    .join();
        }
        return Optional.empty();
    }

    private DescribeTopicPartitionsResponseData describeTopic() {
        var response = new DescribeTopicPartitionsResponseData();
        response.topics()
                .add(new DescribeTopicPartitionsResponseTopic()
                        .setName(TOPIC)
                        .setTopicId(new Uuid(1, 1))
                        .setPartitions(List.of(new DescribeTopicPartitionsResponsePartition()
                                .setLeaderId(2)
                                .setReplicaNodes(List.of(1, 2, 3))
                                .setIsrNodes(isr)
                                .setEligibleLeaderReplicas(List.of())
                                .setLastKnownElr(List.of()))));
        return response;
    }
}
