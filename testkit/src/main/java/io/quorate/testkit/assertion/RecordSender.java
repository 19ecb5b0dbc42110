// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Sends one record to an existing topic, and waits for its acknowledgement. Used by {@link KafkaAssertions}. */
final class RecordSender {
    private static final int TIMEOUT_MS = 60_000;

    private RecordSender() {}

    static <K, V> RecordMetadata send(TestCluster cluster, ProducerRecord<K, V> record, Duration topicTimeout) {
        Serializer<K> keys = serializer("key", record.key());
        Serializer<V> values = serializer("value", record.value());
        // Brokers may auto-create topics, so sending alone would not detect a mistyped name.
        ClusterAssert target = KafkaAssertions.assertThat(cluster).within(topicTimeout);
        target.topic(record.topic()).exists();
        if (record.partition() != null) {
            target.partition(record.topic(), record.partition()).exists();
        }
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put(ProducerConfig.ACKS_CONFIG, "all");
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT_MS);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) AssertionPoller.REQUEST_TIMEOUT.toMillis());
        config.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        String expected = "Expected topic " + record.topic() + " to acknowledge a record, but ";
        try (Producer<K, V> producer = new KafkaProducer<>(config, keys, values)) {
            return producer.send(record).get();
        } catch (ExecutionException e) {
            throw new AssertionError(expected + "sending failed with " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(expected + "the thread was interrupted", e);
        }
    }

    @SuppressWarnings("unchecked") // chosen by the class of the only object that it will serialize
    private static <T> Serializer<T> serializer(String part, @Nullable T content) {
        Class<?> type = content == null ? byte[].class : content.getClass();
        try {
            return (Serializer<T>) Serdes.serdeFrom(type).serializer();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Cannot send a %s of type %s: Kafka has no built-in serializer for it. Convert it to a String or a byte[]."
                            .formatted(part, type.getName()),
                    e);
        }
    }
}
