// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.health.bench.WireCluster;
import io.quorate.result.OperationResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ElectionReadsTest {
    private static final String OFFLINE = "topic-00001";

    @Test
    void onlyTheConfigsOfOfflineTopicsAreRead() throws IOException {
        List<String> read = new CopyOnWriteArrayList<>();
        try (WireCluster wire = new WireCluster(3, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            wire.answerWith((nodeId, request) -> {
                if (request instanceof DescribeConfigsRequestData asked) {
                    asked.resources().forEach(resource -> read.add(resource.resourceName()));
                }
                return request instanceof DescribeTopicPartitionsRequestData asked
                        ? Optional.of(describe(asked))
                        : Optional.empty();
            });

            ElectionPlan plan = Quorate.using(admin).elections().planUnclean();

            assertThat(plan.describe()).contains(OFFLINE);
            assertThat(read).containsExactly(OFFLINE);
        }
    }

    @Test
    void anAcceptedElectionWhoseOutcomeCannotBeReadMayHaveChangedTheLeader() throws IOException {
        AtomicBoolean isElected = new AtomicBoolean();
        try (WireCluster wire = new WireCluster(3, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            wire.answerWith((_, request) -> {
                if (request instanceof ElectLeadersRequestData) {
                    isElected.set(true);
                    var accepted = new ElectLeadersResponseData.ReplicaElectionResult()
                            .setTopic(OFFLINE)
                            .setPartitionResult(List.of(new ElectLeadersResponseData.PartitionResult()));
                    var response = new ElectLeadersResponseData();
                    response.replicaElectionResults().add(accepted);
                    return Optional.of(response);
                }
                if (!(request instanceof DescribeTopicPartitionsRequestData asked)) {
                    return Optional.empty();
                }
                DescribeTopicPartitionsResponseData response = describe(asked);
                response.topics()
                        .forEach(topic -> topic.setErrorCode(
                                        (isElected.get() ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE).code())
                                .partitions()
                                .getFirst()
                                .setLeaderId(2)
                                .setReplicaNodes(List.of(1, 2))
                                .setIsrNodes(List.of(1, 2)));
                return Optional.of(response);
            });

            ElectionResult result =
                    Quorate.using(admin).elections().electPreferred(Set.of(new TopicPartition(OFFLINE, 0)));

            assertThat(isElected).as(result.describe()).isTrue();
            assertThat(result.changed()).isEqualTo(OperationResult.Changed.UNKNOWN);
        }
    }

    private static DescribeTopicPartitionsResponseData describe(DescribeTopicPartitionsRequestData asked) {
        var response = new DescribeTopicPartitionsResponseData();
        asked.topics()
                .forEach(topic -> response.topics()
                        .add(new DescribeTopicPartitionsResponseTopic()
                                .setName(topic.name())
                                .setPartitions(List.of(new DescribeTopicPartitionsResponsePartition()
                                        .setLeaderId(topic.name().equals(OFFLINE) ? -1 : 1)
                                        .setReplicaNodes(List.of(1))
                                        .setIsrNodes(List.of(1))
                                        .setEligibleLeaderReplicas(List.of())
                                        .setLastKnownElr(List.of())))));
        return response;
    }
}
