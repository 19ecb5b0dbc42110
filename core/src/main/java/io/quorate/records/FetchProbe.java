// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.client.Consumers;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Finds out with its own consumer what no Admin request reports: the log end of a new leader that cannot state it yet, and the end of a
 * corrupt batch. {@link Reading} asks for the first, and {@link Scan} for the second. Not thread-safe.
 */
final class FetchProbe implements AutoCloseable {
    /** The client has no error type for a wrong checksum. */
    private static final Pattern DAMAGED = Pattern.compile(" at offset (\\d{1,18}) is invalid");

    private final ClusterAccess cluster;
    private final Consumer<byte[], byte[]> consumer;

    /** Where a fetch found the log to end, and the first offset of the damaged batch that it met, or -1. */
    record Answer(long end, long damaged) {}

    FetchProbe(ClusterAccess cluster, IsolationLevel isolation) {
        this.cluster = cluster;
        this.consumer = Scan.consumer(cluster, isolation, Scan.Mode.FEW);
    }

    /** The first offset of the batch whose checksum the error is about; -1 for other errors. */
    static long damagedBatch(KafkaException error) {
        Matcher matcher = DAMAGED.matcher(String.valueOf(error.getCause()));
        return matcher.find() ? Long.parseLong(matcher.group(1)) : -1;
    }

    /** The offset after a damaged batch. A fetch from any offset in the batch fails with the same error, which allows a bisection. */
    Optional<Long> findOffsetAfterBatch(TopicPartition partition, long batch, long inside) {
        long low = inside;
        long high = Long.MAX_VALUE;
        for (long offset = low; high - low > 1; offset = low + (high - low) / 2) {
            Optional<Answer> answer = fetch(partition, offset);
            if (answer.isEmpty()) {
                return Optional.empty();
            }
            high = Math.min(high, answer.get().end());
            if (answer.get().damaged() == batch) {
                low = offset;
            } else {
                high = offset;
            }
        }
        return Optional.of(high).filter(after -> after > inside);
    }

    /** Empty if the leader does not serve that offset within the call timeout. */
    Optional<Answer> fetch(TopicPartition partition, long offset) {
        long start = Time.system().nanos();
        consumer.assign(List.of(partition));
        consumer.seek(partition, offset);
        try {
            while (Time.system().nanos() - start < cluster.calls().callTimeout().toNanos()) {
                long damaged = pollForDamagedBatch();
                long position = consumer.position(partition, Duration.ZERO);
                OptionalLong lag = consumer.currentLag(partition);
                // The position plus the lag is the log end. Answer once the fetch has met a damaged batch, has
                // advanced, or has nothing to read.
                if (lag.isPresent() && (damaged >= 0 || position > offset || lag.getAsLong() <= 0)) {
                    return Optional.of(new Answer(position + lag.getAsLong(), damaged));
                }
            }
            return Optional.empty();
        } catch (InterruptException _) {
            throw new OperationInterruptedException("records of topic " + partition.topic());
        } catch (KafkaException _) {
            return Optional.empty();
        }
    }

    private long pollForDamagedBatch() {
        try {
            consumer.poll(Scan.POLL);
            return -1;
        } catch (KafkaException e) {
            if (damagedBatch(e) < 0) {
                throw e;
            }
            return damagedBatch(e);
        }
    }

    @Override
    public void close() {
        Consumers.close(consumer);
    }
}
