// SPDX-License-Identifier: Apache-2.0
package io.quorate.tiered;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.cluster.Observed;
import io.quorate.fixture.OldRecords;
import io.quorate.health.HealthPolicy;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Records that exist only in remote storage. The first test needs an empty cluster, and the last one adds a broker. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RemoteRecordsIT {
    private static final String TIERING = "remote.log.storage.system.enable";

    private static TestCluster cluster;
    private static Quorate quorate;

    @BeforeAll
    static void start(@TempDir Path store) throws Exception {
        TestClusterBuilder builder = TestCluster.builder().nodes(1).property("broker.session.timeout.ms", "18000");
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        RemoteStore.properties(store, KafkaDistribution.CURRENT, 1).forEach(builder::property);
        cluster = builder.start();
        quorate = Quorate.connect(cluster.clientConfig());
    }

    @AfterAll
    static void stop() {
        quorate.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void theMetadataTopicDoesNotMakeAClusterOneInUse() throws Exception {
        Await.until(() -> assertThat(cluster.admin().listTopics().names().get()).contains("__remote_log_metadata"));
        ClusterBackup backup = quorate.backup().toBuilder()
                .configs(
                        ConfigScope.BROKER,
                        Observed.present(Map.of(
                                ConfigScope.EVERY_BROKER, ConfigBackup.of(Map.of("message.max.bytes", "900000")))))
                .build();
        var plan = quorate.restore().plan(backup, RestoreOptions.defaults());

        assertThat(backup.topics().orElseThrow()).isEmpty();
        assertThat(plan.writes()).hasSize(1);
        quorate.restore().apply(plan).requireSuccess();
    }

    @Test
    void aRestartThatLosesRemoteRecordsNeedsConsent() throws Exception {
        fill("audit", 1);

        for (ConfigChange change : List.of(
                ConfigChange.setting("log.retention.bytes", "2000000"),
                ConfigChange.setting(TIERING, "false"),
                ConfigChange.of(Map.of(), Set.of(TIERING)))) {
            assertThat(restart(change).preflight().blocking())
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.describe()).contains("DATA_LOSS", "remote", "audit"));
        }
        assertThat(restart(ConfigChange.setting("log.local.retention.bytes", "1"))
                        .preflight()
                        .blocking())
                .isEmpty();
    }

    @Test
    void theDiskRemedyNamesTheLocalLimits() throws Exception {
        fill("archive", 1);

        assertThat(quorate.health(HealthPolicy.builder().usable(0.9999, 0).build())
                        .describe())
                .containsPattern("tiered topics? archive.*local.retention.ms");
    }

    @Test
    void aBackupHasTheTimesOfManyPartitionsWithoutLocalRecords() throws Exception {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        // Every position occurs, but mostly the start, which takes the fewest look-ups.
        fill("events", 240).forEach(one -> commits.put(one, new OffsetAndMetadata(Math.max(0, 5 - one.partition()))));
        cluster.admin().alterConsumerGroupOffsets("billing", commits).all().get();

        ClusterBackup backup = quorate.backup();

        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        assertThat(Objects.requireNonNull(backup.groups().orElseThrow().get("billing"))
                        .offsets()
                        .orElseThrow())
                .hasSize(240)
                .allSatisfy((partition, saved) -> assertThat(saved.recordTime())
                        .contains(Instant.ofEpochMilli(RemoteStore.FIRST
                                + 1000 * Math.min(4, saved.commit().offset()))));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aReceiverWithoutTieringIsNamedByThePlanAndTheStalledRun() throws Exception {
        fill("moved", 1);
        cluster.addNode(NodeSpec.broker(2).withProperty(TIERING, "false"));
        var plan = Reassignments.of(quorate).plan(ReassignmentGoal.moveTopics(Set.of("moved"), 2));
        var executor = ReassignmentExecutor.builder(quorate)
                .stallWarningAfter(Duration.ofSeconds(2))
                .stallTimeout(Duration.ofSeconds(5))
                .build();

        assertThat(plan.describe()).contains("Broker 2: it lacks tiered storage");
        assertThat(executor.start(plan).await(Duration.ofMinutes(3)).describe())
                .contains("Broker 2: it lacks tiered storage")
                .doesNotContain("corrupt");
    }

    private static List<TopicPartition> fill(String topic, int partitions) throws Exception {
        return RemoteStore.fill(cluster, new NewTopic(topic, partitions, (short) 1), 5);
    }

    private static UpgradePlan restart(ConfigChange change) {
        var policy = new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());
        return Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                .plan(UpgradeRequest.restart().change(change).policy(policy).build());
    }
}
