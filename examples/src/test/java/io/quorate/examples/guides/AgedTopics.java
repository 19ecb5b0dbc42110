// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** Topics with one old record in each partition, which only the brokers' own retention keeps. */
final class AgedTopics {
    private static final int PARTITIONS = 4;

    private final Admin admin;
    private final Map<String, Object> client;
    private final List<TopicPartition> kept = new ArrayList<>();
    private int checks;

    AgedTopics(Admin admin, Map<String, Object> client) {
        this.admin = admin;
        this.client = client;
    }

    void add(int days, int replicas) throws Exception {
        kept.addAll(write("aged-" + days, days, replicas));
    }

    /** First waits until expired records, which every broker leads, show that retention has run. */
    void assertKept() throws Exception {
        List<TopicPartition> expired = write("expired-" + ++checks, 1000, 3);
        Await.until(() -> assertThat(offsets(expired, OffsetSpec.earliest())).containsOnly(1L));
        assertThat(offsets(kept, OffsetSpec.earliest())).containsOnly(0L);
        assertThat(offsets(kept, OffsetSpec.latest())).containsOnly(1L);
    }

    private List<TopicPartition> write(String topic, int days, int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) replicas)))
                .all()
                .get();
        long time = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
        List<TopicPartition> partitions = new ArrayList<>();
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < PARTITIONS; i++) {
                producer.send(new ProducerRecord<>(topic, i, time, "key", "paid"))
                        .get();
                partitions.add(new TopicPartition(topic, i));
            }
        }
        return partitions;
    }

    private List<Long> offsets(List<TopicPartition> partitions, OffsetSpec spec) throws Exception {
        return admin
                .listOffsets(partitions.stream().collect(Collectors.toMap(one -> one, one -> spec)))
                .all()
                .get()
                .values()
                .stream()
                .map(found -> found.offset())
                .toList();
    }
}
