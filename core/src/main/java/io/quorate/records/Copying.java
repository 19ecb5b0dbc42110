// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.records.NewestValues.Use;
import io.quorate.records.SendResult.Delivery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link Records#copy}: streams the source records, maps them, and sends them to their target topics. It stops at the
 * first record that cannot be written, and only counts the written ones. For a compacted target, it leaves out a record if another source
 * partition has already shown a newer value of its key.
 */
final class Copying<K, V> {
    private static final int MAX_FAILURES = 100;

    private static final Subject NEWEST_VALUES = new Subject.Other("the newest value of each key");

    private static final String KEYS_MAY_SPLIT =
            "keys of the source are not where Java's default partitioner puts them. If their producers"
                    + " use another one, as librdkafka does, new values and tombstones may go to other partitions than the"
                    + " copies. To choose the partition, use copy(query, mapping)";

    /** About an eighth of the heap. */
    private static final long MAX_KEYS = Runtime.getRuntime().maxMemory() / 1024;

    private final Reading<K, V> reading;
    private final Decoding<K, V> decoding;
    private final HeldBackRecords<K, V> heldBack;
    private final TargetTopics targets;
    private final Function<ConsumerRecord<byte[], byte[]>, ProducerRecord<byte[], byte[]>> mapping;
    private final List<Gap> doubts = new ArrayList<>();
    private final Set<String> unknownPolicy = new TreeSet<>();
    private final Map<Integer, CopyProgress> progress = new HashMap<>();
    private final Map<String, SizeRetention> retention = new TreeMap<>();
    private final List<Gap> possibleOverflows = new ArrayList<>();
    private final List<Gap> unverified = new ArrayList<>();
    private final Set<String> targetsWithMovedKeys = new TreeSet<>();
    private final List<Gap> overflows = new ArrayList<>();

    /** By partition, the offset before which an earlier copy may have taken records. Empty once they are compared. */
    private final Map<Integer, Long> earlierCopyEnds = new HashMap<>();

    /** By target topic and source partition, the first offset that was sent. */
    private final Map<String, Map<Integer, Long>> firstSent = new TreeMap<>();

    /** By source partition, the first offset that was sent to a target which has since been deleted. */
    private final Map<Integer, Long> firstLost = new HashMap<>();

    private @Nullable NewestValues newest;
    private long superseded;

    // The producer's thread writes these.
    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong unknownOutcomes = new AtomicLong();
    private final List<Gap> failures = new CopyOnWriteArrayList<>();
    private final Map<Refusal, Long> refusals = new ConcurrentHashMap<>();

    Copying(
            ClusterAccess cluster,
            RecordQuery<K, V> query,
            Function<ConsumerRecord<byte[], byte[]>, ProducerRecord<byte[], byte[]>> mapping) {
        this.reading = new Reading<>(cluster, query);
        this.decoding = query.decoding();
        this.heldBack = new HeldBackRecords<>(reading, decoding);
        this.targets = new TargetTopics(reading.cluster);
        this.mapping = mapping;
    }

    /** Checks the target first, so that a misspelt one is noticed even if there is nothing to copy. */
    CopyResult copyTo(String topic) {
        reading.cluster.requireOpen();
        targets.reasonToRefuse(topic).ifPresent(failures::add);
        if (!failures.isEmpty()) {
            return run();
        }
        // The cluster has answered, so all clients may connect at once.
        try (Writing writing = Writing.forCopy(reading.cluster, targets, Optional.of(topic));
                Scan scan = Scan.open(reading, Scan.Mode.BOUNDED, Long.MAX_VALUE)) {
            scan.locateAndConnect();
            if (!reading.isStopped()) {
                copy(writing, sink -> {
                    scan.read(List.of(), sink);
                    reading.confirmTopic();
                });
            }
        }
        return result();
    }

    /** Copies to the topics that the mapping chooses. If a failure is already known, it only looks up the offsets for the result. */
    CopyResult run() {
        reading.locate(Scan.Mode.BOUNDED);
        if (failures.isEmpty() && !reading.isStopped()) {
            copy(Writing.forCopy(reading.cluster, targets, Optional.empty()), Streaming::readToEnd);
        }
        return result();
    }

    private void copy(Writing writing, Consumer<Streaming<K, V>> source) {
        try (writing) {
            prepareComparison();
            try {
                Streaming<K, V> streaming = new Streaming<>(
                        reading, heldBack::countIfBehindNewerRecord, (raw, decoded) -> send(writing, raw));
                source.accept(streaming);
                if (heldBack.awaitTransactionsAndExtendSpans()) {
                    streaming.readToEnd();
                }
                failures.addAll(heldBack.gaps());
            } catch (OperationInterruptedException e) {
                throw e;
            } catch (RuntimeException e) {
                // From the caller's filter or mapping, say. Records have been written, so the caller needs the offsets.
                failures.add(new Gap(
                        new Subject.Part("the rest", new Subject.Topic(reading.selection.topic)),
                        Gap.Category.FAILED,
                        e.toString()));
            }
            writing.flush();
            if (copied.get() > 0) {
                firstSent.forEach(this::confirmTarget);
            }
            retention.forEach((topic, target) ->
                    target.reportOverflow(writing.traffic(topic), overflows::add, possibleOverflows::add));
        } catch (OperationInterruptedException e) {
            // The producer is closed, so each record that is not acknowledged has been noted.
            OperationInterruptedException withProgress = new OperationInterruptedException("the copy of topic "
                    + reading.selection.topic + " after " + Text.count(copied.get(), "record") + " ("
                    + readResult().continuation() + CopyResult.repeats(countCopiedAfterFailure())
                    + " Records that were in flight may have been written."
                    + doubt().map(cause -> " Also, " + cause).orElse("") + ")");
            withProgress.addSuppressed(e);
            throw withProgress;
        }
    }

    /** A producer goes on writing to a recreated topic without an error, so only the topic id shows that earlier copies are gone. In the same topic, the log starts show it. */
    private void confirmTarget(String topic, Map<Integer, Long> firstOffsets) {
        try {
            if (targets.wasDeletedSinceCheck(topic)) {
                failures.add(new Gap(
                        Gap.topicSubject(topic),
                        Gap.Category.VANISHED,
                        "it was deleted or recreated during the copy, so the records that were written before are gone."
                                + " Continuing copies them again, and repeats the others"));
                firstOffsets.forEach((partition, offset) -> firstLost.merge(partition, offset, Math::min));
            } else {
                requireNonNull(retention.get(topic)).reportDeletedCopies(overflows::add, unverified::add);
            }
        } catch (KafkaException e) {
            doubts.add(AdminErrors.gap(new Subject.Other("id of topic " + topic + " after the copy"), e));
        }
    }

    private CopyResult result() {
        ReadResult<K, V> read = readResult();
        refusals.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(one ->
                        failures.add(one.getKey().toGap(reading.selection.topic, one.getValue(), read.nextOffsets())));
        doubt().ifPresent(cause -> doubts.add(
                new Gap(NEWEST_VALUES, unknownPolicy.isEmpty() ? Gap.Category.FAILED : Gap.Category.DENIED, cause)));
        doubts.addAll(overflows);
        unverified.addAll(possibleOverflows);
        targetsWithMovedKeys.forEach(topic -> unverified.add(new Gap(
                new Subject.Part("partitions of the keys", Gap.topicSubject(topic)),
                Gap.Category.NOT_ASKED,
                "some " + KEYS_MAY_SPLIT)));
        return new CopyResult(
                reading.selection.topic,
                read,
                heldBack.counts(),
                copied.get(),
                unknownOutcomes.get(),
                failures,
                notes(),
                doubts,
                unverified,
                countCopiedAfterFailure(),
                !overflows.isEmpty() || !possibleOverflows.isEmpty());
    }

    private long countCopiedAfterFailure() {
        return progress.values().stream().mapToLong(CopyProgress::afterFailure).sum();
    }

    private String notes() {
        return (superseded == 0
                        ? ""
                        : "\nLeft out " + Text.count(superseded, "record")
                                + " with a newer value in another partition.")
                + ReadResult.lines(heldBack.notes());
    }

    /** Prepares to find the newest value of each key, and notes the parts of the source that an earlier copy may have taken. */
    private void prepareComparison() {
        Selection selection = reading.selection;
        if (reading.partitionCount() > 1) {
            newest = new NewestValues(reading.partitionCount(), MAX_KEYS);
        }
        for (int partition = 0; partition < reading.partitionCount(); partition++) {
            if (selection.partitions != null && !selection.partitions.contains(partition)) {
                earlierCopyEnds.put(partition, selection.endOffset(partition));
            }
        }
        if (selection.hasStart()) {
            reading.spans.forEach(span -> earlierCopyEnds.put(span.partition.partition(), span.next));
        }
    }

    /**
     * Whether the record must be left out because its target is compacted and its key has a newer value in another partition. Records the
     * key for later comparisons. The first keyed record for a target that may be compacted also triggers the read of what earlier copies may have
     * taken.
     */
    private boolean trackKeyAndCheckSuperseded(
            ConsumerRecord<byte[], byte[]> raw, ProducerRecord<byte[], byte[]> record) {
        // There is no comparison (newest is null) if the source has one partition, whose offsets order the values.
        if (newest == null || record.key() == null) {
            return false;
        }
        Optional<Boolean> compacted = targets.isCompacted(record.topic());
        if (!compacted.orElse(!reading.selection.allowReorderedKeys)) {
            return false;
        }
        if (!earlierCopyEnds.isEmpty()) {
            readKeysOfEarlierCopies(newest);
        }
        if (compacted.isEmpty()) {
            // Leaving a record out would lose it if the target is not compacted, so the comparison only judges the
            // result.
            unknownPolicy.add(record.topic());
            newest.offer(raw, record, Use.ALWAYS);
            return false;
        }
        return !newest.offer(raw, record, Use.IF_NEWEST);
    }

    /** Reads the unselected partitions and the records before the start offsets, and adds their keys to the comparison. Copies nothing. */
    private void readKeysOfEarlierCopies(NewestValues values) {
        Selection selection = reading.selection;
        RecordQuery<byte[], byte[]> query = RecordQuery.bytes(selection.topic)
                .partitions(earlierCopyEnds.keySet())
                .untilOffsets(earlierCopyEnds)
                .allowPartial();
        earlierCopyEnds.clear();
        query = selection.isolation == IsolationLevel.READ_COMMITTED ? query : query.includeUncommitted();
        Long from = selection.fromTime;
        Reading<byte[], byte[]> before =
                new Reading<>(reading.cluster, from == null ? query : query.from(Instant.ofEpochMilli(from)));
        before.locate(Scan.Mode.BOUNDED);
        new Streaming<>(before, (raw, decoded) -> {
                    copyOf(raw).ifPresent(record -> values.offer(raw, record, Use.EARLIER));
                    return true;
                })
                .readToEnd();
        before.gaps.forEach(
                gap -> doubts.add(
                        new Gap(
                                gap.category(),
                                gap.about(NEWEST_VALUES)
                                        .withMessage(
                                                "records outside the query may be newer: " + gap.describe()
                                                        + ". If no earlier copy took them, the target needs no repair; otherwise send those keys again"))));
    }

    private Optional<ProducerRecord<byte[], byte[]>> copyOf(ConsumerRecord<byte[], byte[]> raw) {
        try {
            return Optional.of(raw)
                    .filter(_ -> reading.selection.includesTime(raw.timestamp())
                            && decoding.filter().test(decoding.decode().apply(raw)))
                    .map(mapping)
                    .filter(record -> record.key() != null);
        } catch (RuntimeException _) {
            return Optional.empty(); // no earlier copy can have written it
        }
    }

    private Optional<String> doubt() {
        String ifPolicyIsUnknown = unknownPolicy.isEmpty()
                ? ""
                : ". This matters if the target is compacted, and the cleanup.policy of "
                        + Text.named("topic", unknownPolicy)
                        + " could not be read. If it is compact, repeating the copy with DESCRIBE_CONFIGS on the target writes the newest values."
                        + " If not, no record is missing, and allowReorderedKeys() accepts this in later copies";
        return newest == null
                ? Optional.empty()
                : newest.doubt(reading.selection.topic).map(cause -> cause + ifPolicyIsUnknown);
    }

    private ReadResult<K, V> readResult() {
        SortedMap<Integer, Long> next = reading.nextOffsets();
        progress.forEach((partition, one) -> one.firstFailed().ifPresent(offset -> next.put(partition, offset)));

        firstLost.forEach((partition, offset) -> next.merge(partition, offset, Math::min));
        return new ReadResult<>(reading, List.of(), next);
    }

    /** Maps and sends one record, unless it is superseded. Returns false to stop the copy before this record. */
    private boolean send(Writing writing, ConsumerRecord<byte[], byte[]> raw) {
        if (!failures.isEmpty() || !refusals.isEmpty()) {
            return false;
        }
        ProducerRecord<byte[], byte[]> record = requireNonNull(mapping.apply(raw), "the mapping returned null");
        Optional<Gap> objection = targets.reasonToRefuse(record).or(() -> reasonNotToMoveKey(writing, raw, record));
        if (objection.isPresent()) {
            trackDelivery(raw).accept(Delivery.notWritten(objection.get()));
            return false;
        }
        if (trackKeyAndCheckSuperseded(raw, record)) {
            superseded++;
        } else {
            if (maySplitKey(writing, raw, record)) {
                targetsWithMovedKeys.add(record.topic());
            }
            writing.fitBatchSizeTo(targets, record.topic());
            long bytes = Writing.size(record);
            SizeRetention target = retention.computeIfAbsent(
                    record.topic(), topic -> new SizeRetention(reading.cluster, targets, topic));
            firstSent.computeIfAbsent(record.topic(), _ -> new HashMap<>()).putIfAbsent(raw.partition(), raw.offset());
            writing.send(
                    record,
                    trackDelivery(raw).andThen(delivery -> delivery.metadata().ifPresent(at -> target.add(at, bytes))));
            if (targets.mayBeTooLarge(record.topic(), bytes)) {
                writing.flush(); // otherwise later records could overtake it, and a resumed copy would repeat them
            }
        }
        return true;
    }

    /** Compaction works within a partition, so the key's own producer could never replace or delete a copy in another one. */
    private Optional<Gap> reasonNotToMoveKey(
            Writing writing, ConsumerRecord<byte[], byte[]> raw, ProducerRecord<byte[], byte[]> record) {
        Optional<Boolean> compacted = targets.isCompacted(record.topic());
        if (reading.selection.allowReorderedKeys
                || !compacted.orElse(true)
                || !maySplitKey(writing, raw, record)
                || NewestValues.mayBePlacedByJava(raw.key(), raw.partition(), reading.partitionCount())) {
            return Optional.empty();
        }
        return Optional.of(
                new Gap(
                        Gap.Category.FAILED,
                        Reason.needsConsent(
                                Gap.topicSubject(record.topic()),
                                (compacted.isPresent()
                                                ? "it is compacted"
                                                : "it may be compacted, as its cleanup.policy cannot be read")
                                        + ", and " + KEYS_MAY_SPLIT
                                        + ", also for the records that have been copied. If Java's partitioner is right for the target, continue with allowReorderedKeys()")));
    }

    /** Whether the copy is placed by Java's default partitioner, although that partitioner did not place the same key in the source. */
    private boolean maySplitKey(
            Writing writing, ConsumerRecord<byte[], byte[]> raw, ProducerRecord<byte[], byte[]> record) {
        return raw.key() != null
                && writing.usesDefaultPartitioner()
                && targets.needsPartitioner(record)
                && Arrays.equals(raw.key(), record.key())
                && NewestValues.javaHash(raw.key()) % reading.partitionCount() != raw.partition();
    }

    /** Registers the record as sent, and returns the listener for its outcome. The listener does not keep the record in memory. */
    private Consumer<Delivery> trackDelivery(ConsumerRecord<byte[], byte[]> raw) {
        int partition = raw.partition();
        long offset = raw.offset();
        return progress.computeIfAbsent(partition, _ -> new CopyProgress())
                .sending(offset)
                .andThen(delivery -> recordOutcome(partition, offset, delivery));
    }

    private void recordOutcome(int partition, long offset, Delivery delivery) {
        Optional<Gap> failure = delivery.failure();
        if (failure.isEmpty()) {
            copied.incrementAndGet();
            return;
        }
        // The first unknown outcome is kept beyond the limit, because the result must have a problem of that kind.
        boolean isFirstUnknown = delivery.isOutcomeUnknown() && unknownOutcomes.incrementAndGet() == 1;
        Gap gap = failure.get();
        Refusal refusal = new Refusal(partition, gap);
        if (isFirstUnknown || refusals.size() < MAX_FAILURES || refusals.containsKey(refusal)) {
            refusals.merge(refusal, offset, Math::min);
        }
    }

    /**
     * A source partition and the reason why writes from it failed. The records in flight usually fail alike, so only the first is named.
     */
    private record Refusal(int partition, Gap gap) {
        Gap toGap(String topic, long offset, Map<Integer, Long> next) {
            // Skipping any but the first failure of a partition would skip the earlier ones too.
            String skip = next.getOrDefault(partition, offset) == offset
                    ? "; or skip the record by continuing at offset " + (offset + 1) + " in that partition."
                    : ".";
            // Continuing alone would stop at the same record.
            String advice = gap.errorType()
                            .filter(RecordTooLargeException.class::equals)
                            .isPresent()
                    ? " First raise that limit (on the target, max.message.bytes), or set the client's compression.type"
                            + " to that of the source's producer" + skip
                    : "";
            return gap.about(new Subject.Other(
                            "offset " + offset + " of " + topic + "-" + partition + " to " + gap.subject()))
                    .reworded(cause -> cause + advice);
        }
    }
}
