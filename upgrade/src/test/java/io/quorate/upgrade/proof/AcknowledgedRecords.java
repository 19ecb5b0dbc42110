// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes records to one partition, and checks that a consumer still finds all of them. */
final class AcknowledgedRecords {
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final TestCluster cluster;
    private final List<String> values = new ArrayList<>();

    AcknowledgedRecords(TestCluster cluster) {
        this.cluster = cluster;
    }

    KafkaProducer<String, String> producer(String acks) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("acks", acks);
        settings.put("enable.idempotence", false);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    void write(String acks) throws Exception {
        write(acks, Duration.ZERO);
    }

    void write(String acks, Duration age) throws Exception {
        try (var producer = producer(acks)) {
            List<Future<?>> sends = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String value = "acks=" + acks + " " + UUID.randomUUID();
                values.add(value);
                sends.add(producer.send(new ProducerRecord<>(
                        PARTITION.topic(),
                        PARTITION.partition(),
                        Instant.now().minus(age).toEpochMilli(),
                        "",
                        value)));
            }
            for (Future<?> send : sends) {
                send.get();
            }
        }
    }

    static ProducerRecord<String, String> record(String value) {
        return new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), "", value);
    }

    void assertAllKept() throws Exception {
        List<String> missing = new ArrayList<>(values);
        try (var consumer =
                new KafkaConsumer<>(cluster.clientConfig(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(500)).forEach(found -> missing.remove(found.value()));
                assertThat(missing)
                        .as("%d of %d records are lost", missing.size(), values.size())
                        .isEmpty();
            });
        }
    }
}
