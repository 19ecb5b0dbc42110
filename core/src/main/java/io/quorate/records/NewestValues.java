// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.text.Text;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * The record with which each key of a copy ends. Within a partition of the source the offset tells which is newer, as
 * in compaction, and between partitions the timestamp. Keeps hashes, as Kafka's log cleaner does. Not thread-safe.
 */
final class NewestValues {
    /** What is done with a record. */
    enum Use {
        /** It is not part of this copy, but an earlier one may have written it. */
        EARLIER,
        IF_NEWEST
    }

    /** The rival is the highest timestamp that the key had in other partitions. */
    private record Last(int partition, long offset, long timestamp, long value, long rival, Use use) {}

    private final Map<UUID, Last> keys = new HashMap<>();
    private final int partitions;
    private final long maxKeys;
    private boolean unchecked;

    NewestValues(int partitions, long maxKeys) {
        this.partitions = partitions;
        this.maxKeys = maxKeys;
    }

    /** Notes a record and its copy, which has a key. Returns false if the copy would replace a newer value. */
    @CanIgnoreReturnValue
    boolean offer(ConsumerRecord<?, ?> raw, ProducerRecord<byte[], byte[]> copy, Use use) {
        byte[] place = (copy.topic() + "/" + copy.partition() + "/").getBytes(UTF_8);
        UUID key = UUID.nameUUIDFromBytes(ByteBuffer.allocate(place.length + copy.key().length)
                .put(place)
                .put(copy.key())
                .array());
        Last last = keys.get(key);
        if (last == null && keys.size() >= maxKeys) {
            // If all records of a key are in the partition that follows from it, their offsets order them.
            int home = copy.partition() == null ? javaHash(copy.key()) : copy.partition();
            unchecked |= home % partitions != raw.partition();
            return true;
        }
        long time = raw.timestamp();
        long value =
                copy.value() == null ? 0 : UUID.nameUUIDFromBytes(copy.value()).getLeastSignificantBits();
        long rival = last == null ? Long.MIN_VALUE : last.rival();
        if (last != null && last.partition() != raw.partition()) {
            if (time < 0 || last.timestamp() < 0) {
                rival = Long.MAX_VALUE;
            } else if (time < last.timestamp()) {
                rival = Math.max(rival, time);
                keys.put(key, new Last(last.partition(), last.offset(), last.timestamp(), last.value(), rival, use));
                return false;
            } else {
                // The order of equal values at the same time does not matter.
                boolean same = time == last.timestamp() && value == last.value();
                rival = Math.max(rival, same ? time - 1 : last.timestamp());
            }
        }
        keys.put(key, new Last(raw.partition(), raw.offset(), time, value, rival, use));
        return true;
    }

    /** Why some keys may not end with their newest value, and what to do. */
    Optional<String> doubt(String source) {
        if (unchecked) {
            return Optional.of("the heap has room to compare only " + Text.count(maxKeys, "key")
                    + "; repeat the copy with a larger heap, or in parts with filters on the key");
        }
        List<Last> open = keys.values().stream()
                .filter(last -> last.use() != Use.EARLIER && last.timestamp() <= last.rival())
                .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("for " + Text.count(open.size(), "key")
                + ", timestamps do not show that the last record is newer than one in another partition: "
                + String.join(
                        ", ",
                        Text.lines(
                                open.stream()
                                        .map(last ->
                                                "offset " + last.offset() + " of " + source + "-" + last.partition())
                                        .toList(),
                                10,
                                ""))
                + ". Send the right values, or repeat the copy with a filter that leaves out the old ones");
    }

    /** Java's default partitioner takes this modulo the partition count. */
    static int javaHash(byte[] key) {
        return Utils.toPositive(Utils.murmur2(key));
    }
}
