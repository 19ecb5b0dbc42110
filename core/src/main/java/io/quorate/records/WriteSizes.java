// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the batch size of a {@link Writing}'s producer, and its window: the bytes between two flushes. To keep the order, a partition has
 * only one batch in flight, so these sizes decide the throughput over a link with high latency. Not thread-safe.
 */
final class WriteSizes {
    /** Kafka's default. */
    static final int USUAL_BATCH = 16_384;

    private static final int MAX_BATCH = 1 << 19;

    /** A window can become one request, which must cross a slow link within the request timeout. */
    private static final long MIN_WINDOW = 1 << 18;

    private static final long USUAL_WINDOW = 1 << 20;
    private static final long MAX_WINDOW = 1 << 24;

    private final Map<String, Object> settings;
    private final long heap;
    private long batch;
    private long partitions;
    private long window = MIN_WINDOW;

    /** A {@code batch.size} in the producer's settings is kept. */
    WriteSizes(Map<String, Object> settings, long heap) {
        this.settings = settings;
        this.heap = heap;
        this.batch = numberOrZero(settings.getOrDefault("batch.size", MAX_BATCH));
        addTarget(0, Long.MAX_VALUE);
    }

    /** Shrinks batches, if need be, for one more topic. They are halved, so that the size changes only a few times. */
    void addTarget(int partitionCount, long batchLimit) {
        partitions += partitionCount;
        // The producer allocates a whole batch for each partition that it writes to.
        long memory = Math.min(heap / 16, Math.min(64 << 20, numberOrZero(settings.get("buffer.memory")) / 2));
        long affordable = Math.min(memory / Math.max(1, partitions), numberOrZero(settings.get("max.request.size")));
        if (!settings.containsKey("batch.size")) {
            batch = Math.min(batch, Long.highestOneBit(Math.min(batchLimit, Math.max(USUAL_BATCH, affordable))));
        }
    }

    int batch() {
        return (int) batch;
    }

    long window() {
        // All records may go to one partition, at a round trip for each batch.
        return Math.min(window, Math.max(USUAL_WINDOW, Math.min(MAX_WINDOW, Math.min(64 * batch, heap / 64))));
    }

    /**
     * Adapts the window to the time that a full one took to flush, because waiting records expire: the next one should take at most a third
     * of the request timeout. Above {@code USUAL_WINDOW} it grows only by doubling, and only if the producer is not throttled, since a
     * quota admits a burst and then mutes the connection in proportion to the excess.
     */
    void adaptWindow(long millis, boolean throttled) {
        long inTime = window() * numberOrZero(settings.get("request.timeout.ms")) / 3 / Math.max(1, millis);
        window = Math.max(MIN_WINDOW, Math.min(inTime, Math.max(USUAL_WINDOW, throttled ? 0 : 2 * window())));
    }

    /** The space that records of this total size take if they do not compress, and each has a batch and a codec's frame to itself. */
    static long storedAtMost(long records, long bytes) {
        return bytes + bytes / 64 + 128 * records;
    }

    /**
     * Parses a config value. Returns 0, the most cautious value, if it is negative or not a number, such as a config provider's variable.
     */
    static long numberOrZero(@Nullable Object value) {
        String text = String.valueOf(value).strip();
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }
}
