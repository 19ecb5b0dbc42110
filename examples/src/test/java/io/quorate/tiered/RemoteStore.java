// SPDX-License-Identifier: Apache-2.0
package io.quorate.tiered;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Gives a test cluster tiered storage, and records that exist only there. */
public final class RemoteStore {
    /** The timestamp at offset 0. Each further record is a second younger. */
    static final long FIRST = System.currentTimeMillis() - Duration.ofDays(3).toMillis();

    private RemoteStore() {}

    /** Compiles the plugin into the directory, and returns the brokers' properties. The metadata topic gets this many replicas. */
    public static Map<String, String> properties(Path directory, String release, int replicas) throws IOException {
        Path source = Files.createDirectories(directory).resolve("DirectoryStore.java");
        try (var text = Objects.requireNonNull(RemoteStore.class.getResourceAsStream("DirectoryStore.txt"))) {
            Files.copy(text, source);
        }
        String jars = KafkaDistribution.of(release).jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", jars, source.toString()))
                .isZero();
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.log.storage.manager.class.name",
                "DirectoryStore",
                "remote.log.storage.manager.class.path",
                directory + File.separator,
                "rsm.config.dir",
                directory.toString(),
                "remote.log.metadata.manager.listener.name",
                "PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.num.partitions",
                "1",
                "rlmm.config.remote.log.metadata.topic.replication.factor",
                String.valueOf(replicas),
                "rlmm.config.remote.log.metadata.topic.min.isr",
                String.valueOf(Math.min(2, replicas)),
                "remote.log.manager.task.interval.ms",
                "500");
    }

    /** Creates a tiered topic whose records hold their offsets, and waits until they are only remote. */
    public static List<TopicPartition> fill(TestCluster cluster, NewTopic topic, int records) throws Exception {
        topic.configs(Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.ms",
                "86400000",
                "retention.ms",
                "-1",
                "min.insync.replicas",
                String.valueOf(Math.min(2, topic.replicationFactor()))));
        cluster.admin().createTopics(List.of(topic)).all().get();
        List<TopicPartition> partitions = IntStream.range(0, topic.numPartitions())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
        Await.until(() ->
                assertThat(offsets(cluster, partitions, OffsetSpec.latest())).containsOnly(0L));
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("linger.ms", 10_000); // one batch for each partition, sent on close
        List<Future<?>> sent = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (TopicPartition partition : partitions) {
                for (long offset = 0; offset < records; offset++) {
                    byte[] value =
                            ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
                    sent.add(producer.send(new ProducerRecord<>(
                            topic.name(), partition.partition(), FIRST + 1000 * offset, null, value)));
                }
            }
        }
        for (Future<?> record : sent) {
            record.get();
        }
        Await.until(() -> assertThat(offsets(cluster, partitions, OffsetSpec.earliestLocal()))
                .containsOnly((long) records));
        return partitions;
    }

    static List<Long> offsets(TestCluster cluster, List<TopicPartition> partitions, OffsetSpec spec) throws Exception {
        var questions = partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
        return cluster.admin().listOffsets(questions).all().get().values().stream()
                .map(answer -> answer.offset())
                .toList();
    }
}
