// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthStatus;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Recovery;
import io.quorate.time.internal.ManualTime;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real Kafka Connect and Flink, each in its own JVM. Their jars are downloaded only when this test runs. */
@Tag("full")
@Timeout(900)
class ConnectAndFlinkIT {
    private static final Duration RUN = Duration.ofMinutes(5);

    @Test
    void growingToThreeBrokersAndRestartingThemLosesNothingAndRaisesNoFalseAlarm(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .quorum(Quorum.DYNAMIC)
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .startTimeout(RUN)
                        .property("transaction.max.timeout.ms", "3600000")
                        .start();
                Pipeline pipeline = new Pipeline(cluster, directory)) {
            cluster.admin()
                    .createTopics(List.of(
                            new NewTopic(Pipeline.INPUT, 1, (short) 1), new NewTopic(Pipeline.OUTPUT, 1, (short) 1)))
                    .all()
                    .get();
            pipeline.start();
            pipeline.assertFlowing();
            assertFlinksTransactionIsNotOverdue(cluster.admin());

            cluster.addNode(NodeSpec.combined(2));
            cluster.addNode(NodeSpec.combined(3));
            Recovery.of(cluster).await(RUN);
            try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
                Reassignments moves = Reassignments.of(quorate);
                moves.start(moves.plan(DurabilityPolicy.builder().build()))
                        .await(RUN)
                        .requireSuccess();
                awaitThreeReplicasInSync(cluster.admin());
                pipeline.assertFlowing();
                assertNoAlarm(quorate.health());

                Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
                upgrades.start(upgrades.plan(UpgradeRequest.restart().build()))
                        .await(RUN)
                        .requireSuccess();
                pipeline.assertFlowing();
            }
            pipeline.restartWorker();

            List<String> lines = pipeline.drain();
            assertThat(readOutput(cluster)).isEqualTo(lines);
            assertIdleGroupsRaiseNoAlarm(cluster);
        }
    }

    /** Half an hour is beyond Kafka's default limit, and within Flink's timeout. */
    private static void assertFlinksTransactionIsNotOverdue(Admin admin) throws Exception {
        var later = OpenTransactions.builder(admin)
                .topics(Pipeline.OUTPUT::equals)
                .time(ManualTime.startingAt(Instant.now().plus(Duration.ofMinutes(30))))
                .build();
        List<OpenTransaction> reported = new ArrayList<>();
        // Until one transaction has been open throughout an observation.
        Await.until(() -> {
            List<Long> open = openTransactionStarts(admin);
            reported.addAll(later.observe().value().orElseThrow());
            assertThat(openTransactionStarts(admin)).isNotEmpty().isEqualTo(open);
        });
        assertThat(reported).isEmpty();
    }

    private static List<Long> openTransactionStarts(Admin admin) throws Exception {
        TopicPartition output = new TopicPartition(Pipeline.OUTPUT, 0);
        return admin.describeProducers(List.of(output)).partitionResult(output).get().activeProducers().stream()
                .flatMap(producer ->
                        producer.currentTransactionStartOffset().stream().boxed())
                .toList();
    }

    private static void assertIdleGroupsRaiseNoAlarm(TestCluster cluster) throws Exception {
        awaitOnlyAMarkerBehind(cluster.admin(), Pipeline.FLINK_GROUP, Pipeline.INPUT);
        awaitOnlyAMarkerBehind(cluster.admin(), Pipeline.SINK_GROUP, Pipeline.OUTPUT);
        try (HealthMonitor monitor = HealthMonitor.builder(cluster.clientConfig())
                .pollInterval(Duration.ofMillis(300))
                .start()) {
            // A group's status needs a full window of reads.
            Set<Instant> reads = new HashSet<>();
            Await.until(() -> {
                monitor.latest().flatMap(HealthSnapshot::groupsReadAt).ifPresent(reads::add);
                assertThat(reads).hasSizeGreaterThan(15);
            });
            var snapshot = monitor.latest().orElseThrow();
            assertNoAlarm(snapshot.health());
            assertThat(snapshot.groups().orElse(Map.of()))
                    .containsKeys(Pipeline.FLINK_GROUP, Pipeline.SINK_GROUP)
                    .allSatisfy((name, group) -> assertThat(group.status().isAlarming())
                            .as(group.describe())
                            .isFalse());
        }
    }

    private static void awaitOnlyAMarkerBehind(Admin admin, String group, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        Await.until(() -> {
            long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            assertThat(admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .hasEntrySatisfying(
                            partition,
                            commit -> assertThat(commit.offset()).as(group).isBetween(end - 1, end));
        });
    }

    /** The disk of the machine may really be filling. */
    private static void assertNoAlarm(ClusterHealth health) {
        assertThat(health.findings())
                .as(health.describe())
                .allMatch(finding ->
                        finding.status() == HealthStatus.HEALTHY || finding.id().equals("log-dirs-filling"));
    }

    private static void awaitThreeReplicasInSync(Admin admin) throws Exception {
        var topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        assertThat(topics).contains("connect-configs", "__transaction_state");
        Await.until(() -> assertThat(
                        admin.describeTopics(topics).allTopicNames().get().values())
                .flatMap(topic -> topic.partitions())
                .allMatch(partition -> partition.isr().size() == 3));
    }

    private static List<String> readOutput(TestCluster cluster) throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition output = new TopicPartition(Pipeline.OUTPUT, 0);
            consumer.assign(List.of(output));
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                assertThat(consumer.currentLag(output)).hasValue(0);
            });
        }
        return values;
    }
}
