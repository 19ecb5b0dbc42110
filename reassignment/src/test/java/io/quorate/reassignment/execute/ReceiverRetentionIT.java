// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.error.RefusedException;
import io.quorate.fixture.OldRecords;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 keeps 30 days, and has records that are ten days old. Broker 2 joins with seven days. */
@Tag("full")
class ReceiverRetentionIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final ReassignmentGoal MOVE = new ReassignmentGoal.MoveTopics(Set.of(OldRecords.TOPIC), Set.of(2));
    private static final DurabilityPolicy TWO = DurabilityPolicy.builder()
            .replicationFactor(2)
            .minInSyncReplicas(1)
            .controllers(1)
            .build();

    @ParameterizedTest
    @ValueSource(strings = {"4.4.0", "2.6.3"})
    void recordsAreLostOnlyWithConsentAndEachRemedyKeepsThem(String release) throws Exception {
        TestClusterBuilder one = TestCluster.builder().version(release).nodes(1);
        if (release.startsWith("2.")) {
            one.layout(Layout.ZOOKEEPER);
        }
        OldRecords.BROKER_PROPERTIES.forEach(one::property);
        try (TestCluster cluster = one.start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords old = OldRecords.on(cluster);
            cluster.addNode(NodeSpec.broker(2).withProperty("log.retention.hours", "168"));
            Everywhere.await(cluster.admin(), ClusterConditions.brokersOnline(Set.of(1, 2)));
            Reassignments moves = Reassignments.of(quorate);
            assertRefused(quorate, "Set log.retention.hours=720 in its file and restart it");

            cluster.stop(2);
            cluster.configure(2, Map.of("log.retention.hours", "720"), Set.of());
            cluster.start(2);
            Everywhere.await(cluster.admin(), ClusterConditions.brokersOnline(Set.of(1, 2)));
            assertThat(moves.plan(MOVE).describe()).doesNotContain("delete records");

            if (release.startsWith("2.")) {
                setDynamically(cluster, "message.max.bytes", "2000000");
                assertRefused(quorate, "KAFKA-17584");
            }

            // As a durability run pins a broker's own time on Kafka 2.6 to 3.8.
            setDynamically(cluster, "604800000");
            assertRefused(quorate, "Set log.retention.ms=2592000000 ", " as its dynamic config");
            setDynamically(cluster, "2592000000");
            moves.start(moves.plan(MOVE)).await(LIMIT).requireSuccess();
            old.assertKept();

            moves.start(moves.plan(new ReassignmentGoal.MoveTopics(Set.of(OldRecords.TOPIC), Set.of(1))))
                    .await(LIMIT)
                    .requireSuccess();
            setDynamically(cluster, "604800000");
            String allowed = moves.plan(ReassignmentRequest.builder(MOVE)
                            .allowDataLossOn(Set.of(2))
                            .build())
                    .toJson();
            moves.start(moves.restorePlan(allowed)).await(LIMIT).requireSuccess();
            old.assertDeleted();
        }
    }

    @Test
    void aSizeLimitEndangersRecordsWithoutTimestampsUntilTheyArePurged() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2).withProperty("log.retention.bytes", "100000"))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig());
                var producer =
                        new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(OldRecords.TOPIC, Map.of(0, List.of(1)))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(OldRecords.TOPIC, "x".repeat(500_000)) {
                        @Override
                        public Long timestamp() {
                            return -1L;
                        }
                    })
                    .get();
            Everywhere.await(cluster.admin(), ClusterConditions.topicsExist(Set.of(OldRecords.TOPIC)));
            Reassignments moves = Reassignments.of(quorate);

            assertThat(moves.plan(MOVE).isExecutable()).isFalse();
            cluster.admin()
                    .deleteRecords(Map.of(new TopicPartition(OldRecords.TOPIC, 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            assertThat(moves.plan(MOVE).isExecutable()).isTrue();
        }
    }

    @Test
    void neitherAStepNorARollbackHandsTheLeadToABrokerThatKeepsLess() throws Exception {
        TestClusterBuilder four = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .node(NodeSpec.broker(4))
                .property("auto.leader.rebalance.enable", "false");
        OldRecords.BROKER_PROPERTIES.forEach(four::property);
        try (TestCluster cluster = four.start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords.on(cluster);
            // Broker 1 leads, and broker 2 is preferred, as after its restart.
            reassignAndAwait(cluster, List.of(1));
            reassignAndAwait(cluster, List.of(2, 1));
            setDynamically(cluster, "604800000");
            List<Integer> firstReplicas = new CopyOnWriteArrayList<>();
            CompletableFuture<ReassignmentExecution> running = new CompletableFuture<>();
            Reassignments moves = Reassignments.of(quorate).listener(event -> {
                if (event instanceof ReassignmentEvent.MovesStarted started) {
                    started.moves().forEach(step -> firstReplicas.add(step.to().getFirst()));
                } else if (event instanceof ReassignmentEvent.MoveSettled) {
                    running.join().cancel();
                }
            });
            long tenDaysAgo = System.currentTimeMillis() - Duration.ofDays(10).toMillis();
            // A partition that one fetch can copy would move in a single step.
            try (var producer =
                    new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < 10; i++) {
                    producer.send(new ProducerRecord<>(OldRecords.TOPIC, 0, tenDaysAgo, null, "x".repeat(500_000)))
                            .get();
                }
            }

            running.complete(moves.start(moves.plan(
                    ReassignmentGoal.explicitTarget(TargetReplicas.of(OldRecords.TOPIC, 0, List.of(3, 4))))));

            assertThat(running.join().await(LIMIT).describe()).contains("not rolled back to [2, 1]", "Broker 2");
            assertThat(firstReplicas).containsExactly(1, 3);
            var first = new TopicPartition(OldRecords.TOPIC, 0);
            assertThat(cluster.admin()
                            .listOffsets(Map.of(first, OffsetSpec.earliest()))
                            .partitionResult(first)
                            .get()
                            .offset())
                    .isZero();
        }
    }

    /** Gives the first partition of the old records these replicas, and waits until all of them are in sync. */
    private static void reassignAndAwait(TestCluster cluster, List<Integer> replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(replicas));
        cluster.admin()
                .alterPartitionReassignments(Map.of(new TopicPartition(OldRecords.TOPIC, 0), target))
                .all()
                .get();
        Await.until(() -> assertThat(cluster.admin()
                        .describeTopics(List.of(OldRecords.TOPIC))
                        .allTopicNames()
                        .get()
                        .values())
                .flatMap(topic -> topic.partitions().getFirst().isr())
                .map(Node::id)
                .containsExactlyInAnyOrderElementsOf(replicas));
    }

    /** Plans from a snapshot have seen no records, so they are refused only when they are restored or started. */
    private static void assertRefused(Quorate quorate, String... remedy) {
        Reassignments moves = Reassignments.of(quorate);
        ReassignmentPlan move = ReassignmentPlanner.plan(quorate.observe(), ReassignmentRequest.of(MOVE));
        DurabilityPlan grow = DurabilityPlanner.targeting(TWO).plan(quorate.observe());
        assertThat(List.of(
                        moves.plan(MOVE),
                        moves.plan(TWO),
                        moves.restorePlan(move.toJson()),
                        moves.restoreDurabilityPlan(grow.toJson())))
                .allSatisfy(plan -> {
                    assertThat(plan.isExecutable()).isFalse();
                    assertThat(plan.describe()).contains("Broker 2").contains(remedy);
                });
        assertThatThrownBy(() -> moves.start(move))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(remedy);
        assertThatThrownBy(() -> moves.start(grow))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(remedy);
    }

    private static void setDynamically(TestCluster cluster, String millis) throws Exception {
        setDynamically(cluster, "log.retention.ms", millis);
    }

    private static void setDynamically(TestCluster cluster, String key, String value) throws Exception {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
        var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(broker, List.of(set)))
                .all()
                .get();
        Await.until(() -> assertThat(cluster.admin()
                        .describeConfigs(List.of(broker))
                        .all()
                        .get()
                        .values())
                .map(config -> config.get(key).value())
                .containsExactly(value));
    }
}
