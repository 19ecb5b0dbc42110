// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.Deserializer;

/** Reads the committed records of a topic from its beginning. It joins no group and creates no topic. */
final class TopicReader<K, V> implements AutoCloseable {
    private final AssertionPoller poller;
    private final Consumer<K, V> consumer;
    private final List<ConsumerRecord<K, V>> records = new ArrayList<>();

    TopicReader(
            Map<String, Object> clientConfig, AssertionPoller poller, Deserializer<K> keys, Deserializer<V> values) {
        Map<String, Object> config = new HashMap<>(clientConfig);
        config.remove(ConsumerConfig.GROUP_ID_CONFIG);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        // Other requests to a broker, and closing, wait for the pending fetch.
        config.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 20);
        this.poller = poller;
        this.consumer = new KafkaConsumer<>(config, keys, values);
    }

    /** Continues reading up to the current end of every partition. Returns the records of all calls, sorted by partition and offset. */
    List<ConsumerRecord<K, V>> readToEnd(TopicDescription topic) throws InterruptedException, TimeoutException {
        List<TopicPartition> partitions = topic.partitions().stream()
                .map(one -> new TopicPartition(topic.name(), one.partition()))
                .toList();
        read(partitions, () -> false);
        return records.stream()
                .sorted(Comparator.<ConsumerRecord<K, V>>comparingInt(ConsumerRecord::partition)
                        .thenComparingLong(ConsumerRecord::offset))
                .toList();
    }

    /**
     * Counts the committed records from offset {@code from} to {@code end}, and forgets those of earlier calls. Each offset that it does not
     * get to counts as a record: it stops at an open transaction, and once it has found more than {@code limit} records.
     */
    long countRecords(TopicPartition partition, long from, long end, long limit)
            throws InterruptedException, TimeoutException {
        records.clear();
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
        read(List.of(partition), () -> records.size() > limit);
        long unread = Math.max(0, end - consumer.position(partition, AssertionPoller.REQUEST_TIMEOUT));
        return unread + records.stream().filter(record -> record.offset() < end).count();
    }

    private void read(List<TopicPartition> partitions, BooleanSupplier hasEnough)
            throws InterruptedException, TimeoutException {
        long deadline = poller.time().nanos() + AssertionPoller.REQUEST_TIMEOUT.toNanos();
        try {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, AssertionPoller.REQUEST_TIMEOUT);
            while (!hasEnough.getAsBoolean()
                    && ends.entrySet().stream()
                            .anyMatch(end -> consumer.position(end.getKey(), AssertionPoller.REQUEST_TIMEOUT)
                                    < end.getValue())) {
                if (poller.time().nanos() - deadline > 0) {
                    throw new TimeoutException();
                }
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
            }
        } catch (org.apache.kafka.common.errors.TimeoutException e) {
            throw (TimeoutException) new TimeoutException().initCause(e);
        } catch (InterruptException e) {
            throw (InterruptedException) new InterruptedException().initCause(e);
        }
    }

    @Override
    public void close() {
        // An interrupted consumer throws when it is closed, which would hide the assertion's failure.
        boolean interrupted = Thread.interrupted();
        try {
            consumer.close();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
