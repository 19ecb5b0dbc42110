// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.health.probe.BrokerAnswer;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.CreationPreview;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a cordon does to new topics, and to a broker whose cordoned disk is gone. */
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

            TopicPolicies strict = TopicPolicies.builder()
                    .rules(TopicRules.highlyAvailable())
                    .topic(TopicPolicy.named("ledger").partitions(1).build())
                    .build();
            assertThat(quorate.topics()
                            .ensure(strict, Mode.CREATE_MISSING, Duration.ofSeconds(5))
                            .describe())
                    .contains("cordoned");
            assertThat(admin.listTopics().names().get()).doesNotContain("ledger");

            assertThat(CreationPreview.refusesBroker(new AdminCalls(admin, Live.LONG_ENOUGH), "absent", 3))
                    .contains(true);
            assertThat(CreationPreview.refusesBroker(new AdminCalls(admin, Live.LONG_ENOUGH), "absent", 2))
                    .contains(false);
            try (BrokerProbe probe = BrokerProbe.builder(cluster.clientConfig())
                    .topic("beside-a-cordon")
                    .timeout(Live.LONG_ENOUGH)
                    .build()) {
                assertThat(probe.prepareTopic()).contains("no new replica on broker 3");
                assertThat(probe.run().answers())
                        .filteredOn(BrokerAnswer.Answered.class::isInstance)
                        .hasSize(2);
            }

            assertThat(admin.describeTopics(admin.listTopics().names().get())
                            .allTopicNames()
                            .get()
                            .values())
                    .filteredOn(topic -> !topic.name().equals("quorate-probe"))
                    .hasSize(4)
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

    @Test
    void healthReportsTheConfigsThatTheCordonOfARemovedDiskDisablesUntilItIsLifted() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(1).logDirs(2).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            List<Path> dirs = cluster.node(1).logDirs();
            Configs configs = quorate.configs();
            configs.apply(configs.plan(ConfigUpdate.of(Configs.broker(1))
                            .set("log.retention.ms", "7776000000")
                            .set("leader.replication.throttled.rate", "1000000")
                            .set("log.cleaner.min.cleanable.ratio", "0.40")
                            .set("cordoned.log.dirs", dirs.get(1).toString())))
                    .requireSuccess();
            assertThat(quorate.health().findingIds()).doesNotContain("broker-configs-ignored");

            cluster.stop(1);
            cluster.configure(1, Map.of("log.dirs", dirs.getFirst().toString()), Set.of());
            cluster.start(1);

            assertThat(retentionInUse(cluster.admin())).isNull();
            assertThat(quorate.health().describe()).contains("broker-configs-ignored", "log.retention.ms");

            configs.apply(configs.plan(ConfigUpdate.of(Configs.broker(1)).remove("cordoned.log.dirs")))
                    .requireSuccess();

            assertThat(quorate.health().findingIds()).doesNotContain("broker-configs-ignored");
            assertThat(retentionInUse(cluster.admin())).isEqualTo("7776000000");
        }
    }

    private static @Nullable String retentionInUse(Admin admin) throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        return admin.describeConfigs(List.of(broker))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get("log.retention.ms")
                .value();
    }
}
