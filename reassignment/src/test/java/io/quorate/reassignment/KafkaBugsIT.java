// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.Quorate;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plan names a bug exactly where the brokers show it, and its remedy works. */
@Tag("full")
class KafkaBugsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @ParameterizedTest
    @CsvSource({"3.3.2, true", "3.8.0, false"})
    void aPlanNamesTheBugsThatItsBrokersHave(String release, boolean affected) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version(release)
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .logDirs(2)
                .property("min.insync.replicas", "1")
                .property("log.retention.check.interval.ms", "500")
                .property("log.initial.task.delay.ms", "100")
                .property("replication.quota.window.num", "2")
                .property("alter.log.dirs.replication.quota.window.num", "2")
                .startTimeout(Duration.ofMinutes(3))
                .start()) {
            Reassignments moves =
                    Reassignments.of(Quorate.using(cluster.admin())).throttle(DataRate.ofMegabytesPerSecond(1));
            cancelAMove(cluster, moves, affected);
            changeTheLeaderDuringALogDirMove(cluster, moves, affected);
            assertThatThrownBy(() -> moves.unregister(3)).hasMessageContaining("Unregistering needs KRaft");
        }
    }

    /** KAFKA-9087. A broker makes one copy at a time, so the second is still empty at the restart. */
    @Test
    void aCopyThatARestartStallsIsReportedAndItsRemedyWorks() throws Exception {
        try (TestCluster cluster =
                TestCluster.builder().version("2.6.3").nodes(2).logDirs(2).start()) {
            List<String> topics = List.of("first", "second");
            List<TargetReplicas> targets = new ArrayList<>();
            for (String topic : topics) {
                create(cluster, topic, List.of(1), 10);
                targets.add(new TargetReplicas(topic, 0, List.of(1), List.of(otherLogDir(cluster, topic))));
            }
            ReassignmentGoal goal = ReassignmentGoal.explicitTarget(targets.toArray(TargetReplicas[]::new));
            Quorate quorate = Quorate.using(cluster.admin());
            Reassignments moves = Reassignments.of(quorate);
            List<String> heard = new CopyOnWriteArrayList<>();
            DataRate crawl = DataRate.ofBytesPerSecond(100_000);

            try (ReassignmentExecution run = ReassignmentExecutor.builder(quorate)
                    .lowestThrottle(crawl)
                    .throttle(crawl)
                    .stallWarningAfter(Duration.ofSeconds(15))
                    .listener(event -> heard.add(event.describe()))
                    .build()
                    .start(moves.plan(goal))) {
                for (String topic : topics) {
                    await(() -> logs(cluster, 1, topic).stream().anyMatch(ReplicaInfo::isFuture));
                }
                cluster.stop(1);
                cluster.start(1);
                run.throttle(DataRate.ofMegabytesPerSecond(100));
                await(() -> contentOf(cluster.node(1).logFile().toFile()).contains("Offset mismatch"));
                await(() -> heard.toString().contains("offset mismatch before Kafka 3.5"));
                run.cancel();
                assertThat(run.await(PATIENCE).describe()).startsWith("CANCELLED");
            }
            cluster.stop(1);
            cluster.start(1);
            Everywhere.await(cluster.admin(), ClusterConditions.everyIsrFull(topics::contains));
            try (ReassignmentExecution run = moves.start(moves.plan(goal))) {
                run.await(PATIENCE).requireSuccess();
            }

            for (TargetReplicas target : targets) {
                assertThat(directory(cluster, 1, target.topic()).orElseThrow())
                        .hasParent(Path.of(target.logDirs().getFirst()));
                assertThat(logs(cluster, 1, target.topic())).singleElement().matches(log -> log.size() > 10_000_000);
            }
        }
    }

    private static String otherLogDir(TestCluster cluster, String topic) {
        return cluster.node(1).logDirs().stream()
                .filter(dir -> !Files.exists(dir.resolve(topic + "-0")))
                .findFirst()
                .orElseThrow()
                .toString();
    }

    private static void cancelAMove(TestCluster cluster, Reassignments moves, boolean affected) throws Exception {
        create(cluster, "cancelled", List.of(1), 40);
        ReassignmentPlan plan =
                moves.plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("cancelled", 0, List.of(2))));
        assertThat(plan.describe().contains("KAFKA-13972")).isEqualTo(affected);
        try (ReassignmentExecution run = moves.start(plan)) {
            await(() -> logs(cluster, 2, "cancelled").stream().anyMatch(log -> log.size() > 0));
            run.cancel();
            assertThat(run.await(PATIENCE).describe()).startsWith("CANCELLED");
        }
        if (affected) {
            cluster.stop(2);
            Path copy = directory(cluster, 2, "cancelled").orElseThrow();
            Files.move(copy, cluster.directory().resolve("removed"));
            cluster.start(2);
        }
        await(() -> directory(cluster, 2, "cancelled").isEmpty());
    }

    private static void changeTheLeaderDuringALogDirMove(TestCluster cluster, Reassignments moves, boolean affected)
            throws Exception {
        create(cluster, "moved", List.of(2, 1), 40);
        String target = otherLogDir(cluster, "moved");
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.explicitTarget(
                new TargetReplicas("moved", 0, List.of(2, 1), List.of(TargetReplicas.ANY_LOG_DIR, target))));
        assertThat(plan.describe().contains("KAFKA-16709")).isEqualTo(affected);
        try (ReassignmentExecution run = moves.start(plan)) {
            await(() -> logs(cluster, 1, "moved").stream().anyMatch(log -> log.isFuture() && log.size() > 0));
            cluster.stop(2);
            cluster.start(2);
            run.throttle(DataRate.ofMegabytesPerSecond(100));
            assertThat(run.await(PATIENCE).describe()).contains("1 of 1 log dir move confirmed");
        }
        expire(cluster, "moved");
        if (affected) {
            // The control: retention still runs for the broker's other partitions.
            expire(cluster, "cancelled");
            await(() -> isEmpty(cluster, "cancelled"));
            assertThat(isEmpty(cluster, "moved")).isFalse();
            cluster.stop(1);
            cluster.start(1);
        }
        await(() -> isEmpty(cluster, "moved"));
    }

    static void create(TestCluster cluster, String topic, List<Integer> replicas, int megabytes) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                .all()
                .get();
        write(cluster, topic, megabytes);
    }

    static void write(TestCluster cluster, String topic, int megabytes) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 2 * megabytes; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[500_000])).get();
            }
        }
    }

    static void expire(TestCluster cluster, String topic) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    private static Optional<Path> directory(TestCluster cluster, int broker, String topic) {
        return cluster.node(broker).logDirs().stream()
                .map(dir -> dir.resolve(topic + "-0"))
                .filter(Files::exists)
                .findFirst();
    }

    static boolean isEmpty(TestCluster cluster, String topic) throws Exception {
        return logs(cluster, 1, topic).stream().anyMatch(log -> log.size() == 0);
    }

    static List<ReplicaInfo> logs(TestCluster cluster, int broker, String topic) throws Exception {
        return cluster.admin().describeLogDirs(List.of(broker)).allDescriptions().get().values().stream()
                .flatMap(dirs -> dirs.values().stream())
                .flatMap(dir -> Optional.ofNullable(dir.replicaInfos().get(new TopicPartition(topic, 0))).stream())
                .toList();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            Thread.sleep(250);
        }
    }
}
