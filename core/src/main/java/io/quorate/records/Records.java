// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.RecordSource;
import io.quorate.internal.context.FeatureContext;
import io.quorate.result.OperationFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads, sends and copies records. Get an instance from {@code Quorate.connect(...).records()}.
 *
 * <pre>{@code
 * records.last(RecordQuery.text("orders"), 10).records().forEach(System.out::println);
 * records.send("orders", "4711", "paid").requireSuccess();
 * records.copy(RecordQuery.bytes("orders.DLT"), "orders").requireSuccess();
 * }</pre>
 *
 * <p>No method joins a group, commits an offset or creates a topic. Reading needs READ on the topic, and writing needs WRITE.
 *
 * <p>A read covers the records that exist when it starts. It either reads all of them, or throws an {@link OperationFailedException} that
 * contains the partial {@link ReadResult}; see {@link RecordQuery#allowPartial()}. If a partition is offline at the start or stalls for
 * three call timeouts, the read gives up on that partition. A query that does not match the topic, for example because it names a partition
 * that does not exist, causes an {@code IllegalArgumentException}. A write reports failures in its result instead of throwing, so check the
 * result. An interrupt ends any call with an {@link OperationInterruptedException}.
 *
 * <p>Thread-safe. Each call opens its own consumer or producer and closes it, so send many records in one call.
 *
 * <p>A read reports each part that it could not read as a {@linkplain ReadResult#gaps() gap}. The kind of the gap is {@code VANISHED} for a
 * missing or recreated topic and for records that retention or truncation removed. It is {@code UNREACHABLE} for an offline or stalled
 * partition, and {@code DENIED} for a missing ACL. It is {@code NOT_ASKED} if the read reached its {@link RecordQuery#scanLimit}. It is
 * {@code FAILED} for a start offset beyond the log end, an unreadable record or a corrupt batch. The gap for a corrupt batch names the
 * batch's offsets.
 *
 * <p>A newly elected leader cannot report its log end offset until its high watermark has caught up. In that case, the read ends at the
 * last record that a consumer can fetch, and {@link ReadResult#describe()} says so. A copy is then a success only with
 * {@link RecordQuery#allowHeldBack()}. Reads fetch 4 MB from each broker at a time, unless
 * {@code fetch.max.bytes} is set.
 *
 * <p>Before Kafka 2.8, writing also needs {@code IDEMPOTENT_WRITE} on the cluster. Quorate refuses to send a record without a key to a
 * compacted topic, but this check needs {@code DESCRIBE_CONFIGS} on the topic. Without that ACL, the record reaches the broker, which
 * rejects the whole batch. With {@code auto.create.topics.enable}, a topic that is deleted during a write may be created again, because a
 * producer cannot opt out of automatic topic creation.
 */
public final class Records {
    static {
        RecordSource.register(Records.class, one -> new RecordSource(one.cluster.settings(), one.cluster::requireOpen));
    }

    private final ClusterAccess cluster;

    /**
     * For Quorate's own use. Call {@code quorate.records()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param clientSettings its client settings
     * @param closed whether it has been closed
     */
    public Records(FeatureContext context, Map<String, ?> clientSettings, BooleanSupplier closed) {
        this.cluster = new ClusterAccess(context.calls(), new ClientSettings(clientSettings), closed);
    }

    /**
     * Reads the first records that a query selects. This method takes the records with the lowest offsets from each partition, merges them
     * by timestamp, and returns the first {@code count} records.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param query selects the records
     * @param count the maximum number of records, across all partitions
     * @return the result, with the records
     * @throws OperationFailedException if the result is incomplete
     */
    public <K, V> ReadResult<K, V> first(RecordQuery<K, V> query, int count) {
        RecordQuery.requireAtLeast(0, "count", count);
        return requireCompleteUnlessPartial(
                query, new FirstAndLast<>(startReading(query, Scan.Mode.BOUNDED), count).first());
    }

    /**
     * Reads the last records that a query selects. This method takes the records with the highest offsets from each partition, merges them
     * by timestamp, and returns the last {@code count} records. It searches backwards, so the size of the topic does not matter, unless a
     * filter selects few records. Only the result and one fetch are kept in memory.
     *
     * <p>Timestamps within a partition can be out of order. So that a recently written record is not left out because of an old timestamp,
     * the merge treats each record as no older than the preceding records that were read from its partition. For example, consecutive
     * records with the timestamps 10, 30 and 20 are sorted as if they had 10, 30 and 30.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param query selects the records
     * @param count the maximum number of records, across all partitions
     * @return the result, with the records, oldest first
     * @throws OperationFailedException if the result is incomplete
     */
    public <K, V> ReadResult<K, V> last(RecordQuery<K, V> query, int count) {
        RecordQuery.requireAtLeast(0, "count", count);
        return requireCompleteUnlessPartial(
                query, new FirstAndLast<>(startReading(query, Scan.Mode.BOUNDED), count).last());
    }

    /**
     * Streams the records that a query selects, in offset order within each partition. The records are not kept in memory.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param query selects the records
     * @param action runs on the calling thread; an exception from it ends the read and is propagated
     * @return the result, without the records
     * @throws OperationFailedException if the result is incomplete
     */
    @CanIgnoreReturnValue
    public <K, V> ReadResult<K, V> forEach(RecordQuery<K, V> query, Consumer<? super ConsumerRecord<K, V>> action) {
        requireNonNull(action, "action");
        Reading<K, V> reading = startReading(query, Scan.Mode.BOUNDED);
        streaming(reading, action).readToEnd();
        return requireCompleteUnlessPartial(query, new ReadResult<>(reading, List.of(), reading.nextOffsets()));
    }

    /**
     * Streams records as they arrive. Partitions that are added during the read are noticed within 5 s and are also read. Reading starts at
     * the end of each partition, unless the query sets a start position. This method returns when {@code stop} returns {@code true}, when
     * the read reaches the query's limit or its end offsets, or when the {@code Quorate} is closed. With
     * {@link RecordQuery#allowPartial()}, an offline partition is reported as a gap until it is online again, and reading then resumes at
     * the previous position.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param query selects the records
     * @param action runs on the calling thread; an exception from it ends the read and is propagated
     * @param stop the stop condition. It is checked before each poll, which is several times a second while the cluster responds
     * @return the result, without the records
     * @throws OperationFailedException if records were missed, or a partition stays offline
     * @throws IllegalArgumentException if the query has an end time but no end offsets
     */
    @CanIgnoreReturnValue
    public <K, V> ReadResult<K, V> follow(
            RecordQuery<K, V> query, Consumer<? super ConsumerRecord<K, V>> action, BooleanSupplier stop) {
        requireNonNull(action, "action");
        requireNonNull(stop, "stop");
        query.selection().requireEndOfFollow();
        Reading<K, V> reading = startReading(query, Scan.Mode.FOLLOW);
        new Following(reading).followUntil(stop, streaming(reading, action));
        return requireCompleteUnlessPartial(query, new ReadResult<>(reading, List.of(), reading.nextOffsets()));
    }

    /**
     * Sends one record of UTF-8 text.
     *
     * @param topic the topic name
     * @param key the key, or null
     * @param value the value, or null for a tombstone
     * @return the result, with the outcome of the send
     */
    public SendResult send(String topic, @Nullable String key, @Nullable String value) {
        return send(List.of(new ProducerRecord<>(topic, key, value)), new StringSerializer(), new StringSerializer());
    }

    /**
     * Sends records with {@code acks=all}, in order within each partition, and waits for the outcome of each. The send is not
     * transactional. If a topic or partition does not exist, or a topic is one of Kafka's internal topics, this method sends nothing. It
     * also sends nothing if a record has no key and Quorate knows that the record's topic is compacted.
     *
     * @param records the records, with their topics, and optionally partitions, timestamps and headers
     * @return the result, with the outcome for each record
     */
    public SendResult send(List<ProducerRecord<byte[], byte[]>> records) {
        cluster.requireOpen();
        return Writing.sendAll(cluster, List.copyOf(records));
    }

    /**
     * Serializes all records, then sends them as {@link #send(List)} does. If a serializer throws, the exception is propagated and nothing
     * is sent. A null key or value stays null.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     * @param records the records, with their topics, and optionally partitions, timestamps and headers
     * @param keys the key serializer; you configure and close it
     * @param values the value serializer; you configure and close it
     * @return the result, with the outcome for each record
     */
    public <K, V> SendResult send(List<ProducerRecord<K, V>> records, Serializer<K> keys, Serializer<V> values) {
        List<ProducerRecord<byte[], byte[]>> serialized = new ArrayList<>();
        for (ProducerRecord<K, V> record : records) {
            String topic = record.topic();
            Headers headers = new RecordHeaders(record.headers().toArray());
            byte[] key = record.key() == null ? null : keys.serialize(topic, headers, record.key());
            byte[] value = record.value() == null ? null : values.serialize(topic, headers, record.value());
            serialized.add(new ProducerRecord<>(topic, record.partition(), record.timestamp(), key, value, headers));
        }
        return send(serialized);
    }

    /**
     * Copies the records that a query selects. Keys, values and headers are copied byte for byte. The new records get new timestamps, so
     * that retention does not delete them at once, and are partitioned by key. The source's end offsets are captured first, so you can copy
     * a topic to itself. The copy stops at the first record that cannot be written. If the thread is interrupted, the exception's message
     * contains the offsets at which to continue. The source is not changed: a second call copies the records again.
     *
     * <p>If an open transaction holds back records before those end offsets, the copy waits for it for 5 s, or for the call timeout if that
     * is shorter. If records are still held back then, the result is not a success; see {@link RecordQuery#allowHeldBack()}. With
     * {@link RecordQuery#until}, each partition ends at its first newer record.
     *
     * <p>The copy waits for the outcome of a record that may be too large for the target, so that no later record passes it. Without
     * {@code DESCRIBE_CONFIGS} on the target, it can only guess which those are. After other failures, records that were in flight may
     * still be written; see {@link CopyResult#copiedAfterFailure()}.
     *
     * <p>The result is not a success if the copies alone are likely to exceed the target's {@code retention.bytes} so far that Kafka
     * deletes some. This is checked after writing, from their compressed size. Nor is it a success if the target has already lost some.
     * For smaller doubts, see {@link CopyResult#mayExceedRetention()}.
     *
     * <p>The copy uses gzip, unless the cluster is Azure Event Hubs or the client settings have a {@code compression.type}. For a faster
     * copy, set that config to zstd or lz4. Unless the client settings have a {@code batch.size}, batches are as large as the target topic
     * and the heap allow, up to 512 KB. Without {@code DESCRIBE_CONFIGS} on the target, batches are at most 16 KB instead. Records without
     * a key go to one partition until a batch is full, and then to another.
     *
     * <p>In a compacted target, each key ends up with the value of its newest source record, which may be a tombstone. If a key occurs in
     * several source partitions, timestamps decide which record is newest. The copy skips a record if it has already read a newer one with
     * the same key from another partition.
     *
     * <p>You may copy a topic in several calls, each with some of its partitions or offsets. In a compacted target, a later call could then
     * overwrite a newer value. To prevent that, the copy also reads the unselected partitions, and the records before the start offsets. It
     * applies the query's filters to these extra records, and uses them to find the newest record of each key. It does not copy them.
     *
     * <p>The copy continues if the newest record of a key cannot be determined, but its result is not a success. This happens if:
     *
     * <ul>
     *   <li>The timestamps to compare are equal or missing.
     *   <li>The records needed for the comparison cannot be read.
     *   <li>There are too many keys to track in memory, and an untracked key appears to occur in several source partitions, because one of
     *       its records is not in the partition that the default partitioner would choose. The copy tracks keys in at most an eighth of the
     *       heap, at about 130 bytes per key.
     * </ul>
     *
     * <p>Without {@code DESCRIBE_CONFIGS} on the target, the copy cannot tell whether the target is compacted. It then leaves out no record,
     * and is no success if a key may have ended with an old value.
     *
     * <p>If the target has several partitions and may be compacted, the copy stops at the first key that Java's default partitioner cannot
     * have placed in the source. Name the partitions with a mapping. {@link RecordQuery#allowReorderedKeys()} accepts both risks.
     *
     * @param query selects the records
     * @param topic the target, which must exist and not be internal
     * @return the result, with the number of records copied and the offsets to resume from
     */
    public CopyResult copy(RecordQuery<?, ?> query, String topic) {
        requireNonNull(topic, "topic");
        return new Copying<>(
                        cluster,
                        query,
                        raw -> new ProducerRecord<>(topic, null, null, raw.key(), raw.value(), raw.headers()))
                .copyTo(topic);
    }

    /**
     * Copies as {@link #copy(RecordQuery, String)} does, but your function builds each new record. The function can keep the record's
     * timestamp or partition, change its headers, or choose its topic. Each target topic must exist and must not be internal. This is
     * checked when the function first returns a record for that topic. For a compacted target, the newest record of each key is determined
     * from the mapped keys and the source timestamps. When you copy part of a topic, the function is also called for the extra records that
     * are read only to determine the newest record of each key. The function and the query's filters should therefore have no side effects.
     *
     * @param query selects the records
     * @param mapping receives each raw record; an exception from it ends the copy, and is reported as a gap in the result
     * @return the result, with the number of records copied and the offsets to resume from
     */
    public CopyResult copy(
            RecordQuery<?, ?> query, Function<ConsumerRecord<byte[], byte[]>, ProducerRecord<byte[], byte[]>> mapping) {
        return new Copying<>(cluster, query, requireNonNull(mapping, "mapping")).run();
    }

    private <K, V> Reading<K, V> startReading(RecordQuery<K, V> query, Scan.Mode mode) {
        Reading<K, V> reading = new Reading<>(cluster, query);
        reading.locate(mode);
        return reading;
    }

    private static <K, V> Streaming<K, V> streaming(
            Reading<K, V> reading, Consumer<? super ConsumerRecord<K, V>> action) {
        return new Streaming<>(reading, (raw, decoded) -> {
            action.accept(decoded);
            return true;
        });
    }

    private static <K, V> ReadResult<K, V> requireCompleteUnlessPartial(
            RecordQuery<K, V> query, ReadResult<K, V> result) {
        if (!query.selection().allowPartial) {
            result.requireSuccess();
        }
        return result;
    }
}
