// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.time.Time;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Reads one offset range of each of several partitions with a consumer, and keeps a {@link RecordStamp} of each record.
 * {@link RecordReader} creates an instance for each scan.
 */
final class RecordScan {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Consumer<byte[], byte[]> consumer;
    private final Time time;
    private final int limit;
    private final Map<TopicPartition, List<RecordStamp>> kept = new HashMap<>();
    private final Map<TopicPartition, RecordReader.Range> open = new HashMap<>();

    RecordScan(Consumer<byte[], byte[]> consumer, Time time, int limit) {
        this.consumer = consumer;
        this.time = time;
        this.limit = limit;
    }

    /** Reads up to {@code limit} records of each part. A read that ends early is partial. */
    Map<TopicPartition, Observed<List<RecordStamp>>> run(
            Map<TopicPartition, RecordReader.Range> parts, Duration timeout) {
        parts.forEach((partition, range) -> {
            kept.put(partition, new ArrayList<>());
            if (range.from() < range.end()) {
                open.put(partition, range);
            }
        });
        @Nullable KafkaException failure = null;
        try {
            scan(timeout);
        } catch (InterruptException _) {
            throw new OperationInterruptedException("records of " + parts.keySet());
        } catch (KafkaException e) {
            failure = e;
        } finally {
            consumer.unsubscribe();
        }
        Map<TopicPartition, Observed<List<RecordStamp>>> found = new HashMap<>();
        kept.forEach((partition, record) -> found.put(partition, Observed.present(record)));
        for (Map.Entry<TopicPartition, RecordReader.Range> one : open.entrySet()) {
            String subject =
                    "records of " + one.getKey() + " before " + one.getValue().end();
            found.put(
                    one.getKey(),
                    Observed.of(
                            kept.getOrDefault(one.getKey(), List.of()),
                            List.of(
                                    failure == null
                                            ? new Gap(subject, Gap.Category.UNREACHABLE, "not read within " + timeout)
                                            : AdminErrors.gap(subject, failure))));
        }
        return found;
    }

    private void scan(Duration timeout) {
        if (open.isEmpty()) {
            return;
        }
        consumer.assign(open.keySet());
        open.forEach((partition, range) -> consumer.seek(partition, range.from()));
        long began = time.nanos();
        while (!open.isEmpty() && time.nanos() - began < timeout.toNanos()) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            for (TopicPartition partition : List.copyOf(open.keySet())) {
                RecordReader.Range range = open.get(partition);
                if (range != null
                        && (collectRecords(partition, records.records(partition), range.end())
                                || hasReached(partition, range.end()))) {
                    open.remove(partition);
                    consumer.pause(List.of(partition));
                }
            }
        }
    }

    /**
     * Keeps the stamps of the fetched records. Returns whether the partition is finished, because the range's end or the limit was reached.
     */
    private boolean collectRecords(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records, long end) {
        List<RecordStamp> run = Objects.requireNonNull(kept.get(partition));
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (record.offset() >= end) {
                return true;
            }
            run.add(new RecordStamp(
                    record.offset(), Instant.ofEpochMilli(record.timestamp()), checksum(record.key(), record.value())));
            if (run.size() >= limit) {
                return true;
            }
        }
        return false;
    }

    /** Asks for the consumer's position, because transaction markers advance it without being returned as records. */
    private boolean hasReached(TopicPartition partition, long end) {
        return consumer.position(partition, POLL) >= end;
    }

    /** {@link RecordStamp} describes the bits. */
    private static long checksum(byte @Nullable [] key, byte @Nullable [] value) {
        long ofKey = key == null ? 0 : crc(key, null) & Integer.MAX_VALUE;
        return (value == null ? Long.MIN_VALUE : 0) | (ofKey << 32) | crc(key, value);
    }

    private static long crc(byte @Nullable [] key, byte @Nullable [] value) {
        CRC32C crc = new CRC32C();
        for (byte @Nullable [] part : new byte @Nullable [][] {key, value}) {
            int length = part == null ? -1 : part.length;
            crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, length).array());
            if (part != null) {
                crc.update(part, 0, part.length);
            }
        }
        return crc.getValue();
    }
}
