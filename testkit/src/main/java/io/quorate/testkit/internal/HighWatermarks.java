// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Tells readers of committed records where partitions really end. The end offset that such a consumer gets itself is the start of the
 * oldest open transaction, and committed records of other producers can follow it.
 */
public final class HighWatermarks {
    private HighWatermarks() {}

    /** Reads the high watermarks with a temporary consumer, which has the reader's config except for its isolation level. */
    public static Map<TopicPartition, Long> read(
            Map<String, Object> readerConfig, Collection<TopicPartition> partitions, Duration timeout) {
        Map<String, Object> config = new HashMap<>(readerConfig);
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        // Two clients with one id would collide in JMX.
        config.computeIfPresent(ConsumerConfig.CLIENT_ID_CONFIG, (key, id) -> id + "-ends");
        Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            return consumer.endOffsets(partitions, timeout);
        } finally {
            Consumers.close(consumer, Duration.ZERO);
        }
    }
}
