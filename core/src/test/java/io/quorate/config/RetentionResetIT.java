// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.fixture.OldRecords;
import io.quorate.health.HealthFinding;
import io.quorate.health.HealthStatus;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.topic.Risk;
import io.quorate.topology.ClusterTopology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** KAFKA-17584 on real brokers. They report a retention that they do not apply, so the records are the oracle. */
@Tag("full")
class RetentionResetIT {
    private static final String BUG = "KAFKA-17584";
    private static final String RETENTION = "log.retention.ms";
    private static final String MONTH = "2592000000";
    private static final String TRIGGER = "message.max.bytes";
    private static final ConfigUpdate LARGER =
            ConfigUpdate.of(Configs.cluster()).set(TRIGGER, "2000000");

    private static TestClusterBuilder withPast(String release) {
        TestClusterBuilder builder = TestCluster.builder().version(release);
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        return builder;
    }

    @Test
    void changesTheirUndoAndARemovalKeepOldRecords() throws Exception {
        try (TestCluster cluster = withPast("3.8.0").nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            Configs configs = quorate.configs();
            ClusterTopology declared = quorate.topology().toBuilder()
                    .property("log.retention.hours", "720")
                    .build();
            ConfigPlan other = configs.plan(ConfigUpdate.of(Configs.cluster()).set("log.cleaner.backoff.ms", "9000"));
            assertThat(apply(configs, other)).doesNotContain(BUG);
            assertThat(finding(quorate)).isEmpty();
            old.assertKept();

            ConfigPlan own = configs.plan(ConfigUpdate.of(Configs.broker(1)).set(TRIGGER, "3000000"));
            assertThat(apply(configs, own)).contains(BUG, RETENTION + "=" + MONTH + " on broker 1");
            assertThat(apply(configs, configs.planUndo(own), Risk.PRODUCER_BREAK))
                    .doesNotContain(BUG);
            old.assertKept();

            assertThat(declared.difference(quorate.observe()).describe()).doesNotContain("log.retention");

            ConfigUpdate forever = ConfigUpdate.of(Configs.cluster()).set(RETENTION, "-1");
            assertThat(configs.plan(forever).describe()).contains("keepBrokerOverrides(), and then remove");
            ConfigPlan raise = configs.plan(forever.keepBrokerOverrides());
            configs.apply(raise).requireSuccess();
            configs.apply(configs.plan(ConfigUpdate.of(Configs.broker(1)).remove(RETENTION)))
                    .requireSuccess();
            assertThat(value(cluster, 1, RETENTION)).contains("-1");
            assertThat(declared.difference(quorate.observe()).describe()).contains("log.retention.ms=-1");

            ConfigPlan undo = configs.planUndo(raise);
            assertThat(undo.describe())
                    .contains("replaces the removal", "-> " + MONTH + " (30d) (DYNAMIC_CLUSTER_DEFAULT)");
            configs.apply(undo, Risk.DATA_LOSS).requireSuccess();
            assertThat(apply(configs, undo))
                    .startsWith("Nothing to change")
                    .contains("the pin of log.retention.ms stays");
            assertThat(configs.planUndo(undo).problems()).isEmpty();
            assertThat(finding(quorate)).isEmpty();
            old.assertKept();
        }
    }

    @ParameterizedTest
    @CsvSource({"2.5.1, ZOOKEEPER, false", "2.6.3, ZOOKEEPER, true", "3.8.1, COMBINED, true", "3.9.0, COMBINED, false"})
    void onlyReleasesThatMayBeAffectedGetAPin(String release, Layout layout, boolean pinned) throws Exception {
        try (TestCluster cluster = withPast(release).layout(layout).nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);

            String result = apply(quorate.configs(), quorate.configs().plan(LARGER));

            assertThat(result.contains(BUG)).as(result).isEqualTo(pinned);
            assertThat(value(cluster, 1, RETENTION).isPresent()).isEqualTo(pinned);
            assertThat(finding(quorate)).isEmpty();
            old.assertKept();
        }
    }

    @ParameterizedTest
    @CsvSource({"3.5.2, ZOOKEEPER", "3.8.0, COMBINED"})
    void healthReportsABrokerThatIsHitAndItsRemedyWorks(String release, Layout layout) throws Exception {
        try (TestCluster cluster = withPast(release).layout(layout).nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords lost = OldRecords.on(cluster);
            alter(cluster, Configs.cluster(), "2000000", AlterConfigOp.OpType.SET);
            assertThatThrownBy(lost::assertKept).hasMessageContaining("ten-day-old records");

            HealthFinding finding = finding(quorate).orElseThrow();
            assertThat(finding.status()).isEqualTo(HealthStatus.DEGRADED);
            assertThat(finding.message()).contains("may", "3.7.2, 3.8.1");
            assertThat(finding.remedy())
                    .contains("ConfigUpdate.of(Configs.cluster()).set(\"log.retention.ms\", \"2592000000\")");

            Configs configs = quorate.configs();
            configs.apply(configs.plan(ConfigUpdate.of(Configs.cluster()).set(RETENTION, MONTH)))
                    .requireSuccess();
            assertThat(finding(quorate)).isEmpty();
            assertRetentionBetween(cluster, 1, 10, 40);

            // The way to get rid of the pin.
            cluster.stop(1);
            cluster.configure(1, Map.of(RETENTION, MONTH), Set.of());
            cluster.start(1);
            assertThat(apply(
                            configs,
                            configs.plan(ConfigUpdate.of(Configs.cluster()).remove(RETENTION))))
                    .doesNotContain(BUG);
            assertThat(finding(quorate)).isEmpty();
            assertRetentionBetween(cluster, 1, 11, 40);
        }
    }

    @Test
    void aRestoreKeepsEachBrokersOwnRetentionAlsoAfterARestart() throws Exception {
        try (TestCluster cluster = withPast("3.8.0")
                        .node(NodeSpec.combined(1).withProperty("log.roll.hours", "1"))
                        .node(NodeSpec.broker(2).withProperty("log.retention.minutes", "2880 "))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            alter(cluster, Configs.cluster(), "2000000", AlterConfigOp.OpType.SET);
            alter(cluster, Configs.broker(1), "3000000", AlterConfigOp.OpType.SET);
            Await.until(() -> assertThat(value(cluster, 1, TRIGGER)).contains("3000000"));
            Await.until(() -> assertThat(value(cluster, 2, TRIGGER)).contains("2000000"));
            ClusterBackup backup = quorate.backup();
            assertThat(finding(quorate).orElseThrow().remedy())
                    .contains("\"172800000\") for broker 2", "are then deleted");
            alter(cluster, Configs.cluster(), "", AlterConfigOp.OpType.DELETE);
            alter(cluster, Configs.broker(1), "", AlterConfigOp.OpType.DELETE);
            cluster.stop(2);
            cluster.stop(1);
            cluster.start(1, 2);
            assertRetentionBetween(cluster, 1, 11, 40);

            RestorePlan plan = quorate.restore().plan(backup, RestoreOptions.defaults());
            assertThat(plan.describe()).containsOnlyOnce(BUG).contains("172800000 (2d) on broker 2");
            quorate.restore().apply(plan).requireSuccess();

            Await.until(() -> assertThat(value(cluster, 1, TRIGGER)).contains("3000000"));
            Await.until(() -> assertThat(value(cluster, 2, TRIGGER)).contains("2000000"));
            assertThat(value(cluster, 1, "log.roll.ms")).contains("3600000");
            assertRetentionBetween(cluster, 1, 10, 40);
            assertRetentionBetween(cluster, 2, 1, 3);
            assertThat(quorate.restore().plan(backup, RestoreOptions.defaults()).writes())
                    .isEmpty();
            cluster.stop(2);
            cluster.start(2);
            assertRetentionBetween(cluster, 2, 1, 4);
            assertThat(finding(quorate)).isEmpty();
        }
    }

    @Test
    void aBrokerThatWasDownKeepsItsRecords() throws Exception {
        try (TestCluster cluster = withPast("3.8.0")
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            cluster.stop(2);

            ConfigPlan plan = quorate.configs().plan(LARGER);
            assertThat(quorate.configs().apply(plan, Risk.PRODUCER_BREAK).describe())
                    .contains("no consent to [DATA_LOSS]", "start broker 2");
            assertThat(value(cluster, 1, RETENTION)).isEmpty();
            assertThat(apply(quorate.configs(), plan, Risk.PRODUCER_BREAK, Risk.DATA_LOSS))
                    .contains("may be deleted on broker 2");

            cluster.start(2);
            assertRetentionBetween(cluster, 2, 10, 40);
            old.assertKept();
        }
    }

    @Test
    void theRestartsThatPlansAdviseOnKafka240KeepOldRecords() throws Exception {
        try (TestCluster cluster =
                        withPast("2.4.0").layout(Layout.ZOOKEEPER).nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            Configs configs = quorate.configs();
            configs.apply(configs.plan(
                            ConfigUpdate.of(Configs.topic(OldRecords.TOPIC)).set("retention.ms", "-1")))
                    .requireSuccess();
            configs.apply(configs.plan(LARGER)).requireSuccess();

            ConfigPlan harmless =
                    configs.plan(ConfigUpdate.of(Configs.cluster()).set(TRIGGER, "3000000"));
            assertThat(configs.apply(harmless).describe()).contains("no consent to [DATA_LOSS]", "KAFKA-9254");
            old.assertKept();

            ConfigPlan second = configs.plan(ConfigUpdate.of(Configs.cluster()).set(RETENTION, "86400000"));
            assertThat(second.describe()).contains("KAFKA-9254");
            cluster.stop(1);
            cluster.start(1);
            configs.apply(second, Risk.DATA_LOSS).requireSuccess();
            old.assertKept();

            assertThat(apply(configs, configs.planUndo(second), Risk.DATA_LOSS)).contains("KAFKA-10268");
            assertRetentionBetween(cluster, 1, 0, 2);
            cluster.stop(1);
            cluster.start(1);
            assertRetentionBetween(cluster, 1, 10, 40);
            old.assertKept();
        }
    }

    @ParameterizedTest
    @CsvSource({"2.6.3, ZOOKEEPER, log.retention.ms, 7776000000", "3.8.0, COMBINED, log.retention.hours, 2160"})
    void healthReportsAPinThatHidesAnEditedFileAndItsRemedyWorks(
            String release, Layout layout, String key, String value) throws Exception {
        try (TestCluster cluster = withPast(release).layout(layout).nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Configs configs = quorate.configs();
            configs.apply(configs.plan(LARGER)).requireSuccess();
            assertThat(quorate.health().findingIds())
                    .doesNotContain("retention-overridden", "cluster-defaults-ignored");

            cluster.stop(1);
            cluster.configure(1, Map.of(key, value), Set.of());
            cluster.start(1);
            Await.until(() -> assertThat(quorate.health().describe())
                    .contains("retention-overridden", ".set(\"log.retention.ms\", \"7776000000\")"));

            configs.apply(configs.plan(ConfigUpdate.of(Configs.cluster())
                            .set(RETENTION, "7776000000")
                            .keepBrokerOverrides()))
                    .requireSuccess();
            assertThat(quorate.health().findingIds()).doesNotContain("retention-overridden");
            assertRetentionBetween(cluster, 1, 40, 100);
        }
    }

    /** The file has 30 days and the cluster 35, so a record of 31 days or more shows which of them applies. */
    @ParameterizedTest
    @CsvSource({"3.8.0, COMBINED", "2.6.3, ZOOKEEPER"})
    void removingABrokersOwnRetentionFallsBackToTheClusters(String release, Layout layout) throws Exception {
        try (TestCluster cluster = withPast(release).layout(layout).nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            setRetention(cluster, Configs.cluster(), 35);
            for (int ownDays : List.of(12, 35)) {
                setRetention(cluster, Configs.broker(1), ownDays);
                alter(cluster, Configs.broker(1), new ConfigEntry(RETENTION, ""), AlterConfigOp.OpType.DELETE);
                awaitRetention(cluster, Configs.cluster(), 35);
                assertRetentionBetween(cluster, 1, 33, 25 + ownDays);
            }

            setRetention(cluster, Configs.broker(1), 12);
            assertRetentionBetween(cluster, 1, 10, 14);
            String remedy = "ConfigUpdate.of(Configs.broker(id)).remove(\"log.retention.ms\") for broker 1";
            assertThat(quorate.health().describe()).contains("288 h instead of the cluster's 840 h", remedy);
            try (HealthMonitor monitor =
                    HealthMonitor.builder(cluster.clientConfig()).start()) {
                Await.until(() -> assertThat(monitor.latest()
                                .map(seen -> seen.health().describe())
                                .orElse(""))
                        .contains(remedy));
            }

            Configs configs = quorate.configs();
            configs.apply(configs.plan(ConfigUpdate.of(Configs.broker(1)).remove(RETENTION)))
                    .requireSuccess();
            awaitRetention(cluster, Configs.cluster(), 35);
            assertThat(quorate.health().findingIds()).doesNotContain("retention-overridden", "retention-at-risk");
            assertRetentionBetween(cluster, 1, 34, 36);
            old.assertKept();
        }
    }

    private static void setRetention(TestCluster cluster, ConfigResource resource, int days) throws Exception {
        alter(cluster, resource, new ConfigEntry(RETENTION, millis(days)), AlterConfigOp.OpType.SET);
        awaitRetention(cluster, resource, days);
    }

    /** Waits until broker 1 takes its retention from this resource. */
    private static void awaitRetention(TestCluster cluster, ConfigResource from, int days) throws Exception {
        ConfigEntry.ConfigSource source = from.isDefault()
                ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
        Await.until(() -> assertThat(entry(cluster, 1, RETENTION))
                .returns(millis(days), ConfigEntry::value)
                .returns(source, ConfigEntry::source));
    }

    private static String millis(int days) {
        return String.valueOf(Duration.ofDays(days).toMillis());
    }

    private static String apply(Configs configs, ConfigPlan plan, Risk... accepted) {
        var result = configs.apply(plan, accepted);
        result.requireSuccess();
        return result.describe();
    }

    private static Optional<HealthFinding> finding(Quorate quorate) {
        return quorate.health().findings().stream()
                .filter(finding -> finding.id().equals("retention-at-risk"))
                .findFirst();
    }

    private static void alter(TestCluster cluster, ConfigResource resource, String value, AlterConfigOp.OpType type)
            throws Exception {
        alter(cluster, resource, new ConfigEntry(TRIGGER, value), type);
    }

    private static void alter(
            TestCluster cluster, ConfigResource resource, ConfigEntry entry, AlterConfigOp.OpType type)
            throws Exception {
        cluster.admin()
                .incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(entry, type))))
                .all()
                .get();
    }

    private static Optional<String> value(TestCluster cluster, int nodeId, String key) throws Exception {
        return Optional.ofNullable(entry(cluster, nodeId, key).value());
    }

    private static ConfigEntry entry(TestCluster cluster, int nodeId, String key) throws Exception {
        ConfigResource broker = Configs.broker(nodeId);
        var configs = cluster.admin().describeConfigs(List.of(broker)).all().get();
        return Objects.requireNonNull(configs.get(broker)).get(key);
    }

    /** Two deletions in a row show that a whole retention check has run. */
    private static void assertRetentionBetween(TestCluster cluster, int broker, int keptDays, int deletedDays)
            throws Exception {
        String topic = "aged-" + broker + "-" + keptDays + "-" + deletedDays;
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic(topic, Map.of(0, List.of(broker), 1, List.of(broker), 2, List.of(broker)))
                                .configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int partition : List.of(0, 1, 2)) {
                long age =
                        Duration.ofDays(partition == 0 ? keptDays : deletedDays).toMillis();
                producer.send(new ProducerRecord<>(topic, partition, System.currentTimeMillis() - age, "key", "value"))
                        .get();
                if (partition > 0) {
                    Await.until(() -> assertThat(logStart(cluster, topic, partition))
                            .as(topic)
                            .isOne());
                }
            }
        }
        assertThat(logStart(cluster, topic, 0)).as(topic).isZero();
    }

    private static long logStart(TestCluster cluster, String topic, int index) throws Exception {
        TopicPartition partition = new TopicPartition(topic, index);
        return cluster.admin()
                .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
