// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restart of broker 1 while it copies replicas between its log dirs. */
@Tag("full")
class RestartDuringCopyIT {
    private static final int RECORDS = 30;
    private static final UpgradeRequest RESTART = UpgradeRequest.restart()
            .onlyNodes(Set.of(1))
            .policy(new RestartPolicy(
                    SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of("single")))
            .build();

    @Test
    void onKafka38OnlyTheCopyOfAnOnlyReplicaHoldsTheRestart() throws Exception {
        try (TestCluster cluster = start("3.8.0")) {
            var _ = startCopy(cluster, "replicated", List.of(1, 2));
            String source = startCopy(cluster, "single", List.of(1));
            OptionalLong process = cluster.node(1).pid();
            Upgrades upgrades = upgrades(cluster);

            UpgradeResult held = upgrades.gateTimeout(Duration.ofSeconds(3))
                    .start(upgrades.plan(RESTART))
                    .await(Duration.ofMinutes(4));

            assertThat(held.describe())
                    .contains("BLOCKED", "single-0", "can lose records")
                    .doesNotContain("replicated-0");
            assertThat(cluster.node(1).pid()).isEqualTo(process);

            move(cluster, "single", source);
            assertThat(replica(cluster, "replicated").getFutureReplicaLogDir()).isNotNull();
            assertRestarts(cluster, upgrades);
        }
    }

    @Test
    void laterReleasesAreRestartedDuringTheCopy() throws Exception {
        try (TestCluster cluster = start("3.9.2")) {
            var _ = startCopy(cluster, "single", List.of(1));

            assertRestarts(cluster, upgrades(cluster));
        }
    }

    private static void assertRestarts(TestCluster cluster, Upgrades upgrades) throws Exception {
        OptionalLong process = cluster.node(1).pid();
        upgrades.start(upgrades.plan(RESTART)).await(Duration.ofMinutes(4)).requireSuccess();

        assertThat(cluster.node(1).pid()).isNotEqualTo(process);
        TopicPartition single = new TopicPartition("single", 0);
        assertThat(cluster.admin()
                        .listOffsets(Map.of(single, OffsetSpec.latest()))
                        .partitionResult(single)
                        .get()
                        .offset())
                .isEqualTo(RECORDS);
    }

    private static TestCluster start(String release) {
        return TestCluster.builder()
                .version(release)
                .node(NodeSpec.broker(1))
                .node(NodeSpec.combined(2))
                .logDirs(2)
                .property("min.insync.replicas", "1")
                .property("broker.session.timeout.ms", "9000")
                .start();
    }

    private static Upgrades upgrades(TestCluster cluster) {
        return Upgrades.of(
                Quorate.using(cluster.admin()), new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
    }

    /** Starts a copy that takes minutes, and returns the log dir that it leaves. */
    private static String startCopy(TestCluster cluster, String topic, List<Integer> replicas) throws Exception {
        ConfigEntry throttle = new ConfigEntry("replica.alter.log.dirs.io.max.bytes.per.second", "1");
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(throttle, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[900_000])).get();
            }
        }
        String source = replica(cluster, topic).getCurrentReplicaLogDir();
        String target = cluster.node(1).logDirs().stream()
                .map(Path::toString)
                .filter(dir -> !dir.equals(source))
                .findFirst()
                .orElseThrow();
        move(cluster, topic, target);
        Await.until(() ->
                assertThat(replica(cluster, topic).getFutureReplicaLogDir()).isEqualTo(target));
        return source;
    }

    private static void move(TestCluster cluster, String topic, String logDir) throws Exception {
        cluster.admin()
                .alterReplicaLogDirs(Map.of(new TopicPartitionReplica(topic, 0, 1), logDir))
                .all()
                .get();
    }

    private static ReplicaLogDirInfo replica(TestCluster cluster, String topic) throws Exception {
        TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
        return Objects.requireNonNull(cluster.admin()
                .describeReplicaLogDirs(List.of(replica))
                .all()
                .get()
                .get(replica));
    }
}
