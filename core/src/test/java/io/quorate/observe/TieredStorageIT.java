// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.cluster.TieredPartition;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthStatus;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with Kafka's own {@code LocalTieredStorage}, whose directory is taken away and given back. */
@CanIgnoreReturnValue
@Tag("full")
class TieredStorageIT {
    private static final String RELEASE = System.getProperty("quorate.tiered.release", "4.4.0");
    private static final int MIB = 1 << 20;
    private static final Map<String, Map<String, String>> RETENTION = Map.of(
            "by-size", Map.of("local.retention.bytes", String.valueOf(MIB)),
            "by-time", Map.of("local.retention.ms", "60000"),
            "within", Map.of());
    private static final HealthPolicy ANY_DISK =
            HealthPolicy.builder().usable(0, 0).build();

    @Test
    void uploadsThatFailBlockRetentionUntilTheStorageIsBack(@TempDir Path directory) throws IOException {
        Path remote = Files.createDirectory(directory.resolve("remote"));
        try (TestCluster cluster = cluster(remote);
                Live live = new Live(cluster)) {
            Quorate quorate = Quorate.using(live.admin());
            createTopics(live);
            assertThat(until(quorate, all -> true))
                    .allMatch(one -> one.offsets().pending() == 0);
            write(cluster, 35);
            until(
                    quorate,
                    all -> all.stream().allMatch(one -> one.offsets().firstPending() >= 30)
                            && all.get(1).offsets().localStart() == 35);
            assertThat(quorate.health(ANY_DISK).findingIds()).doesNotContain("uploads-behind", "not-observed");

            Files.move(remote, directory.resolve("away"));
            Files.createFile(remote);
            write(cluster, 60);

            assertBehind(cluster, quorate);

            Files.delete(remote);
            Files.move(directory.resolve("away"), remote);
            until(
                    quorate,
                    all -> all.stream().noneMatch(TieredPartition::isBehind)
                            && all.get(1).offsets().localStart() == 95);
            assertThat(quorate.health(ANY_DISK).status()).isEqualTo(HealthStatus.HEALTHY);
        }
    }

    private static void assertBehind(TestCluster cluster, Quorate quorate) {
        List<TieredPartition> behind = until(quorate, all -> true);
        assertThat(behind).allMatch(TieredPartition::isBehind);
        assertThat(behind).extracting(TieredPartition::blocksRetention).containsExactly(true, true, false);
        assertThat(behind.get(1).offsets()).isEqualTo(new TieredPartition.Offsets(0, 35, 35, 95));
        assertThat(behind.get(1).backlog().orElseThrow().overdueBytes()).isBetween(6_000_000L, 6_010_000L);
        if (cluster.node(1).release().isAtLeast(4, 2)) {
            for (TieredPartition one : behind) {
                var raw = quorate.admin().listOffsets(Map.of(one.partition(), OffsetSpec.earliestPendingUpload()));
                assertThat(one.offsets().firstPending())
                        .isEqualTo(
                                Live.get(raw.partitionResult(one.partition())).offset());
            }
        }
        assertThat(quorate.health(ANY_DISK).describe())
                .startsWith("DEGRADED")
                .contains("WARNING uploads-behind", "by-time-0: 60 offsets not uploaded (about 5.7 MiB, 5.7 MiB past");
        assertThat(Live.scrape(cluster))
                .contains(
                        "kafka_tiered_pending_offsets{topic=\"by-time\"} 60.0",
                        "kafka_tiered_behind_partitions{topic=\"__total__\"} 3.0",
                        "kafka_tiered_overdue_bytes{topic=\"by-size\"}")
                .doesNotContain("kafka_tiered_overdue_bytes{topic=\"within\"}");
    }

    private static List<TieredPartition> until(Quorate quorate, Predicate<List<TieredPartition>> wanted) {
        return Live.until(
                        () -> quorate.tieredStorage().observe(),
                        seen -> seen.isComplete()
                                && seen.value()
                                        .filter(all -> all.size() == RETENTION.size())
                                        .filter(wanted)
                                        .isPresent())
                .orElse(List.of());
    }

    private static void createTopics(Live live) {
        List<NewTopic> topics = new ArrayList<>(List.of(new NewTopic("local", 1, (short) 1)));
        RETENTION.forEach((name, retention) -> {
            Map<String, String> configs = new HashMap<>(retention);
            configs.putAll(Map.of(
                    "remote.storage.enable", "true", "segment.bytes", String.valueOf(MIB), "retention.ms", "-1"));
            topics.add(new NewTopic(name, 1, (short) 1).configs(configs));
        });
        Live.get(live.admin().createTopics(topics).all());
    }

    /** Records of an hour ago, ten to a segment. */
    private static void write(TestCluster cluster, int records) {
        long time = Time.system().now().minus(Duration.ofHours(1)).toEpochMilli();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (String topic : RETENTION.keySet()) {
                for (int i = 0; i < records; i++) {
                    Live.get(producer.send(new ProducerRecord<>(topic, 0, time, null, new byte[100_000])));
                }
            }
        }
    }

    private static TestCluster cluster(Path remote) {
        Path plugin = Path.of("target", "remote-storage", RELEASE + ".jar").toAbsolutePath();
        assertThat(plugin).as("copied by mvn verify").exists();
        return TestCluster.builder()
                .version(RELEASE)
                .nodes(1)
                .property("remote.log.storage.system.enable", "true")
                .property("remote.log.storage.manager.class.path", plugin.toString())
                .property(
                        "remote.log.storage.manager.class.name",
                        "org.apache.kafka.server.log.remote.storage.LocalTieredStorage")
                .property("rsm.config.dir", remote.toString())
                .property("remote.log.metadata.manager.listener.name", "PLAINTEXT")
                .property("rlmm.config.remote.log.metadata.topic.replication.factor", "1")
                .property("rlmm.config.remote.log.metadata.topic.min.isr", "1")
                .property("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .property("remote.log.manager.task.interval.ms", "300")
                .property("log.initial.task.delay.ms", "100")
                .property("log.retention.check.interval.ms", "300")
                .start();
    }
}
