// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.records.SendResult.Delivery;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of one send or copy with its own producer, and reports the outcome of each. The producer is not kept for the next
 * operation: it would go on requesting the metadata of its topics, and so recreate a topic that has been deleted.
 */
final class Writing implements AutoCloseable {
    private static final int RECORD_OVERHEAD = 16;
    private static final int HEADER_OVERHEAD = 4;
    private static final int COPY_LINGER_MILLIS = 500;

    private final Map<String, Object> settings;
    private final AdminCalls calls;
    private final WriteSizes sizes;
    private final Set<String> topics = new HashSet<>();
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicBoolean diagnosed = new AtomicBoolean();
    /** The traffic of the producers that were replaced, by topic. */
    private final Map<String, Traffic> earlier = new HashMap<>();

    private Producer<byte[], byte[]> producer;
    private boolean closed;
    private long unflushedBytes;
    private long largest;

    /** What was sent to a topic, with retries: the records and their compressed bytes. No record was larger than the largest. */
    record Traffic(long records, long bytes, long largest) {}

    private Writing(AdminCalls calls, Map<String, Object> settings, TargetTopics targets, Optional<String> topic) {
        this.calls = calls;
        this.settings = settings;
        // Event Hubs limits a whole request to 1 MB, so it gets the sizes of the smallest heap.
        this.sizes = new WriteSizes(
                settings, targets.isEventHubs() ? 0 : Runtime.getRuntime().maxMemory());
        topic.filter(topics::add).ifPresent(name -> targets.addTo(sizes, name));
        this.producer = open(settings, sizes.batch());
    }

    private static Producer<byte[], byte[]> open(Map<String, Object> settings, int batch) {
        Map<String, Object> own = new HashMap<>(settings);
        own.putIfAbsent("batch.size", batch);
        return ClientSettings.createOrThrowIllegalArgument(
                () -> KafkaClients.createProducer("records", own, new ByteArraySerializer()));
    }

    /** Replaces the producer if a topic that it has not written to needs smaller batches. */
    void fitBatchSizeTo(TargetTopics targets, String topic) {
        if (topics.add(topic)) {
            int before = sizes.batch();
            targets.addTo(sizes, topic);
            if (sizes.batch() < before) {
                flush();
                topics.forEach(name -> earlier.put(name, traffic(name)));
                close();
                producer = open(settings, sizes.batch());
                closed = false;
            }
        }
    }

    static Writing forCopy(ClusterAccess cluster, TargetTopics targets, Optional<String> topic) {
        Duration timeout = cluster.calls().callTimeout();
        Map<String, Object> settings = cluster.settings().forProducer(timeout);
        settings.putIfAbsent("compression.type", cluster.settings().safeCompression());
        // Small batches compress badly. No record waits for this at the end, because of the flush.
        settings.put("linger.ms", COPY_LINGER_MILLIS);
        settings.merge("delivery.timeout.ms", COPY_LINGER_MILLIS, (usual, more) ->
                (int) Math.min(Integer.MAX_VALUE, (long) (int) usual + (int) more));
        // These two limit a record before compression. The flushes bound the memory, so only a stated limit applies.
        Map<String, Object> stated = cluster.settings().forAdmin(timeout);
        for (String limit : List.of("max.request.size", "buffer.memory")) {
            settings.put(limit, stated.getOrDefault(limit, Integer.MAX_VALUE));
        }
        // An application's settings must not spread a key over partitions.
        settings.remove("partitioner.ignore.keys");
        if (String.valueOf(settings.get("partitioner.class")).contains("producer.RoundRobinPartitioner")) {
            settings.remove("partitioner.class");
        }
        return new Writing(cluster.calls(), settings, targets, topic);
    }

    /** Sends all records, or none if one of them is known to be invalid. */
    static SendResult sendAll(ClusterAccess cluster, List<ProducerRecord<byte[], byte[]>> records) {
        TargetTopics targets = new TargetTopics(cluster);
        List<Optional<Gap>> objections =
                records.stream().map(targets::reasonToRefuse).toList();
        Map<Integer, Delivery> deliveries = new ConcurrentHashMap<>();
        // The index of the record because of which the others are not sent.
        AtomicInteger blockingIndex = new AtomicInteger(-1);
        for (int index = 0; index < records.size(); index++) {
            Optional<Gap> objection = objections.get(index);
            if (objection.isPresent()) {
                deliveries.put(index, Delivery.notWritten(objection.get()));
                blockingIndex.compareAndSet(-1, index);
            }
        }
        if (blockingIndex.get() < 0 && !records.isEmpty()) {
            Map<String, Object> settings =
                    cluster.settings().forProducer(cluster.calls().callTimeout());
            settings.putIfAbsent("batch.size", WriteSizes.USUAL_BATCH);
            try (Writing writing = new Writing(cluster.calls(), settings, targets, Optional.empty())) {
                for (int index = 0; index < records.size() && blockingIndex.get() < 0; index++) {
                    int sent = index;
                    writing.send(records.get(index), delivery -> {
                        deliveries.put(sent, delivery);
                        // Stop after a failure such as a timeout, because each further record could wait just as long.
                        if (delivery.failure()
                                .filter(gap -> gap.category() != Gap.Category.FAILED)
                                .isPresent()) {
                            blockingIndex.compareAndSet(-1, sent);
                        }
                    });
                }
                writing.flush();
            }
        }
        return new SendResult(IntStream.range(0, records.size())
                .mapToObj(index -> deliveries.computeIfAbsent(
                        index,
                        _ -> Delivery.notWritten(new Gap(
                                Gap.topicSubject(records.get(index).topic()),
                                Gap.Category.NOT_ASKED,
                                "not sent because of record " + blockingIndex.get()))))
                .toList());
    }

    /** The listener is called once, on any thread, before {@link #flush} returns. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback has the outcome
    void send(ProducerRecord<byte[], byte[]> record, Consumer<Delivery> listener) {
        String topic = record.topic();
        long bytes = size(record);
        largest = Math.max(largest, bytes);
        // A producer that has failed for good reports a record twice: from send, and when it aborts the record's batch.
        AtomicBoolean reported = new AtomicBoolean();
        Consumer<Delivery> once = delivery -> {
            if (reported.compareAndSet(false, true)) {
                try {
                    listener.accept(delivery);
                } finally {
                    pending.decrementAndGet();
                }
            }
        };
        try {
            producer.send(
                    record,
                    (metadata, error) ->
                            once.accept(error == null ? Delivery.written(metadata) : failed(topic, explained(error))));
        } catch (InterruptException _) {
            throw interrupted();
        } catch (KafkaException e) {
            once.accept(Delivery.notWritten(gap(topic, e)));
        }
        pending.incrementAndGet();
        unflushedBytes += bytes;
        if (unflushedBytes >= sizes.window()) {
            long start = Time.system().nanos();
            flush();
            sizes.adaptWindow(Duration.ofNanos(Time.system().nanos() - start).toMillis(), isThrottled());
        }
    }

    /** Only the first failure waits for the diagnosis, because this runs on the producer's thread for each record of a batch. */
    private Exception explained(Exception error) {
        return error instanceof KafkaException known && diagnosed.compareAndSet(false, true)
                ? calls.explain(known)
                : error;
    }

    /** Whether keys are placed by Java's default partitioner, and not by one that the client settings name. */
    boolean usesDefaultPartitioner() {
        return settings.get("partitioner.class") == null;
    }

    private boolean isThrottled() {
        return producer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                        && metric.metricValue() instanceof Double millis
                        && millis > 0);
    }

    /** Call this after a flush, and before closing. */
    Traffic traffic(String topic) {
        Traffic before = earlier.getOrDefault(topic, new Traffic(0, 0, 0));
        return new Traffic(
                before.records() + topicMetric(topic, "record-send-total"),
                before.bytes() + topicMetric(topic, "byte-total"),
                largest);
    }

    private long topicMetric(String topic, String name) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name)
                        && topic.equals(metric.metricName().tags().get("topic")))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    /** About the bytes that a record takes in a batch, before compression. */
    static long size(ProducerRecord<byte[], byte[]> record) {
        long bytes = RECORD_OVERHEAD + size(record.key()) + size(record.value());
        for (Header header : record.headers()) {
            bytes += HEADER_OVERHEAD + header.key().length() + size(header.value());
        }
        return bytes;
    }

    private static long size(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** Waits for all outcomes, at most for the delivery timeout. */
    void flush() {
        unflushedBytes = 0;
        try {
            // A flush may return before the parts of a batch that was split for its size.
            do {
                producer.flush();
            } while (pending.get() > 0);
        } catch (InterruptException _) {
            throw interrupted();
        }
    }

    static Delivery failed(String topic, Exception error) {
        // The producer retries, so these may follow an attempt that was written.
        boolean unknown = AdminErrors.isTransient(error)
                || AdminErrors.isUnknownServerError(error)
                || ClusterAccess.isMissing(new KafkaException(error))
                || error instanceof OutOfOrderSequenceException;
        Gap gap = gap(topic, error instanceof KafkaException known ? known : new KafkaException(error));
        return unknown ? Delivery.unknown(gap) : Delivery.notWritten(gap);
    }

    private static Gap gap(String topic, KafkaException error) {
        return AdminErrors.gap(
                Gap.topicSubject(topic), AdminErrors.withMissingTopicAcl(error, AclOperation.WRITE, topic));
    }

    private static OperationInterruptedException interrupted() {
        return new OperationInterruptedException("the acknowledgement of records, some of which may have been written");
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        producer.close(Duration.ZERO);
    }
}
