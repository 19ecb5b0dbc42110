// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.NotControllerException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class MovedControllerIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    @Timeout(180)
    void anElectionFindsTheNewControllerOfAZooKeeperCluster() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("2.8.2")
                        .nodes(2)
                        .property("auto.leader.rebalance.enable", "false")
                        .start();
                Admin idle = Admin.create(cluster.clientConfig())) {
            int former = idle.describeCluster().controller().get().id();
            Node other = idle.describeCluster().nodes().get().stream()
                    .filter(node -> node.id() != former)
                    .findFirst()
                    .orElseThrow();
            idle.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(former, other.id())))))
                    .all()
                    .get();
            Await.until(() -> assertThat(orders(other).isr()).hasSize(2));

            // A pause keeps the connections open, so the idle client has no reason to refresh its metadata.
            cluster.pause(former);
            Await.until(() -> assertThat(orders(other).leader()).isEqualTo(other));
            cluster.resume(former);
            Await.until(() -> assertThat(orders(other).isr()).hasSize(2));
            assertThat(idle.electLeaders(ElectionType.PREFERRED, Set.of(ORDERS))
                            .partitions()
                            .get()
                            .get(ORDERS))
                    .containsInstanceOf(NotControllerException.class);

            Quorate.using(idle).elections().electPreferred().requireSuccess();

            Await.until(() -> assertThat(orders(other).leader().id()).isEqualTo(former));
        }
    }

    private static TopicPartitionInfo orders(Node broker) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.host() + ":" + broker.port()))) {
            return admin.describeTopics(List.of("orders"), new DescribeTopicsOptions().timeoutMs(2000))
                    .allTopicNames()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .partitions()
                    .getFirst();
        }
    }
}
