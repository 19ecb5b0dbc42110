// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last broker lets the quorum take over, and from then on crashes whenever it runs in migration mode. */
@Tag("full")
class StrandedBrokerIT {
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final String STATE_METRIC = "kafka.controller:type=KafkaController,name=ZkMigrationState";

    private final ScheduledExecutorService crashes = Executors.newSingleThreadScheduledExecutor();

    private TestCluster cluster;
    private Quorate quorate;
    private Upgrades upgrades;
    private ZooKeeperMigration migration;
    private MigrationPlan plan;
    private int last;
    private Map<String, String> zooKeeperSettings;
    private Future<?> crashing;
    private boolean isCopied;

    @BeforeEach
    void strandTheLastBroker() throws Exception {
        cluster = TestCluster.builder()
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .startTimeout(LIMIT)
                .start();
        quorate = Quorate.connect(cluster.clientConfig());
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 2, (short) 2).configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        assertEachPartitionWritesAt(cluster, 0);
        TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
        upgrades = Upgrades.of(quorate, nodes, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO);
        migration = new TestClusterMigration(cluster, nodes, 1).using(upgrades);
        plan = migration.plan();
        last = plan.survey().cluster().zookeeperController().orElseThrow();
        zooKeeperSettings = Map.copyOf(cluster.properties(last));
        crashing = crashes.scheduleWithFixedDelay(() -> crashIfMigrating(cluster, last), 0, 200, TimeUnit.MILLISECONDS);

        UpgradeResult started = migration.start(plan).await(LIMIT);

        assertThat(started.describe()).contains("BLOCKED", "keeps the settings of migration mode");
        assertThat(cluster.properties(last)).containsKey(MigrationSettings.FLAG);
    }

    @AfterEach
    void stop() {
        crashes.shutdownNow();
        try {
            quorate.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void itIsNotRevertedAndTheRollbackHandsOverWithoutIt() throws Exception {
        migration.rollBack(plan).await(LIMIT).requireSuccess();

        assertBothBrokersWorkInZooKeeperMode();
    }

    @Test
    void afterTheRunWasAbandonedTheRollbackWorksOnceThatBrokerRunsInZooKeeperMode() throws Exception {
        assertThat(upgrades.abandon("enough")).isPresent();
        Set<String> addedKeys = new HashSet<>(cluster.properties(last).keySet());
        addedKeys.removeAll(zooKeeperSettings.keySet());
        cluster.stop(last);
        cluster.configure(last, zooKeeperSettings, addedKeys);
        cluster.launch(last);

        migration.rollBack(plan).await(LIMIT).requireSuccess();

        assertBothBrokersWorkInZooKeeperMode();
    }

    private void assertBothBrokersWorkInZooKeeperMode() throws Exception {
        assertThat(crashing).isNotDone();
        assertThat(cluster.properties(last)).doesNotContainKey(MigrationSettings.FLAG);
        assertEachPartitionWritesAt(cluster, 1);
        assertThat(cluster.admin()
                        .describeTopics(List.of("orders"))
                        .allTopicNames()
                        .get()
                        .values())
                .flatMap(topic -> topic.partitions())
                .allMatch(partition -> partition.isr().size() == 2);
    }

    private void crashIfMigrating(TestCluster cluster, int broker) {
        cluster.node(broker).pid().ifPresent(pid -> {
            if (cluster.properties(broker).containsKey(MigrationSettings.FLAG)) {
                isCopied = isCopied
                        || cluster.node(101).metric(STATE_METRIC, "Value").orElse(-1) == 1;
                if (isCopied) {
                    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
                }
            }
        });
    }

    private static void assertEachPartitionWritesAt(TestCluster cluster, long offset) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 2; partition++) {
                assertThat(producer.send(new ProducerRecord<>("orders", partition, "key", "a book"))
                                .get()
                                .offset())
                        .isEqualTo(offset);
            }
        }
    }
}
