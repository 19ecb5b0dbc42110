// SPDX-License-Identifier: Apache-2.0
package startup;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.config.TopicBuilder;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclBindingFilter;
import static org.assertj.core.api.Assertions.assertThat;
import static startup.Kafka.topic;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.MethodOrderer;

/** Broker 3 is frozen, and then stopped. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class FaultCases {
    private final Kafka kafka = StartUpTest.kafka;

    @Test
    @Order(1)
    void aFrozenBrokerFailsNoStartBeforeOrAfterItIsFenced() throws Exception {
        kafka.create(topic("steady", 3, 3));
        App app = kafka.app("quorate.topics.steady.replication-factor=3", "quorate.startup.timeout=16s", "spring.kafka.properties.request.timeout.ms=60000");

        kafka.cluster().pause(3);
        try {
            for (int start = 0; start < 12; start++) {
                app.starts();
            }
        } finally {
            kafka.cluster().resume(3);
        }
    }

    @Test
    @Order(2)
    void aStoppedBrokerLowersNoFactorAndAMoveStopsNoStart() throws Exception {
        Map<String, Object> writer = kafka.principal("writer", AclOperation.WRITE);
        kafka.create(new NewTopic("writer-moving", Map.of(0, List.of(1, 2))));
        kafka.cluster().stop(3);
        App.eventually(() -> assertThat(kafka.cluster().admin().describeCluster().nodes().get()).hasSize(2));

        kafka.app().with(TopicBuilder.name("fresh").partitions(1).build()).starts();
        assertThat(kafka.shape("fresh")).isEqualTo("1/3/2");

        kafka.cluster().admin().alterPartitionReassignments(
                Map.of(new TopicPartition("writer-moving", 0), Optional.of(new NewPartitionReassignment(List.of(1, 3))))).all().get();
        assertThat(kafka.shape("writer-moving")).startsWith("1/3/");
        assertThat(kafka.app("quorate.startup.on-drift=fail").with(topic("writer-moving", 1, 2)).starts()).contains("are as declared");
        App.of(writer).with(topic("writer-moving", 1, 2)).starts();
    }

    @Test
    @Order(3)
    void healthIsNotUpWhileWritesFail() throws Exception {
        kafka.create(new NewTopic("till-orders", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2")));

        App.of(kafka.principal("till", AclOperation.WRITE), "quorate.topics.till-orders.partitions=1").withHealth().starts(context -> {
            App.eventually(() -> assertThat(App.health(context)).startsWith("UP"));
            kafka.cluster().stop(2);
            App.eventually(() -> assertThat(App.health(context)).startsWith("UNKNOWN").contains("DESCRIBE_CONFIGS"));
            kafka.principal("till", AclOperation.DESCRIBE_CONFIGS);
            App.eventually(() -> assertThat(App.health(context)).startsWith("DOWN").contains("min.insync.replicas"));
            kafka.cluster().admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            App.eventually(() -> assertThat(App.health(context)).startsWith("DOWN").contains("DESCRIBE"));
        });
    }
}
