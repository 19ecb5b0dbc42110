// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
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
