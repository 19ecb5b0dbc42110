// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.error.RefusedException;
import io.quorate.error.StillRunningException;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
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
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the settings of a restart do to real brokers. */
class RestartSettingsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final RestartPolicy OUTAGE =
            new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of());

    private static TestClusterBuilder nodes(int count) {
        return TestCluster.builder().nodes(count).property("broker.session.timeout.ms", "9000");
    }

    private static Upgrades upgrades(TestCluster cluster, BrokerLifecycle lifecycle) {
        return Upgrades.of(Quorate.using(cluster.admin()), lifecycle, new MemoryUpgradeJournal());
    }

    private static UpgradeRequest.Builder setting(String key, String value) {
        return UpgradeRequest.restart().policy(OUTAGE).change(ConfigChange.setting(key, value));
    }

    private static void writeOldRecords(TestCluster cluster, int replicas) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) replicas)))
                .all()
                .get();
        long time = Instant.now().minus(Duration.ofDays(3)).toEpochMilli();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(ORDERS.topic(), 0, time, "key", "paid"))
                    .get();
        }
    }

    private static long logStart(TestCluster cluster) throws Exception {
        return Objects.requireNonNull(cluster.admin()
                        .listOffsets(Map.of(ORDERS, OffsetSpec.earliest()))
                        .all()
                        .get()
                        .get(ORDERS))
                .offset();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"2.6.3", "3.9.2"})
    void aThrottleListWithWhichNoBrokerStartsBlocksTheRestart(String release) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version(release)
                .layout(Layout.ZOOKEEPER)
                .nodes(1)
                .start()) {
            writeOldRecords(cluster, 1);
            Upgrades upgrades = upgrades(cluster, new TestClusterLifecycle(cluster));
            UpgradeRequest restart = UpgradeRequest.restart().policy(OUTAGE).build();

            alterThrottleList(cluster, OpType.SET);
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> upgrades.start(upgrades.plan(restart)))
                    .withMessageContaining("topic orders has a malformed");
            alterThrottleList(cluster, OpType.DELETE);
            upgrades.start(upgrades.plan(restart)).await(Proof.ENOUGH).requireSuccess();

            alterThrottleList(cluster, OpType.SET);
            cluster.stop(1);
            assertThatExceptionOfType(RuntimeException.class).isThrownBy(() -> cluster.start(1));
            assertThat(cluster.node(1).logFile()).content().contains("Fatal error during KafkaServer startup");
        }
    }

    private static void alterThrottleList(TestCluster cluster, OpType type) throws Exception {
        ConfigEntry list = new ConfigEntry("leader.replication.throttled.replicas", ",0:1");
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, ORDERS.topic()),
                        List.of(new AlterConfigOp(list, type))))
                .all()
                .get();
    }

    @Test
    void oldRecordsAreDeletedOnlyWithConsent() throws Exception {
        try (TestCluster cluster = nodes(1).property("log.retention.check.interval.ms", "200")
                .property("log.initial.task.delay.ms", "100")
                .start()) {
            writeOldRecords(cluster, 1);
            Upgrades upgrades = upgrades(cluster, new TestClusterLifecycle(cluster));
            UpgradeRequest.Builder shorter = setting("log.retention.hours", "24");

            assertThat(upgrades.plan(setting("log.retention.hours", "96").build())
                            .isExecutable())
                    .isTrue();
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> upgrades.start(upgrades.plan(shorter.build())))
                    .withMessageContainingAll("data-loss FAILED", "Topics: orders");
            // A survey that was read without the request has no ages, so the run reads them.
            UpgradePlan blind = UpgradePlanner.targeting(shorter.build())
                    .plan(UpgradeObserver.builder(Quorate.using(cluster.admin()))
                            .build()
                            .observe());
            assertThat(upgrades.start(blind).await(Proof.ENOUGH).describe()).contains("BLOCKED", "data-loss FAILED");
            assertThat(logStart(cluster)).isZero();

            assertThat(upgrades.plan(setting("message.max.bytes", "1048576").build())
                            .describe())
                    .contains("Preflight: passed", "would be rejected (topic orders)");

            UpgradePlan filed = upgrades.plan(shorter.build());
            UpgradePlan approved = upgrades.plan(
                    shorter.override(PreflightCheck.DATA_LOSS, "exported").build());
            assertThat(filed.previousSettings()).containsOnlyKeys("1/log.retention.hours");
            approved.requireSameAs(filed.toJson());
            // The ticket of a blocked plan may lack previous values.
            approved.requireSameAs(UpgradePlanBuilder.copyOf(filed)
                    .previousSettings(Map.of())
                    .build()
                    .toJson());
            upgrades.start(approved).await(Proof.ENOUGH).requireSuccess();

            Await.until(() -> assertThat(logStart(cluster)).isOne());
        }
    }

    @Test
    @Tag("full")
    void aRollbackRestoresAReferenceAndKeepsLaterEdits(@TempDir Path directory) throws Exception {
        String key = "num.replica.fetchers";
        String reference = "${file:" + Files.writeString(directory.resolve("site"), "fetchers=2\n") + ":fetchers}";
        try (TestCluster cluster = nodes(1).property("config.providers", "file")
                .property("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider")
                .property(key, reference)
                .start()) {
            Upgrades upgrades = upgrades(cluster, new TestClusterLifecycle(cluster));
            UpgradePlan plan = upgrades.plan(setting(key, "4").build());
            upgrades.start(plan).await(Proof.ENOUGH).requireSuccess();
            cluster.configure(1, Map.of("num.io.threads", "3"), Set.of());

            upgrades.rollBack(plan).await(Proof.ENOUGH).requireSuccess();

            assertThat(cluster.properties(1)).containsEntry(key, reference).containsEntry("num.io.threads", "3");
        }
    }

    @Tag("full")
    @Test
    void anAuthorizerThatDeniesTheClientsIsReverted() throws Exception {
        try (TestCluster cluster = nodes(3).start()) {
            writeOldRecords(cluster, 3);
            Upgrades upgrades = upgrades(cluster, new TestClusterLifecycle(cluster));
            UpgradePlan plan = upgrades.plan(UpgradeRequest.restart()
                    .change(ConfigChange.of(
                            Map.of(
                                    "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                    "super.users", "User:admin"),
                            Set.of()))
                    .build());

            UpgradeResult result = upgrades.start(plan).await(Proof.ENOUGH);

            assertThat(result.describe()).contains("BLOCKED", "denies this client", "previous settings again");
            for (int node = 1; node <= 3; node++) {
                assertThat(cluster.properties(node)).doesNotContainKey("authorizer.class.name");
            }
            assertThat(logStart(cluster)).isZero();
        }
    }

    /** The broker finds no mark of a clean shutdown, and its recovery then waits for a file that is a named pipe, as it would for a slow disk. */
    @Tag("full")
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aLogRecoveryThatOutlastsTheNodeTimeoutIsWaitedFor() throws Exception {
        try (TestCluster cluster = nodes(3).start()) {
            writeOldRecords(cluster, 3);
            Path slow = cluster.node(2).logDirs().getFirst().resolve("orders-0/leader-epoch-checkpoint");
            CompletableFuture<byte[]> content = new CompletableFuture<>();
            BrokerLifecycle real = new TestClusterLifecycle(cluster);
            BrokerLifecycle crashing = (BrokerLifecycle) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                        if (method.getName().equals("start")) {
                            Files.delete(cluster.node(2).logDirs().getFirst().resolve(".kafka_cleanshutdown"));
                            content.complete(Files.readAllBytes(slow));
                            Files.delete(slow);
                            assertThat(new ProcessBuilder("mkfifo", slow.toString())
                                            .start()
                                            .waitFor())
                                    .isZero();
                        }
                        return method.invoke(real, arguments);
                    });
            Duration nodeTimeout = Duration.ofSeconds(25);
            Upgrades upgrades = upgrades(cluster, crashing).nodeTimeout(nodeTimeout);

            try (UpgradeExecution run = upgrades.start(
                    upgrades.plan(UpgradeRequest.restart().onlyNodes(Set.of(2)).build()))) {
                byte[] checkpoint = content.get(2, TimeUnit.MINUTES);
                assertThatExceptionOfType(StillRunningException.class)
                        .isThrownBy(() -> run.await(nodeTimeout.multipliedBy(2)).requireSuccess());
                Path pipe = Files.createLink(cluster.node(2).logFile().resolveSibling("pipe"), slow);
                Files.delete(slow);
                Files.write(slow, checkpoint);
                Files.write(pipe, checkpoint);

                assertThat(run.await(Proof.ENOUGH).outcome()).isEqualTo(Outcome.FINISHED);
            }
        }
    }
}
