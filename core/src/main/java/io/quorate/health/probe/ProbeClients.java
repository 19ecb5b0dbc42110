// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** The producer and consumer with which {@link BrokerProbe} writes its records and reads them back. Used by one thread at a time. */
final class ProbeClients implements AutoCloseable {
    private static final String RECOVERY = "metadata.recovery.strategy";
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);
    private static final Duration FETCH_WAIT = Duration.ofMillis(500);
    private static final Duration PAUSE_BEFORE_FIRST_ACK = Duration.ofMillis(2);

    private final Producer<byte[], byte[]> producer;
    private final Consumer<byte[], byte[]> consumer;
    private final String topic;
    private final Duration timeout;
    private final Time time;

    ProbeClients(ClientSettings settings, String topic, Duration timeout, Time time) {
        this.topic = topic;
        this.timeout = timeout;
        this.time = time;
        Map<String, Object> reading = settings.forConsumer(timeout, IsolationLevel.READ_UNCOMMITTED, FETCH_WAIT);
        reading.put("auto.offset.reset", "latest");
        Map<String, Object> writing = settings.forSingleRecordProducer(timeout, timeout.dividedBy(2));
        writing.put("max.block.ms", timeout.toMillis());
        // A few records in a run.
        writing.put("buffer.memory", 1L << 20);
        writing.remove("batch.size");
        // A rebootstrap logs a line every 50 ms of an outage. The probe replaces clients that reach no broker.
        reading.put(RECOVERY, "none");
        writing.put(RECOVERY, "none");
        this.producer = KafkaClients.createProducer("probe", writing, new ByteArraySerializer());
        try {
            this.consumer = KafkaClients.createConsumer("probe", reading, new ByteArrayDeserializer());
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    /** The result of one send: the record's metadata, or the failure. */
    private record Sent(
            int nodeId,
            long begun,
            long after,
            @Nullable RecordMetadata at,
            @Nullable Exception failure) {}

    /** A record that was written and is not read yet. */
    private record Written(int nodeId, long begun, long offset, Duration took) {}

    /** Sends a record to one partition of each broker, reads the records back, and returns the result by node id. */
    Map<Integer, BrokerAnswer> run(Map<Integer, Integer> partitionByBroker) {
        ConcurrentLinkedQueue<Sent> acknowledged = new ConcurrentLinkedQueue<>();
        long begun = time.nanos();
        try {
            partitionByBroker.forEach((nodeId, partition) -> send(nodeId, partition, acknowledged));
            return readBack(acknowledged, partitionByBroker.keySet(), begun);
        } catch (InterruptException _) {
            throw new OperationInterruptedException("the records of the probe");
        } finally {
            consumer.assign(Set.of());
        }
    }

    private void send(int nodeId, int partition, ConcurrentLinkedQueue<Sent> acknowledged) {
        long now = time.nanos();
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(now).array();
        try {
            // The callback tells how it ended.
            Future<RecordMetadata> _ = producer.send(
                    new ProducerRecord<>(topic, partition, null, value),
                    (at, failure) -> acknowledged.add(new Sent(nodeId, now, time.nanos() - now, at, failure)));
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            acknowledged.add(new Sent(nodeId, now, time.nanos() - now, null, e));
        }
    }

    private Map<Integer, BrokerAnswer> readBack(
            ConcurrentLinkedQueue<Sent> acknowledged, Set<Integer> brokers, long begun) {
        Map<Integer, BrokerAnswer> answers = new HashMap<>();
        Map<TopicPartition, Written> written = new HashMap<>();
        long deadline = begun + timeout.toNanos();
        while (answers.size() < brokers.size() && time.nanos() < deadline) {
            drainFinishedSends(acknowledged, written, answers);
            for (ConsumerRecord<byte[], byte[]> record : poll(written.keySet())) {
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                Written own = written.get(partition);
                if (own != null && record.offset() == own.offset()) {
                    Duration endToEnd = Duration.ofNanos(time.nanos() - own.begun());
                    answers.putIfAbsent(own.nodeId(), new BrokerAnswer.Answered(own.nodeId(), own.took(), endToEnd));
                }
            }
        }
        written.values()
                .forEach(own -> answers.putIfAbsent(
                        own.nodeId(),
                        new BrokerAnswer.Failed(
                                own.nodeId(),
                                timeout,
                                "written in " + own.took().toMillis() + " ms but not read back")));
        brokers.forEach(nodeId -> answers.putIfAbsent(
                nodeId, new BrokerAnswer.Failed(nodeId, timeout, "not acknowledged by every in-sync replica")));
        return answers;
    }

    /** A consumer without partitions refuses to poll. */
    private Iterable<ConsumerRecord<byte[], byte[]>> poll(Set<TopicPartition> written) {
        if (!written.isEmpty()) {
            return consumer.poll(POLL_TIMEOUT);
        }
        Poller.pause(time, PAUSE_BEFORE_FIRST_ACK, "the records of the probe");
        return Set.of();
    }

    /** Drains the finished sends. A failed send becomes an answer; for a successful one, the consumer is positioned at the record. */
    private void drainFinishedSends(
            ConcurrentLinkedQueue<Sent> acknowledged,
            Map<TopicPartition, Written> written,
            Map<Integer, BrokerAnswer> answers) {
        for (Sent sent = acknowledged.poll(); sent != null; sent = acknowledged.poll()) {
            Duration took = Duration.ofNanos(sent.after());
            Exception failure = sent.failure();
            RecordMetadata at = sent.at();
            if (failure != null || at == null) {
                answers.put(sent.nodeId(), new BrokerAnswer.Failed(sent.nodeId(), took, String.valueOf(failure)));
                continue;
            }
            TopicPartition partition = new TopicPartition(at.topic(), at.partition());
            written.put(partition, new Written(sent.nodeId(), sent.begun(), at.offset(), took));
            Set<TopicPartition> assigned = new HashSet<>(consumer.assignment());
            assigned.add(partition);
            consumer.assign(assigned);
            consumer.seek(partition, at.offset());
        }
    }

    @Override
    public void close() {
        try {
            producer.close(Duration.ZERO);
        } finally {
            Consumers.close(consumer, timeout);
        }
    }
}
