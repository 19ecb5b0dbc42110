// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.internal.Consumers;
import io.quorate.testkit.internal.HighWatermarks;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records that are added to a topic after the first read. It joins no group, and creates no topic. {@link
 * DeliveryCheck} creates one for each output topic.
 */
final class TopicOutput implements Output {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final String topic;
    private final Function<ConsumerRecord<String, byte[]>, ? extends @Nullable Object> ids;
    private final Map<String, Object> config;
    private final Consumer<String, byte[]> consumer;
    private final List<Entry> entries = new ArrayList<>();
    private volatile boolean exists;
    private boolean started;
    private volatile boolean isEndWanted;
    private @Nullable Map<TopicPartition, Long> markedEnds;
    private volatile String unread = "";

    TopicOutput(
            Map<String, Object> clientConfig,
            String topic,
            Function<ConsumerRecord<String, byte[]>, ? extends @Nullable Object> ids) {
        this.topic = topic;
        this.ids = ids;
        this.config = new HashMap<>(clientConfig);
        config.remove("group.id");
        config.put("enable.auto.commit", false);
        config.put("allow.auto.create.topics", false);
        config.put("auto.offset.reset", "earliest");
        config.put("isolation.level", "read_committed");
        config.put("max.poll.records", Integer.MAX_VALUE);
        // A frozen leader is noticed only by this timeout.
        config.put("request.timeout.ms", 5_000);
        this.consumer = new KafkaConsumer<>(config, new StringDeserializer(), new ByteArrayDeserializer());
    }

    @Override
    public Content read() {
        List<TopicPartition> partitions = consumer.partitionsFor(topic, CALL_TIMEOUT).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .toList();
        if (partitions.size() > consumer.assignment().size()) {
            exists = true;
            consumer.assign(partitions);
            // Only the first read skips to the end. A partition that appears later is read from its beginning.
            if (!started) {
                HighWatermarks.read(config, partitions, CALL_TIMEOUT).forEach(consumer::seek);
            }
        }
        started = true;
        // Before the poll, so that the caller already has every record that counts as read.
        if (isEndWanted) {
            compareWithMarkedEnds(partitions);
        }
        if (exists) {
            consumer.poll(Duration.ofMillis(20)).forEach(this::add);
        }
        return new Content(List.copyOf(entries), false);
    }

    private void compareWithMarkedEnds(List<TopicPartition> partitions) {
        if (markedEnds == null) {
            markedEnds = HighWatermarks.read(config, partitions, CALL_TIMEOUT);
        }
        StringBuilder text = new StringBuilder();
        markedEnds.forEach((partition, end) -> {
            long position = consumer.position(partition, CALL_TIMEOUT);
            if (position < end) {
                text.append(" %s was read up to offset %s of %s: an open transaction may hold back the rest."
                        .formatted(partition, position, end));
            }
        });
        unread = text.toString();
    }

    @Override
    public void markEnd() {
        unread = " The end offsets of " + topic + " could not be read.";
        isEndWanted = true;
    }

    @Override
    public String describeUnread() {
        return unread;
    }

    private void add(ConsumerRecord<String, byte[]> record) {
        Object id;
        try {
            id = ids.apply(record);
        } catch (RuntimeException e) {
            throw new WorkloadException(
                    "Cannot read the id of the record at offset %s of %s-%s: %s. Return null for a record that is not an item."
                            .formatted(record.offset(), topic, record.partition(), e),
                    e);
        }
        if (id != null) {
            entries.add(new Entry(Output.idOf(id), topic, record.partition()));
        }
    }

    @Override
    public String diagnosis() {
        return exists ? "" : " The output topic " + topic + " does not exist.";
    }

    @Override
    public void close() {
        Consumers.close(consumer, Duration.ZERO);
    }
}
