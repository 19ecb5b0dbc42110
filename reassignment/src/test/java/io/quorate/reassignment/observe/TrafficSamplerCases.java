// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.Quorate;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/** The sampler on real brokers. The clients work during its pauses, which take no time, so no figure depends on the machine's speed. */
public abstract class TrafficSamplerCases {
    private static final TopicPartition READ = new TopicPartition("sampled-read", 0);
    private static final TopicPartition MOVED = new TopicPartition("sampled-moved", 0);
    private static final TopicPartition PURGED = new TopicPartition("sampled-purged", 0);
    private static final TopicPartition IDLE = new TopicPartition("sampled-idle", 0);
    private static final TopicPartition DELETED = new TopicPartition("sampled-deleted", 0);
    private static final int RECORDS = 20;
    private static final int SECONDS = 60;

    protected abstract TestCluster cluster();

    @Test
    void ratesMatchTheBrokersCountersWhileTheClusterChanges() throws Exception {
        Admin admin = cluster().admin();
        admin.createTopics(List.of(READ, MOVED, PURGED, IDLE, DELETED).stream()
                        .map(partition -> new NewTopic(partition.topic(), Map.of(0, List.of(1, 2))))
                        .toList())
                .all()
                .get();
        TrafficRates rates;
        BrokerCounters first;
        try (Clients clients = new Clients()) {
            clients.work();
            first = BrokerCounters.read(cluster());
            rates = TrafficSampler.of(Quorate.connector().time(clients).using(admin))
                    .sample(Duration.ofSeconds(SECONDS));
        }
        BrokerCounters last = BrokerCounters.read(cluster());

        for (TopicPartition partition : List.of(READ, MOVED, PURGED)) {
            // A broker drops its counters with the replica, so the moved topic is compared with one that got the same.
            String counted = (partition.equals(MOVED) ? PURGED : partition).topic();
            assertThat(requireNonNull(rates.rates().get(partition)).bytesIn() * SECONDS)
                    .as("into %s", partition)
                    .isCloseTo(last.bytesIn(counted) - first.bytesIn(counted), withinPercentage(4));
        }
        assertThat(requireNonNull(rates.rates().get(READ)).bytesOut() * SECONDS)
                .isCloseTo(last.bytesOut(READ.topic()) - first.bytesOut(READ.topic()), withinPercentage(4));
        assertThat(requireNonNull(rates.rates().get(MOVED)).bytesOut()).isZero();
        assertThat(rates.rates())
                .containsEntry(IDLE, new TrafficRates.Rate(0, 0))
                .doesNotContainKey(DELETED);
        assertThat(rates.limitations()).contains(Limitations.ALWAYS).noneMatch(text -> text.contains("without a rate"));
    }

    private final class Clients implements Time, AutoCloseable {
        private final KafkaProducer<byte[], byte[]> producer;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private volatile long nanos;
        private long written;
        private int pauses;

        Clients() {
            Map<String, Object> config = new HashMap<>(cluster().clientConfig());
            config.put("linger.ms", 60_000);
            producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
            config.putAll(Map.of("group.id", "sampled", "enable.auto.commit", false, "fetch.max.wait.ms", 50));
            consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            consumer.assign(Set.of(READ));
            consumer.seek(READ, 0);
        }

        void work() {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < RECORDS; i++) {
                sent.add(producer.send(new ProducerRecord<>(READ.topic(), new byte[100 * (1 + pauses % 3)])));
                sent.add(producer.send(new ProducerRecord<>(MOVED.topic(), new byte[300])));
                sent.add(producer.send(new ProducerRecord<>(PURGED.topic(), new byte[300])));
            }
            producer.flush();
            assertThat(sent).allSatisfy(record -> record.get());
            written += RECORDS;
            for (int polls = 0; polls < 100 && consumer.position(READ) < written; polls++) {
                consumer.poll(Duration.ofSeconds(1));
            }
            consumer.commitSync(Map.of(READ, new OffsetAndMetadata(written)));
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            Admin admin = cluster().admin();
            work();
            var change = switch (++pauses) {
                case 3 ->
                    admin.alterPartitionReassignments(
                                    Map.of(MOVED, Optional.of(new NewPartitionReassignment(List.of(2)))))
                            .all();
                case 5 -> admin.deleteTopics(Set.of(DELETED.topic())).all();
                case 7 ->
                    admin.deleteRecords(Map.of(PURGED, RecordsToDelete.beforeOffset(written)))
                            .all();
                default -> KafkaFuture.<Void>completedFuture(null);
            };
            change.toCompletionStage().toCompletableFuture().join();
            nanos = nanos() + duration.toNanos();
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Instant now() {
            return Instant.EPOCH.plusNanos(nanos);
        }

        @Override
        public void close() {
            producer.close();
            consumer.close();
        }
    }
}
