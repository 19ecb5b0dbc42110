// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.fixture.OldRecords;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long runs on Kafka 3.8.0, which forgets a retention in hours (KAFKA-17584). */
@Tag("full")
class PinnedRetentionIT {
    private static final String RETENTION = "log.retention.ms";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static TestClusterBuilder oneNode() {
        TestClusterBuilder builder =
                TestCluster.builder().version("3.8.0").nodes(1).property("broker.session.timeout.ms", "9000");
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        return builder;
    }

    @Test
    void aCancelledRunPinsNothingAndAResumedTicketPinsEachBrokersTime() throws Exception {
        try (TestCluster cluster = oneNode().start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            fill(cluster, "bulk");
            cluster.addNode(NodeSpec.broker(2));
            cluster.addNode(NodeSpec.broker(3).withProperty("log.retention.hours", "480"));
            quorate.claims().enable();
            Reassignments slow = Reassignments.of(quorate)
                    .journal(FileJournal.in(cluster.directory().resolve("journal")))
                    .throttle(DataRate.ofMegabytesPerSecond(1));
            DurabilityPolicy policy = DurabilityPolicy.builder().controllers(1).build();

            try (DurabilityExecution run = slow.start(slow.plan(policy))) {
                awaitCopy(cluster);
                run.cancel();
                assertThat(run.await(LIMIT).isSuccess()).isFalse();
            }
            assertThat(config(cluster, 3, RETENTION).value()).isNull();

            DurabilityPlan plan = slow.restoreDurabilityPlan(slow.plan(policy).toJson());
            assertThat(plan.describe()).contains("2592000000 (30d) on the cluster", "1728000000 (20d) on broker 3");
            assertThat(List.of(plan.toJson(), plan.findings().toString()))
                    .allSatisfy(
                            text -> assertThat(text).contains("2592000000 on the cluster", "1728000000 on broker 3"));
            DurabilityExecution detached = slow.start(plan);
            awaitCopy(cluster);
            detached.close();
            slow.resumeDurability().orElseThrow().await(LIMIT).requireSuccess();

            assertThat(config(cluster, 2, "min.insync.replicas").value()).isEqualTo("2");
            assertThat(config(cluster, 2, RETENTION).value()).isEqualTo("2592000000");
            assertThat(config(cluster, 3, RETENTION).value()).isEqualTo("1728000000");
            assertThat(slow.plan(policy).describe()).doesNotContain("KAFKA-17584");
            old.assertKept();
        }
    }

    @Test
    void aRestartReplacesThePinAndDoesNotBringTheBugBackUnasked() throws Exception {
        try (TestCluster cluster = oneNode().start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            Configs configs = quorate.configs();
            ConfigUpdate defaults = ConfigUpdate.of(Configs.cluster());
            configs.apply(configs.plan(defaults.set("message.max.bytes", "2000000")))
                    .requireSuccess();
            Upgrades upgrades = Upgrades.of(
                            quorate,
                            new TestClusterLifecycle(cluster),
                            FileUpgradeJournal.in(cluster.directory().resolve("journal")))
                    .canarySoak(Duration.ZERO);
            assertThat(upgrades.plan(restart(ConfigChange.setting("log.retention.hours", "800")))
                            .describe())
                    .contains("the run also changes the dynamic " + RETENTION);

            upgrades.start(upgrades.plan(restart(ConfigChange.setting(RETENTION, "2592000000"))))
                    .await(LIMIT)
                    .requireSuccess();
            configs.apply(configs.plan(defaults.remove(RETENTION))).requireSuccess();
            assertThat(config(cluster, 1, RETENTION).source()).isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);
            old.assertKept();

            UpgradePlan back = upgrades.plan(restart(ConfigChange.unsetting(RETENTION)));
            assertThat(back.preflight().blocking())
                    .map(PreflightFinding::check)
                    .containsExactly(PreflightCheck.DATA_LOSS);
            assertThat(back.describe()).contains("Set log.retention.ms=2592000000");
        }
    }

    private static UpgradeRequest restart(ConfigChange change) {
        return UpgradeRequest.restart()
                .change(change)
                .policy(new RestartPolicy(
                        SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of(OldRecords.TOPIC)))
                .build();
    }

    private static void fill(TestCluster cluster, String topic) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 40; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(500_000))).get();
            }
        }
    }

    private static void awaitCopy(TestCluster cluster) throws Exception {
        Await.until(() -> assertThat(cluster.admin()
                        .listPartitionReassignments()
                        .reassignments()
                        .get()
                        .keySet())
                .anyMatch(partition -> partition.topic().equals("bulk")));
    }

    private static ConfigEntry config(TestCluster cluster, int nodeId, String key) throws Exception {
        ConfigResource broker = Configs.broker(nodeId);
        return Objects.requireNonNull(cluster.admin()
                        .describeConfigs(List.of(broker))
                        .all()
                        .get()
                        .get(broker))
                .get(key);
    }
}
