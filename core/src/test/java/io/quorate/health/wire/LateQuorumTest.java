// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.health.bench.WireCluster;
import io.quorate.observe.ClusterObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quorum is requested after the topics have arrived, so a late response always makes an observation read the ISRs again. */
@Tag("sweep")
class LateQuorumTest {
    private static final String TOPIC = "topic-00000";
    /** Longer than any test, so that no timeout frees a request that a broker holds. */
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private final WireCluster wire = new WireCluster(1, 1);
    private final Admin admin = Admin.create(
            Map.of("bootstrap.servers", wire.bootstrapServers(), "request.timeout.ms", (int) TIMEOUT.toMillis()));
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> testEnd = new CompletableFuture<>();
    private volatile boolean quorumAnswered;

    LateQuorumTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        testEnd.complete(null);
        admin.close(Duration.ZERO);
        wire.close();
    }

    /** The client may send each of these calls to a slow broker, so each can add to the wait. On a busy machine, either may be hedged. */
    @Test
    void theSecondReadAddsOnlyTheBrokersAndTheTopics() {
        ClusterState state = observe(_ -> Optional.empty());

        assertThat(state.reassignments().isComplete()).isTrue();
        int firstRead = calls.indexOf("listPartitionReassignments") + 1;
        assertThat(calls.subList(0, firstRead))
                .hasSizeLessThanOrEqualTo(13)
                .endsWith("describeMetadataQuorum", "listPartitionReassignments");
        assertThat(calls.subList(firstRead, calls.size()))
                .hasSizeLessThanOrEqualTo(4)
                .containsOnly("describeCluster", "describeTopics")
                .startsWith("describeCluster")
                .endsWith("describeTopics");
    }

    @Test
    void theSecondReadDoesNotWaitForABrokerThatHoldsItsRequest() {
        Set<Class<?>> held = ConcurrentHashMap.newKeySet();

        ClusterState state = observe(request -> {
            boolean isOfSecondRead = quorumAnswered
                    && (request instanceof DescribeClusterRequestData
                            || request instanceof DescribeTopicPartitionsRequestData);
            if (isOfSecondRead && held.add(request.getClass())) {
                testEnd.join();
            }
            // No replica is out of sync, because the request for reassignments cannot avoid a broker.
            List<Integer> replicas = quorumAnswered ? List.of(2, 3) : List.of(1, 2);
            return request instanceof DescribeTopicPartitionsRequestData
                    ? Optional.of(describeTopic(replicas, replicas))
                    : Optional.empty();
        });

        assertThat(held).hasSize(2);
        assertThat(state.topics().isComplete()).isTrue();
        assertThat(state.topic(TOPIC).orElseThrow().partition(0).isr()).containsExactly(2, 3);
    }

    @Test
    void aMoveThatBeganDuringTheWaitIsNotTakenForAHigherReplicationFactor() {
        ClusterState state = observe(request -> switch (request) {
            case DescribeTopicPartitionsRequestData _ ->
                Optional.of(describeTopic(quorumAnswered ? List.of(2, 3, 1) : List.of(1, 2), List.of(1, 2)));
            case ListPartitionReassignmentsRequestData _
            when isSecondListing() -> Optional.of(removalOfBroker1(List.of(3)));
            default -> Optional.empty();
        });

        Topic topic = state.topic(TOPIC).orElseThrow();
        assertThat(topic.partition(0).replicas()).containsExactly(2, 3, 1);
        assertThat(topic.targetReplicas(0)).containsExactly(2, 3);
    }

    @Test
    void aMoveThatOnlyRemovesAReplicaIsFoundAlthoughNoReplicaListChanges() {
        ClusterState state = observe(request -> switch (request) {
            case DescribeTopicPartitionsRequestData _ -> Optional.of(describeTopic(List.of(2, 3, 1), List.of(1, 2)));
            case ListPartitionReassignmentsRequestData _
            when isSecondListing() -> Optional.of(removalOfBroker1(List.of()));
            default -> Optional.empty();
        });

        assertThat(state.topic(TOPIC).orElseThrow().targetReplicas(0)).containsExactly(2, 3);
    }

    private boolean isSecondListing() {
        return calls.indexOf("listPartitionReassignments") < calls.lastIndexOf("listPartitionReassignments");
    }

    /** Observes brokers that answer the quorum after 2.5 s, and the other requests as {@code answers} says. */
    private ClusterState observe(Function<ApiMessage, Optional<ApiMessage>> answers) {
        wire.answerWith((_, request) -> {
            if (request instanceof DescribeQuorumRequestData) {
                CompletableFuture.runAsync(
                                () -> quorumAnswered = true,
                                CompletableFuture.delayedExecutor(2500, TimeUnit.MILLISECONDS))
                        .join();
            }
            return answers.apply(request);
        });
        CompletableFuture<ClusterState> state = CompletableFuture.supplyAsync(
                ClusterObserver.builder(WatchedCalls.of(admin, calls::add))
                        .callTimeout(TIMEOUT)
                        .build()::observe,
                Thread::startVirtualThread);
        assertThat(state).succeedsWithin(Await.LIMIT);
        return state.join();
    }

    private static ApiMessage describeTopic(List<Integer> replicas, List<Integer> isr) {
        var response = new DescribeTopicPartitionsResponseData();
        response.topics()
                .add(new DescribeTopicPartitionsResponseTopic()
                        .setName(TOPIC)
                        .setTopicId(new Uuid(1, 1))
                        .setPartitions(List.of(new DescribeTopicPartitionsResponsePartition()
                                .setLeaderId(2)
                                .setReplicaNodes(replicas)
                                .setIsrNodes(isr)
                                .setEligibleLeaderReplicas(List.of())
                                .setLastKnownElr(List.of()))));
        return response;
    }

    private static ApiMessage removalOfBroker1(List<Integer> adding) {
        return new ListPartitionReassignmentsResponseData()
                .setTopics(List.of(new OngoingTopicReassignment()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OngoingPartitionReassignment()
                                .setReplicas(List.of(2, 3, 1))
                                .setAddingReplicas(adding)
                                .setRemovingReplicas(List.of(1))))));
    }
}
