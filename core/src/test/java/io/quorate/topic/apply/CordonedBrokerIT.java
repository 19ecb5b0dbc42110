// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three brokers with a default replication factor of one, of which one accepts no new replicas. */
@Tag("full")
class CordonedBrokerIT {
    @Test
    void topicsWithoutADeclaredFactorUseBothOtherBrokers() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(3)
                        .property("default.replication.factor", "1")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "3"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("cordoned.log.dirs", "*"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            assertThat(Poller.every(Duration.ofMillis(200), Time.system())
                            .timeout(Live.LONG_ENOUGH)
                            .until("the cordon", () -> rejectsThreeReplicas(admin), rejects -> rejects)
                            .isMet())
                    .isTrue();

            TopicPolicies policies = TopicPolicies.builder()
                    .topic(TopicPolicy.named("orders").partitions(1).build())
                    .topic(TopicPolicy.named("payments")
                            .partitions(1)
                            .minInSyncReplicas(2)
                            .build())
                    .build();
            quorate.topics()
                    .ensure(policies, Mode.CREATE_MISSING, Live.LONG_ENOUGH)
                    .requireSuccess();
            quorate.claims().enable();

            assertThat(admin.describeTopics(admin.listTopics().names().get())
                            .allTopicNames()
                            .get()
                            .values())
                    .filteredOn(topic -> !topic.name().equals("quorate-probe"))
                    .hasSize(3)
                    .allSatisfy(
                            topic -> assertThat(topic.partitions().getFirst().replicas())
                                    .as(topic.name())
                                    .hasSize(2));
        }
    }

    private static boolean rejectsThreeReplicas(Admin admin) {
        return admin.createTopics(
                        List.of(new NewTopic("three", 1, (short) 3)), new CreateTopicsOptions().validateOnly(true))
                .all()
                .toCompletionStage()
                .handle((created, error) -> error != null
                        && (error instanceof InvalidReplicationFactorException
                                || error.getCause() instanceof InvalidReplicationFactorException))
                .toCompletableFuture()
                .join();
    }
}
