// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.topic.RecordTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Specifies which records to read from a topic and how to deserialize them. The default is all committed records of all partitions.
 *
 * <pre>{@code
 * RecordQuery.text("orders").from(Instant.parse("2026-03-01T08:00:00Z")).filter(order -> "4711".equals(order.key()))
 * }</pre>
 *
 * <p>Start bounds are inclusive, and end bounds are exclusive. If a query has both offset and time bounds, a record must satisfy both.
 *
 * <p>A <i>gap</i> is an entry in {@link ReadResult#gaps()} that describes records that could not be read.
 *
 * <p>This class is immutable: each method returns a new query.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class RecordQuery<K, V> {
    private final Selection selection;
    private final Decoding<K, V> decoding;

    private RecordQuery(Selection selection, Decoding<K, V> decoding) {
        this.selection = selection;
        this.decoding = decoding;
    }

    /**
     * {@return a query for keys and values as raw bytes}
     *
     * @param topic the topic name
     */
    public static RecordQuery<byte[], byte[]> bytes(String topic) {
        return new RecordQuery<>(new Selection(topic), Decoding.BYTES);
    }

    /**
     * {@return a query for keys and values as UTF-8 text}
     *
     * @param topic the topic name
     */
    public static RecordQuery<String, String> text(String topic) {
        return new RecordQuery<>(new Selection(topic), Decoding.TEXT);
    }

    /**
     * Returns a query with your deserializers, which you configure and close. A null key or value, as in a tombstone, stays null.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param topic the topic name
     * @param keys the key deserializer
     * @param values the value deserializer
     * @return the query
     */
    public static <K, V> RecordQuery<K, V> of(String topic, Deserializer<K> keys, Deserializer<V> values) {
        return new RecordQuery<>(
                new Selection(topic), Decoding.with(requireNonNull(keys, "keys"), requireNonNull(values, "values")));
    }

    /**
     * Reads only the given partitions. A partition that does not exist is an error.
     *
     * @param partitions the partition numbers; an empty set selects nothing
     * @return the new query
     */
    public RecordQuery<K, V> partitions(Set<Integer> partitions) {
        partitions.forEach(partition -> requireAtLeast(0, "partition", partition));
        return with(next -> next.partitions = new TreeSet<>(partitions));
    }

    /** {@return a query that starts at the oldest record} This is the default for every read except {@link Records#follow}. */
    public RecordQuery<K, V> fromBeginning() {
        return with(next -> {
            next.fromBeginning = true;
            next.clearStartOffsets();
            next.fromTime = null;
        });
    }

    /**
     * Starts at the same offset in each partition. An offset before the start or beyond the end of a log is an error.
     *
     * @param offset the first offset
     * @return the new query
     */
    public RecordQuery<K, V> fromOffset(long offset) {
        requireAtLeast(0, "offset", offset);
        return with(next -> {
            next.clearStartOffsets();
            next.fromOffset = new Selection.Offsets(Map.of(), offset);
        });
    }

    /**
     * Starts each partition at its own offset, for example at {@link ReadResult#nextOffsets()}. Every partition that the query reads must
     * have a start offset. If you select partitions with {@link #partitions}, offsets for all other partitions are ignored. Otherwise, an
     * offset for a partition that does not exist is an error. Offsets do not say which topic they belong to, so resume a later run with
     * {@link #fromPosition}.
     *
     * @param offsets the first offset, by partition
     * @return the new query
     */
    public RecordQuery<K, V> fromOffsets(Map<Integer, Long> offsets) {
        return with(next -> {
            next.clearStartOffsets();
            next.fromOffset = offsetsByPartition(offsets);
            next.startPartitions = Set.copyOf(offsets.keySet());
        });
    }

    /**
     * Resumes at the {@code position()} of an earlier read or copy. A partition that the position lacks, such as one that was added since,
     * starts at its oldest record. If the topic now has another id, nothing is read, and the result has a gap and the same position. If
     * an id is unknown, as before Kafka 2.8, the result lists that in {@code unverified()}.
     *
     * @param position the position; for a first run, {@link ReadPosition#beginningOf}
     * @return the new query
     * @throws IllegalArgumentException if the position is for a topic of another name
     */
    public RecordQuery<K, V> fromPosition(ReadPosition position) {
        if (!position.topic().equals(selection.topic)) {
            throw new IllegalArgumentException(
                    "Cannot read topic " + selection.topic + " from a position in topic " + position.topic() + ".");
        }
        return fromOffsets(position.offsets()).with(next -> next.position = position);
    }

    /**
     * Starts at the offsets that a consumer group has committed. The read neither joins the group nor commits offsets. In each partition,
     * the read starts with the record at which the group would resume. A partition with records but no committed offset is reported as a
     * gap, because only the consumers know their {@code auto.offset.reset}. The principal needs DESCRIBE on the group.
     *
     * @param groupId the group, which may have members
     * @return the new query
     */
    public RecordQuery<K, V> fromGroup(String groupId) {
        if (requireNonNull(groupId, "groupId").isEmpty()) {
            throw new IllegalArgumentException("The group id is empty");
        }
        return with(next -> {
            next.clearStartOffsets();
            next.group = groupId;
        });
    }

    /**
     * Ends before the same offset in each partition, or at the end of the log if that comes first.
     *
     * @param offset the first offset that is not read
     * @return the new query
     */
    public RecordQuery<K, V> untilOffset(long offset) {
        requireAtLeast(0, "offset", offset);
        return with(next -> next.untilOffset = new Selection.Offsets(Map.of(), offset));
    }

    /**
     * Sets an exclusive end offset for each partition. A selected partition without an end offset is an error.
     *
     * @param offsets the first offset that is not read, by partition
     * @return the new query
     */
    public RecordQuery<K, V> untilOffsets(Map<Integer, Long> offsets) {
        return with(next -> next.untilOffset = offsetsByPartition(offsets));
    }

    /**
     * Selects records with this timestamp or a later one. The read starts at the offset that the broker's timestamp lookup returns, and
     * skips all earlier records without reporting a gap. From that offset on, a record without a timestamp is reported as a gap.
     *
     * @param time the earliest timestamp
     * @return the new query
     */
    public RecordQuery<K, V> from(Instant time) {
        return with(next -> next.fromTime = RecordTime.clampedMillis(time));
    }

    /**
     * Selects records with a timestamp before the given time. Timestamps need not rise with offsets, so the log is still read to its end:
     * add {@link #untilOffsets} to read less. {@link Records#follow} refuses an end time without end offsets. A record without a timestamp
     * is reported as a gap.
     *
     * <p>The result's {@code nextOffsets()} and {@code position()} never pass a newer record, so resuming there skips none.
     *
     * <p>A copy stops each partition at its first newer record, so resuming does not
     * repeat a record either. If older records wait behind that one, the copy is a success only with {@link #allowHeldBack()}. To copy all older
     * records and pass over the newer ones, use a {@link #filter} on the timestamp instead. Without {@code allowHeldBack()}, the query's
     * filters also test the waiting records, to tell whether the copy is complete.
     *
     * <p>A read also returns the older records behind a newer one, and returns them again when it resumes. To get each record once in a
     * recurring read, pass the result of {@code TopicOperations.offsetsAt} to {@link #untilOffsets} instead. To page through the older
     * records, use a {@code filter}.
     *
     * @param time the first timestamp that is not selected
     * @return the new query
     */
    public RecordQuery<K, V> until(Instant time) {
        return with(next -> next.untilTime = RecordTime.clampedMillis(time));
    }

    /**
     * Selects only records that match this predicate and all earlier filters. Tombstones are tested too: their value is null.
     *
     * @param test the predicate, which runs on the calling thread
     * @return the new query
     */
    public RecordQuery<K, V> filter(Predicate<? super ConsumerRecord<K, V>> test) {
        return new RecordQuery<>(selection, decoding.and(requireNonNull(test, "test")));
    }

    /**
     * Ends the read once the given number of records has been selected. Records are counted in the order in which they are fetched.
     *
     * @param records the maximum number of records; zero or more
     * @return the new query
     */
    public RecordQuery<K, V> limit(long records) {
        requireAtLeast(0, "limit", records);
        return with(next -> next.limit = records);
    }

    /**
     * Stops the read and reports a gap after this many bytes of keys and values. Records that are fetched but not selected also count
     * towards the limit. By default, the limit is 1 GiB for {@link Records#last}, and other reads have no limit.
     *
     * @param bytes the limit in bytes; must be positive
     * @return the new query
     */
    public RecordQuery<K, V> scanLimit(long bytes) {
        requireAtLeast(1, "scanLimit", bytes);
        return with(next -> next.scanLimit = bytes);
    }

    /** {@return a query that also reads the records of open and aborted transactions} */
    public RecordQuery<K, V> includeUncommitted() {
        return with(next -> next.isolation = IsolationLevel.READ_UNCOMMITTED);
    }

    /**
     * Sets a handler for deserialization failures. If a record cannot be deserialized, the read passes the record to the handler and
     * continues. By default, such a record is reported as a gap.
     *
     * @param handler receives the raw record and the deserializer's exception
     * @return the new query
     */
    public RecordQuery<K, V> onUnreadable(BiConsumer<ConsumerRecord<byte[], byte[]>, RuntimeException> handler) {
        return new RecordQuery<>(
                selection, new Decoding<>(decoding.decode(), decoding.filter(), requireNonNull(handler, "handler")));
    }

    /**
     * Lets the read continue if some records cannot be read, and reports them in {@link ReadResult#gaps()}. By default, a read stops at its
     * first gap and throws an exception.
     *
     * @return the new query
     */
    public RecordQuery<K, V> allowPartial() {
        return with(next -> next.allowPartial = true);
    }

    /**
     * Lets a copy succeed although it leaves records for a later copy: those behind an open transaction, those behind a record that is
     * too new for {@link #until}, and those that a newly elected leader does not serve yet.
     * Use it for a recurring copy that resumes at {@link CopyResult#nextOffsets()}. The copy then does not wait
     * for open transactions, and {@link CopyResult#heldBack()} says how much is left. Any other gap still makes the copy fail. Reads are not
     * affected.
     *
     * @return the new query
     */
    public RecordQuery<K, V> allowHeldBack() {
        return with(next -> next.allowHeldBack = true);
    }

    /**
     * Lets a copy succeed although the records of a key may be out of order in the target. The copy then gives keys to Java's default
     * partitioner although another one placed them in the source, and takes a target whose {@code cleanup.policy} it cannot read as not
     * compacted. Use it if the target is not compacted, or if its producers use Java's default partitioner. A target that is known to be
     * compacted still gets the newest value of each key. Reads are not affected.
     *
     * @return the new query
     */
    public RecordQuery<K, V> allowReorderedKeys() {
        return with(next -> next.allowReorderedKeys = true);
    }

    Selection selection() {
        return selection;
    }

    Decoding<K, V> decoding() {
        return decoding;
    }

    private RecordQuery<K, V> with(Consumer<Selection> change) {
        Selection next = selection.copy();
        change.accept(next);
        return new RecordQuery<>(next, decoding);
    }

    private static Selection.Offsets offsetsByPartition(Map<Integer, Long> offsets) {
        Map<Integer, Long> copy = Map.copyOf(offsets);
        copy.values().forEach(offset -> requireAtLeast(0, "offset", offset));
        return new Selection.Offsets(copy, null);
    }

    static void requireAtLeast(long least, String name, long value) {
        if (value < least) {
            throw new IllegalArgumentException(name + " must be at least " + least + ", but is " + value);
        }
    }

    /**
     * Compares this query with another. Deserializers, filters and handlers are compared with their own {@code equals} methods, so they
     * usually must be the same instances.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecordQuery<?, ?> that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(selection.values(), decoding);
    }
}
