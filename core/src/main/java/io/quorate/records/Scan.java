// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.poll.BackgroundRead;
import io.quorate.internal.poll.Poller;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Fetches the records of a read's spans with one consumer, and passes them to a {@link Sink}. It turns deleted offsets, truncated logs,
 * corrupt batches and stalls into gaps of the {@link Reading}. Not thread-safe.
 *
 * <p>A span ends when the consumer's position reaches its end. The records cannot show that: the last offsets may be transaction markers,
 * aborted or compacted away, and an empty poll proves nothing.
 */
final class Scan implements AutoCloseable {
    static final Duration POLL = Duration.ofMillis(100);

    enum Mode {
        /** Reads up to fixed end offsets. The fetch wait is short, because a fetch at a log's end delays the next one to that broker. */
        BOUNDED(20, 500),
        /**
         * Like {@code BOUNDED}, for reads that need few records. Polls are small, because all their records are in memory, decompressed.
         */
        FEW(20, 32),
        FOLLOW(250, 500);

        private final long fetchWaitMillis;
        private final int recordsPerPoll;

        Mode(long fetchWaitMillis, int recordsPerPoll) {
            this.fetchWaitMillis = fetchWaitMillis;
            this.recordsPerPoll = recordsPerPoll;
        }
    }

    interface Sink {
        /** Returns whether the record has been dealt with. If not, the read must have been stopped. */
        boolean accept(Span span, ConsumerRecord<byte[], byte[]> record);
    }

    private final Reading<?, ?> reading;
    private final Consumer<byte[], byte[]> consumer;
    private final long scanLimit;
    private final Map<TopicPartition, Span> open = new LinkedHashMap<>();
    private long bytes;
    private long stalledNanos;

    Scan(Reading<?, ?> reading, Consumer<byte[], byte[]> consumer, long defaultScanLimit) {
        this.reading = reading;
        this.consumer = consumer;
        this.scanLimit = Objects.requireNonNullElse(reading.selection.scanLimit, defaultScanLimit);
    }

    static Scan open(Reading<?, ?> reading, Mode mode, long defaultScanLimit) {
        return new Scan(reading, consumer(reading.cluster, reading.selection.isolation, mode), defaultScanLimit);
    }

    static Consumer<byte[], byte[]> consumer(ClusterAccess cluster, IsolationLevel isolation, Mode mode) {
        Map<String, Object> settings = cluster.settings()
                .forConsumer(cluster.calls().callTimeout(), isolation, Duration.ofMillis(mode.fetchWaitMillis));
        settings.putIfAbsent("max.poll.records", mode.recordsPerPoll);
        return ClientSettings.createOrThrowIllegalArgument(
                () -> KafkaClients.createConsumer("records", settings, new ByteArrayDeserializer()));
    }

    /** Locates the spans while the consumer connects, which takes a dozen round trips and goes on only while it is polled. */
    void locateAndConnect() {
        Selection selection = reading.selection;
        try (var locating = new BackgroundRead<>("offsets of topic " + selection.topic, () -> {
            reading.locate(Mode.BOUNDED);
            return reading.spans;
        })) {
            try {
                while (!locating.isDone() && (selection.partitions == null || !selection.partitions.isEmpty())) {
                    Set<TopicPartition> partitions = Objects.<Collection<Integer>>requireNonNullElseGet(
                                    selection.partitions,
                                    () -> IntStream.range(0, Math.max(1, reading.partitionCount()))
                                            .boxed()
                                            .toList())
                            .stream()
                            .map(number -> new TopicPartition(selection.topic, number))
                            .collect(Collectors.toSet());
                    if (!partitions.equals(consumer.assignment())) {
                        consumer.assign(partitions);
                        consumer.pause(partitions);
                        consumer.seekToBeginning(partitions); // makes it ask each leader
                    }
                    consumer.poll(Duration.ofMillis(10));
                }
            } catch (InterruptException _) {
                throw interrupted();
            } catch (KafkaException _) {
                consumer.unsubscribe(); // a lasting error recurs during the read, which reports it
            }
            consumer.resume(consumer.assignment());
            add(locating.get());
        }
    }

    /** Reads the spans to their ends. */
    void read(Collection<Span> spans, Sink sink) {
        add(spans);
        while (isReading()) {
            reading.cluster.requireOpen();
            poll(sink);
        }
    }

    void add(Collection<Span> spans) {
        List<Span> added = spans.stream().filter(Span::isOpen).toList();
        if (!added.isEmpty()) {
            added.forEach(span -> open.put(span.partition, span));
            consumer.assign(List.copyOf(open.keySet()));
            added.forEach(span -> consumer.seek(span.partition, span.next));
        }
    }

    boolean isReading() {
        return !reading.isStopped() && !open.isEmpty();
    }

    void poll(Sink sink) {
        long start = Time.system().nanos();
        ConsumerRecords<byte[], byte[]> records = fetch();
        // Time in the caller's code is no stall.
        stalledNanos += Time.system().nanos() - start;
        // After an empty poll, check every open span: its position may have passed offsets without a record.
        for (TopicPartition partition : records.isEmpty() ? open.keySet() : records.partitions()) {
            Span span = requireNonNull(open.get(partition));
            long before = span.next;
            if (!reading.isStopped() && span.isOpen() && deliver(span, records.records(partition), sink)) {
                span.next = Math.max(span.next, Math.min(span.end, position(partition)));
            }
            if (span.next > before) {
                stalledNanos = 0;
                reading.stopAwaiting(partition);
            }
        }
        if (records.isEmpty() && !reading.isStopped()) {
            giveUpIfStalled();
        }
        // A span also ends without progress here, if its last records were deleted or are corrupt.
        open.values().stream()
                .filter(span -> span.next >= span.end && !span.failed)
                .forEach(span -> reading.stopAwaiting(span.partition));
        // Unlike a pause, this drops what has been fetched for them.
        if (open.values().removeIf(span -> !span.isOpen())) {
            consumer.assign(List.copyOf(open.keySet()));
        }
    }

    /** Takes the place of a poll, which a consumer without partitions refuses. */
    void idle() {
        Poller.pause(Time.system(), POLL, "records of topic " + reading.selection.topic);
    }

    /** Returns whether the read goes on. */
    private boolean deliver(Span span, List<ConsumerRecord<byte[], byte[]>> records, Sink sink) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (record.offset() >= span.end) {
                span.next = span.end;
                return true;
            }
            // The consumer notices an interrupt only when it has nothing left that it has fetched.
            if (Thread.currentThread().isInterrupted()) {
                throw interrupted();
            }
            if (bytes >= scanLimit) {
                reading.addGap(new Gap(
                        new Subject.Part("the rest", new Subject.Topic(record.topic())),
                        Gap.Category.NOT_ASKED,
                        "gave up after " + bytes + " bytes; narrow the query, or raise its scanLimit"));
                reading.stop();
                return false;
            }
            bytes += Math.max(0, record.serializedKeySize()) + (long) Math.max(0, record.serializedValueSize());
            span.deletionIsGap = true;
            if (sink.accept(span, record)) {
                span.next = record.offset() + 1;
            }
            if (reading.isStopped()) {
                return false;
            }
        }
        return true;
    }

    private ConsumerRecords<byte[], byte[]> fetch() {
        try {
            return consumer.poll(POLL);
        } catch (InterruptException _) {
            throw interrupted();
        } catch (OffsetOutOfRangeException e) {
            handleOutOfRange(e);
        } catch (KafkaException e) {
            // Only the text of these errors names the partition.
            List<String> words = List.of(String.valueOf(e.getMessage()).split("\\.? "));
            Optional<Span> affected = open.values().stream()
                    .filter(span -> words.contains(span.partition.toString()))
                    .findFirst();
            if (affected.isPresent() && e.getClass() == KafkaException.class) {
                handleDamagedLog(affected.get(), e);
            } else if (!AdminErrors.isTransient(e)) {
                String topic = reading.selection.topic;
                reading.addGap(AdminErrors.gap(
                        Gap.topicSubject(topic), AdminErrors.withMissingTopicAcl(e, AclOperation.READ, topic)));
                reading.stop();
            }
        }
        return ConsumerRecords.empty();
    }

    /**
     * Handles a fetch error in one partition as a damaged log. A corrupt batch after the span just ends the span. If the end of the batch
     * can be found, its offsets become a gap, and a partial read continues after them. Otherwise the rest of the span fails.
     */
    private void handleDamagedLog(Span span, KafkaException error) {
        long batch = FetchProbe.damagedBatch(error);
        if (batch >= span.end) {
            span.next = span.end;
            return;
        }
        Optional<Long> after = Optional.empty();
        if (batch >= 0) {
            try (FetchProbe probe = new FetchProbe(reading.cluster, IsolationLevel.READ_UNCOMMITTED)) {
                after = probe.findOffsetAfterBatch(span.partition, batch, Math.max(batch, span.next));
            }
        }
        Optional<Partition> replicas = reading.cluster
                .describeTopic(span.partition.topic())
                .observed("")
                .value()
                .filter(topic -> span.partition.partition() < topic.partitionCount())
                .map(topic -> topic.partition(span.partition.partition()));
        stalledNanos = 0;
        if (after.isEmpty()) {
            String cause = AdminErrors.reason(Objects.requireNonNullElse(error.getCause(), error));
            reading.fail(span, Gap.Category.FAILED, DamagedLog.unreadable(replicas, cause));
            return;
        }
        reading.addGap(new Gap(
                new Subject.Part(
                        "offsets " + batch + " to " + (after.get() - 1), new Subject.Partition(span.partition)),
                Gap.Category.FAILED,
                DamagedLog.wrongChecksum(replicas, after.get())));
        if (!reading.isStopped()) {
            span.next = Math.min(after.get(), span.end);
            consumer.seek(span.partition, span.next);
        }
    }

    /** -1 while the consumer validates its position with a new leader. */
    private long position(TopicPartition partition) {
        try {
            return consumer.position(partition, Duration.ZERO);
        } catch (InterruptException _) {
            throw interrupted();
        } catch (OffsetOutOfRangeException e) {
            handleOutOfRange(e);
            return -1;
        } catch (KafkaException _) {
            return -1; // a lasting error comes again from poll, or ends as a stall
        }
    }

    private void handleOutOfRange(OffsetOutOfRangeException error) {
        LeaderCalls leaders = reading.cluster.calls().leaders(List.of());
        leaders.listOffsets(OffsetQuery.START, error.partitions()).forEach((partition, reply) -> {
            Span span = open.get(partition);
            if (span == null || !span.isOpen()) {
                return;
            }
            Optional<KafkaException> failure = reply.error();
            long position = error.offsetOutOfRangePartitions().getOrDefault(partition, span.next);
            if (failure.isPresent()) {
                Gap gap = ClusterAccess.gap(partition.topic(), failure.get());
                reading.fail(span, gap.reworded(cause -> "the offset is no longer in the log; " + cause));
            } else if (error instanceof LogTruncationException || reply.get() <= position) {
                // The log start (the reply) has not passed the position, or the consumer saw the log diverge.
                handleTruncation(span, error, leaders);
            } else {
                reading.skipDeletedOffsets(span, reply.get());
                consumer.seek(partition, reply.get());
                stalledNanos = 0;
            }
        });
    }

    /**
     * Fails the span. A read in follow mode that is not stopped by this resumes where the new leader's log diverges after an unclean
     * election, or else at the end of that log.
     */
    private void handleTruncation(Span span, OffsetOutOfRangeException error, LeaderCalls leaders) {
        reading.fail(span, Gap.Category.VANISHED, "the log was truncated, or the topic was created again");
        if (reading.isFollowing() && !reading.isStopped()) {
            Optional.ofNullable(
                            error instanceof LogTruncationException cut
                                    ? cut.divergentOffsets().get(span.partition)
                                    : null)
                    .map(OffsetAndMetadata::offset)
                    .or(() -> leaders.listOffsets(OffsetQuery.END, List.of(span.partition))
                            .only()
                            .observed("")
                            .value())
                    .ifPresent(offset -> {
                        span.failed = false;
                        span.next = offset;
                        span.available = offset;
                        consumer.seek(span.partition, offset);
                    });
        }
    }

    private void giveUpIfStalled() {
        List<TopicPartition> behind = open.values().stream()
                .filter(span -> span.isOpen() && span.next < span.available)
                .map(span -> span.partition)
                .toList();
        Duration patience = reading.cluster.stallTimeout();
        if (behind.isEmpty()) {
            stalledNanos = 0;
        } else if (stalledNanos >= patience.toNanos()) {
            stalledNanos = 0;
            reading.cluster
                    .calls()
                    .leaders(List.of())
                    .listOffsets(OffsetQuery.END, behind)
                    .forEach((partition, reply) -> reading.fail(
                            requireNonNull(open.get(partition)),
                            reply.error().filter(ClusterAccess::isMissing).isPresent()
                                    ? Gap.Category.VANISHED
                                    : Gap.Category.UNREACHABLE,
                            "no progress for " + patience.toMillis() + " ms; "
                                    + reply.error()
                                            .map(AdminErrors::reason)
                                            .orElseGet(() -> "the log ends at " + reply.get()
                                                    + ". Check quotas and the network, or raise callTimeout")));
        }
    }

    private OperationInterruptedException interrupted() {
        return new OperationInterruptedException("records of topic " + reading.selection.topic);
    }

    @Override
    public void close() {
        Consumers.close(consumer);
    }
}
