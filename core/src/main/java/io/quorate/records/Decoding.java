// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * The caller's code in a {@link RecordQuery}: its deserializers, filter, and handler for unreadable records. The parts are combined in Java
 * records rather than lambdas, so that two queries with the same parts are equal.
 */
record Decoding<K, V>(
        Function<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> decode,
        Predicate<? super ConsumerRecord<K, V>> filter,
        @Nullable BiConsumer<ConsumerRecord<byte[], byte[]>, RuntimeException> onUnreadable) {
    private static final Predicate<Object> ANY = Objects::nonNull;
    static final Decoding<byte[], byte[]> BYTES = new Decoding<>(raw -> raw, ANY, null);
    static final Decoding<String, String> TEXT = with(new StringDeserializer(), new StringDeserializer());

    static <K, V> Decoding<K, V> with(Deserializer<K> keys, Deserializer<V> values) {
        return new Decoding<>(new Deserializers<>(keys, values), ANY, null);
    }

    Decoding<K, V> and(Predicate<? super ConsumerRecord<K, V>> test) {
        return new Decoding<>(decode, new Both<ConsumerRecord<K, V>>(filter, test), onUnreadable);
    }

    private record Both<T>(Predicate<? super T> first, Predicate<? super T> second) implements Predicate<T> {
        @Override
        public boolean test(T value) {
            return first.test(value) && second.test(value);
        }
    }

    private record Deserializers<K, V>(Deserializer<K> keys, Deserializer<V> values)
            implements Function<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> {
        @Override
        public ConsumerRecord<K, V> apply(ConsumerRecord<byte[], byte[]> raw) {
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
}
