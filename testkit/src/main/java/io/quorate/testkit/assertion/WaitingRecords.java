// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link GroupAssert} how much of a lag in offsets is records. Transaction markers, aborted transactions and compacted records take up
 * offsets, but give a consumer nothing to commit. An instance serves one assertion, and opens a consumer only when it needs one.
 */
final class WaitingRecords implements AutoCloseable {
    private final Supplier<Map<String, Object>> clientConfig;
    private final AssertionPoller poller;
    private @Nullable TopicReader<byte[], byte[]> reader;

    /** {@code clientConfig} throws {@link IllegalStateException} if there is only an admin client. */
    WaitingRecords(Supplier<Map<String, Object>> clientConfig, AssertionPoller poller) {
        this.clientConfig = clientConfig;
        this.poller = poller;
    }

    /** Returns the lag in records, which is exact up to {@code limit}; empty if the partition cannot be read. */
    OptionalLong count(TopicPartition partition, GroupLag.Lag lag, long limit)
            throws InterruptedException, TimeoutException {
        try {
            if (reader == null) {
                reader = new TopicReader<>(
                        clientConfig.get(), poller, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            }
            return OptionalLong.of(reader.countRecords(partition, lag.from(), lag.end(), limit));
        } catch (IllegalStateException | KafkaException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
        }
    }
}
