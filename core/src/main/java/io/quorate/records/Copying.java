// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.text.Text;
import io.quorate.records.SendResult.Delivery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One copy. It stops at the first record that cannot be written, and remembers of the others only their number. */
final class Copying<K, V> {
    private static final int MAX_FAILURES = 100;

    private final Reading<K, V> reading;
    private final Targets targets;
    private final Function<ConsumerRecord<byte[], byte[]>, ProducerRecord<byte[], byte[]>> mapping;

    // The producer's thread writes these.
    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final List<Gap> failures = new CopyOnWriteArrayList<>();
    private final Map<Integer, Long> firstFailed = new ConcurrentHashMap<>();
    private final Map<Refusal, Long> refusals = new ConcurrentHashMap<>();

    Copying(Reading<K, V> reading, Function<ConsumerRecord<byte[], byte[]>, ProducerRecord<byte[], byte[]>> mapping) {
        this.reading = reading;
        this.targets = new Targets(reading.cluster);
        this.mapping = mapping;
    }

    /** Checks the target first, so that a misspelt one is noticed even if there is nothing to copy. */
    CopyResult to(String topic) {
        reading.cluster.requireOpen();
        targets.objection(topic).ifPresent(failures::add);
        return run();
    }

    CopyResult run() {
        reading.locate(Scan.Mode.BOUNDED);
        if (failures.isEmpty() && !reading.isStopped()) {
            try (Writing writing = new Writing(reading.cluster)) {
                try {
                    new Streaming<>(reading, (raw, decoded) -> send(writing, raw)).toTheEnd();
                } catch (OperationInterruptedException e) {
                    throw e;
                } catch (RuntimeException e) {
                    // From the caller's filter or mapping, say. Records have been written, so the caller needs the
                    // offsets.
                    failures.add(
                            new Gap("the rest of topic " + reading.selection.topic, Gap.Kind.FAILED, e.toString()));
                }
                writing.flush();
            } catch (OperationInterruptedException e) {
                // The producer is closed, so each record that is not acknowledged has been noted.
                OperationInterruptedException told = new OperationInterruptedException("the copy of topic "
                        + reading.selection.topic + " after " + Text.count(copied.get(), "record") + " ("
                        + read().continuation() + ")");
                told.addSuppressed(e);
                throw told;
            }
        }
        refusals.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(one -> failures.add(one.getKey().at(reading.selection.topic, one.getValue())));
        return new CopyResult(reading.selection.topic, read(), copied.get(), unknown.get(), failures);
    }

    private ReadResult<K, V> read() {
        SortedMap<Integer, Long> next = reading.nextOffsets();
        next.putAll(firstFailed);
        return new ReadResult<>(reading, List.of(), next);
    }

    private boolean send(Writing writing, ConsumerRecord<byte[], byte[]> raw) {
        if (!failures.isEmpty() || !refusals.isEmpty()) {
            return false;
        }
        ProducerRecord<byte[], byte[]> record = requireNonNull(mapping.apply(raw), "the mapping returned null");
        int partition = raw.partition();
        long offset = raw.offset();
        Optional<Gap> objection = targets.objection(record);
        if (objection.isPresent()) {
            note(partition, offset, Delivery.notWritten(objection.get()));
            return false;
        }
        writing.send(record, delivery -> note(partition, offset, delivery));
        return true;
    }

    private void note(int partition, long offset, Delivery delivery) {
        Optional<Gap> failure = delivery.failure();
        if (failure.isEmpty()) {
            copied.incrementAndGet();
            return;
        }
        if (delivery.isOutcomeUnknown()) {
            unknown.incrementAndGet();
        }
        firstFailed.merge(partition, offset, Math::min);
        Gap gap = failure.get();
        Refusal refusal = new Refusal(partition, gap);
        if (refusals.size() < MAX_FAILURES || refusals.containsKey(refusal)) {
            refusals.merge(refusal, offset, Math::min);
        }
    }

    /** The records in flight usually fail for the same reason, so only the first of them is named. */
    private record Refusal(int partition, Gap gap) {
        Gap at(String topic, long offset) {
            return new Gap(
                    "offset " + offset + " of " + topic + "-" + partition + " to " + gap.subject(),
                    gap.kind(),
                    gap.cause());
        }
    }
}
