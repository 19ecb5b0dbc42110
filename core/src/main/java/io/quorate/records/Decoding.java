// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/** The caller's code that turns stored records into selected ones. */
record Decoding<K, V>(
        Function<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> decode,
        Predicate<ConsumerRecord<K, V>> filter,
        @Nullable BiConsumer<ConsumerRecord<byte[], byte[]>, RuntimeException> onUnreadable) {

    static <K, V> Decoding<K, V> with(Deserializer<K> keys, Deserializer<V> values) {
        return new Decoding<>(raw -> decoded(raw, keys, values), any -> true, null);
    }

    private static <K, V> ConsumerRecord<K, V> decoded(
            ConsumerRecord<byte[], byte[]> raw, Deserializer<K> keys, Deserializer<V> values) {
        // Some deserializers remove the headers that they use, and a copy must keep them.
        Headers headers = new RecordHeaders(raw.headers().toArray());
        return new ConsumerRecord<>(
                raw.topic(),
                raw.partition(),
                raw.offset(),
                raw.timestamp(),
                raw.timestampType(),
                raw.serializedKeySize(),
                raw.serializedValueSize(),
                raw.key() == null ? null : keys.deserialize(raw.topic(), headers, raw.key()),
                raw.value() == null ? null : values.deserialize(raw.topic(), headers, raw.value()),
                headers,
                raw.leaderEpoch());
    }
}
