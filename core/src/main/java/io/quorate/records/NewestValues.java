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
 * Tracks the newest source record of each key, so that a copy to a compacted topic does not overwrite a newer value with an older one.
 * Within a source partition the offset decides which record is newer, as in compaction; between partitions the timestamp does. Keys and
 * values are kept as hashes, as Kafka's log cleaner does with keys. Not thread-safe. {@link Copying} calls it.
 */
final class NewestValues {
    /** Whether an offered record belongs to this copy. */
    enum Use {
        /** It is not part of this copy, but an earlier one may have written it. */
        EARLIER,
        /** It is part of this copy, and is written unless its key already has a newer value. */
        IF_NEWEST,
        /** It is part of this copy, and is written even after a newer value, because its target may not be compacted. */
        ALWAYS
    }

    /**
     * The newest record of a key so far. {@code rivalTimestamp} is the highest timestamp that the key had in other partitions, or
     * {@code Long.MAX_VALUE} if a missing timestamp prevented a comparison.
     */
    private record Last(int partition, long offset, long timestamp, long valueHash, long rivalTimestamp, Use use) {}

    private final Map<UUID, Last> keys = new HashMap<>();
    private final int partitions;
    private final long maxKeys;
    private boolean untrackedKeyMayBeSplit;

    NewestValues(int partitions, long maxKeys) {
        this.partitions = partitions;
        this.maxKeys = maxKeys;
    }

    /** Notes a record and its copy, which has a key. Returns false if the key keeps a newer record, so that a compacted target does not need this one. */
    @CanIgnoreReturnValue
    boolean offer(ConsumerRecord<?, ?> raw, ProducerRecord<byte[], byte[]> copy, Use use) {
        byte[] place = (copy.topic() + "/" + copy.partition() + "/").getBytes(UTF_8);
        UUID key = UUID.nameUUIDFromBytes(ByteBuffer.allocate(place.length + copy.key().length)
                .put(place)
                .put(copy.key())
                .array());
        Last last = keys.get(key);
        if (last == null && keys.size() >= maxKeys) {
            // There is no room to track this key. That is harmless if all its records are in the partition that follows
            // from it, because their offsets then order them. A record elsewhere puts the result in doubt.
            int home = copy.partition() == null ? javaHash(copy.key()) : copy.partition();
            untrackedKeyMayBeSplit |= home % partitions != raw.partition();
            return true;
        }
        long time = raw.timestamp();
        long value =
                copy.value() == null ? 0 : UUID.nameUUIDFromBytes(copy.value()).getLeastSignificantBits();
        long rival = last == null ? Long.MIN_VALUE : last.rivalTimestamp();
        if (last != null && last.partition() != raw.partition()) {
            if (time < 0 || last.timestamp() < 0) {
                rival = Long.MAX_VALUE;
            } else if (time < last.timestamp() && (use != Use.ALWAYS || value == last.valueHash())) {
                rival = Math.max(rival, time);
                keys.put(
                        key, new Last(last.partition(), last.offset(), last.timestamp(), last.valueHash(), rival, use));
                return false;
            } else {
                // The order of equal values at the same time does not matter. A rival at time - 1 counts as older, so
                // that doubt() does not list the key because of this tie.
                boolean same = time == last.timestamp() && value == last.valueHash();
                rival = Math.max(rival, same ? time - 1 : last.timestamp());
            }
        }
        keys.put(key, new Last(raw.partition(), raw.offset(), time, value, rival, use));
        return true;
    }

    /** Why some keys may not end with their newest value, and what to do. */
    Optional<String> doubt(String source) {
        if (untrackedKeyMayBeSplit) {
            return Optional.of("the heap has room to compare only " + Text.count(maxKeys, "key")
                    + "; repeat the copy with a larger heap, or in parts with filters on the key");
        }
        List<Last> undecided = keys.values().stream()
                .filter(last -> last.use() != Use.EARLIER && last.timestamp() <= last.rivalTimestamp())
                .toList();
        if (undecided.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("for " + Text.count(undecided.size(), "key")
                + ", timestamps do not show that the last record is newer than one in another partition: "
                + String.join(
                        ", ",
                        Text.lines(
                                undecided.stream()
                                        .map(last ->
                                                "offset " + last.offset() + " of " + source + "-" + last.partition())
                                        .toList(),
                                10,
                                ""))
                + ". Send the right values, or repeat the copy with a filter that leaves out the old ones");
    }

    /**
     * Whether Java's default partitioner puts the key into this partition, or did before the topic gained partitions. If not, another
     * partitioner has placed it.
     */
    static boolean mayBePlacedByJava(byte[] key, int partition, int partitionCount) {
        int hash = javaHash(key);
        for (int count = partitionCount; count > partition; count--) {
            if (hash % count == partition) {
                return true;
            }
        }
        return false;
    }

    /** Java's default partitioner takes this modulo the partition count. */
    static int javaHash(byte[] key) {
        return Utils.toPositive(Utils.murmur2(key));
    }
}
