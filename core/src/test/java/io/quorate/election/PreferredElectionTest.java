// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.health.bench.WireCluster;
import io.quorate.problem.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The brokers' first views of a partition are older than the controller's. */
class PreferredElectionTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final View FIRST_LEADS = new View(1, List.of(1, 2), List.of(1, 2));
    private static final View REORDERED = new View(1, List.of(2, 1), List.of(1, 2));
    private static final View SECOND_LEADS = new View(2, List.of(2, 1), List.of(1, 2));

    private record View(int leader, List<Integer> replicas, List<Integer> isr) {}

    private final AtomicInteger elections = new AtomicInteger();

    @Test
    void aReorderThatNoBrokerKnowsYetGetsItsElection() throws IOException {
        ElectionResult result = elect(
                List.of(FIRST_LEADS, FIRST_LEADS, REORDERED, SECOND_LEADS),
                List.of(Errors.NONE, Errors.ELECTION_NOT_NEEDED));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.elected()).isEqualTo(Map.of(PARTITION, 2));
        assertThat(result.notNeeded()).isEmpty();
    }

    @Test
    void aNewPreferredReplicaIsAwaitedUntilItIsInSync() throws IOException {
        ElectionResult result = elect(
                List.of(FIRST_LEADS, FIRST_LEADS, SECOND_LEADS),
                List.of(Errors.PREFERRED_LEADER_NOT_AVAILABLE, Errors.NONE));

        assertThat(result.elected()).isEqualTo(Map.of(PARTITION, 2));
    }

    @Test
    void anOfflinePreferredReplicaIsAFailureOnlyIfTheControllerAgrees() throws IOException {
        View firstIsOffline = new View(1, List.of(9, 1, 2), List.of(1, 2));

        assertThat(elect(List.of(firstIsOffline, firstIsOffline, SECOND_LEADS), List.of(Errors.NONE))
                        .elected())
                .isEqualTo(Map.of(PARTITION, 2));
        assertThat(elect(List.of(firstIsOffline), List.of(Errors.PREFERRED_LEADER_NOT_AVAILABLE))
                        .failures())
                .map(Gap::cause)
                .singleElement()
                .asString()
                .contains("broker 9, is offline");
    }

    @Test
    void oneAnswerOfTheControllerSettlesThatNoElectionIsNeeded() throws IOException {
        for (View view : List.of(FIRST_LEADS, REORDERED)) {
            ElectionResult result = elect(List.of(view), List.of(Errors.ELECTION_NOT_NEEDED));

            assertThat(result.isSuccess()).as(result.describe()).isTrue();
            assertThat(result.notNeeded()).containsExactly(PARTITION);
            assertThat(result.unverified()).isEmpty();
            assertThat(elections).hasValue(1);
        }
    }

    /** Kafka 2.2 and 2.3 do not know ELECTION_NOT_NEEDED ({@code KafkaController.processPreferredReplicaLeaderElection}). */
    @Test
    void aControllerThatAcceptsEveryElectionDoesNotFailAPartitionThatNeedsNone() throws IOException {
        ElectionResult result = elect(List.of(FIRST_LEADS), List.of(Errors.NONE));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.notNeeded()).containsExactly(PARTITION);
        assertThat(elections).hasValue(2);
    }

    @Test
    void withoutTheRightToElectOnlyANeededElectionFails() throws IOException {
        List<Errors> denied = List.of(Errors.CLUSTER_AUTHORIZATION_FAILED);

        ElectionResult nothingToElect = elect(List.of(FIRST_LEADS), denied);

        assertThat(nothingToElect.isSuccess()).isTrue();
        assertThat(nothingToElect.unverified()).map(Gap::kind).containsExactly(Problem.Kind.DENIED);
        assertThat(nothingToElect.describe()).contains("Not verified", "ALTER");
        assertThat(elect(List.of(REORDERED), denied).failures()).map(Gap::kind).containsExactly(Problem.Kind.DENIED);
    }

    /** The last view and the last answer are repeated. */
    private ElectionResult elect(List<View> views, List<Errors> answers) throws IOException {
        AtomicInteger reads = new AtomicInteger();
        elections.set(0);
        try (WireCluster wire = new WireCluster(1, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            wire.answerWith((_, request) -> switch (request) {
                case ElectLeadersRequestData _ -> Optional.of(answer(next(answers, elections)));
                case DescribeTopicPartitionsRequestData _ -> Optional.of(describe(next(views, reads)));
                default -> Optional.empty();
            });
            return Quorate.using(admin).elections().electPreferred(Set.of(PARTITION));
        }
    }

    private static <T> T next(List<T> all, AtomicInteger count) {
        return all.get(Math.min(count.getAndIncrement(), all.size() - 1));
    }

    private static ElectLeadersResponseData answer(Errors error) {
        var response = new ElectLeadersResponseData();
        response.replicaElectionResults()
                .add(new ElectLeadersResponseData.ReplicaElectionResult()
                        .setTopic(PARTITION.topic())
                        .setPartitionResult(
                                List.of(new ElectLeadersResponseData.PartitionResult().setErrorCode(error.code()))));
        return response;
    }

    private static DescribeTopicPartitionsResponseData describe(View view) {
        var response = new DescribeTopicPartitionsResponseData();
        response.topics()
                .add(new DescribeTopicPartitionsResponseTopic()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new DescribeTopicPartitionsResponsePartition()
                                .setLeaderId(view.leader())
                                .setReplicaNodes(view.replicas())
                                .setIsrNodes(view.isr())
                                .setEligibleLeaderReplicas(List.of())
                                .setLastKnownElr(List.of()))));
        return response;
    }
}
