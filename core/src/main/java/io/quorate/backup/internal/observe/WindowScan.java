// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.internal.observe.RecordWindows.Window;
import io.quorate.internal.admin.AdminErrors;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Reads the record timestamps in offset windows with one consumer, for {@link RecordWindows}, and passes each finished window to an action.
 * It reads all partitions at once, and each only forward, so that windows close together share a fetch.
 */
final class WindowScan<K> {
    private final Consumer<byte[], byte[]> consumer;
    private final BiConsumer<K, NavigableMap<Long, Long>> action;
    private final Map<TopicPartition, Log> open = new HashMap<>();

    private final class Log {
        final Queue<Map.Entry<K, Window>> windows =
                new PriorityQueue<>(Map.Entry.comparingByValue(Comparator.comparingLong(Window::from)));
        final NavigableMap<Long, Long> times = new TreeMap<>();
        long position = -1;
    }

    WindowScan(
            Consumer<byte[], byte[]> consumer, Map<K, Window> windows, BiConsumer<K, NavigableMap<Long, Long>> action) {
        this.consumer = consumer;
        this.action = action;
        windows.forEach((key, window) ->
                open.computeIfAbsent(window.partition(), _ -> new Log()).windows.add(Map.entry(key, window)));
        consumer.assign(Set.copyOf(open.keySet()));
        open.forEach(this::advance);
    }

    /** Unassigns the partitions that have no window left, and returns whether any partition remains. */
    boolean dropFinishedAndHasMore() {
        if (open.values().removeIf(log -> log.windows.isEmpty())) {
            consumer.assign(Set.copyOf(open.keySet()));
        }
        return !open.isEmpty();
    }

    /** Returns whether a partition has advanced. Gives up on those that cannot be read. */
    boolean poll(Function<Set<TopicPartition>, Map<TopicPartition, Long>> logStarts) {
        boolean advanced = false;
        try {
            var records = consumer.poll(Duration.ofMillis(100));
            open.forEach((partition, log) ->
                    records.records(partition).forEach(one -> log.times.put(one.offset(), one.timestamp())));
        } catch (OffsetOutOfRangeException e) { // Kafka Streams and retention delete records at any time
            var starts = logStarts.apply(e.partitions());
            e.offsetOutOfRangePartitions().forEach((partition, offset) -> {
                long start = starts.getOrDefault(partition, -1L);
                if (start > offset) {
                    consumer.seek(partition, start);
                } else {
                    giveUp(partition);
                }
            });
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            // Only the text of the error names a damaged partition. Give up on the partitions that it names. If it
            // names none, give up on all of them, unless the error is transient.
            List<String> words = List.of(String.valueOf(e.getMessage()).split("\\.? ", -1));
            var named = open.keySet().stream()
                    .filter(one -> words.contains(one.toString()))
                    .toList();
            (named.isEmpty() && !AdminErrors.isTransient(e) ? open.keySet() : named).forEach(this::giveUp);
        }
        for (var entry : open.entrySet()) {
            long position = position(entry.getKey());
            if (position > entry.getValue().position) {
                entry.getValue().position = position;
                advance(entry.getKey(), entry.getValue());
                advanced = true;
            }
        }
        return advanced;
    }

    private void giveUp(TopicPartition partition) {
        Objects.requireNonNull(open.get(partition)).windows.clear();
    }

    private long position(TopicPartition partition) {
        try {
            return consumer.position(partition, Duration.ZERO);
        } catch (KafkaException _) {
            return -1; // a lasting error or an interrupt comes again from poll
        }
    }

    /** Passes on the windows that have been read, and skips to the next one. */
    private void advance(TopicPartition partition, Log log) {
        while (!log.windows.isEmpty()) {
            Window next = log.windows.element().getValue();
            log.times.headMap(next.from()).clear();
            if (log.position < next.from()) {
                log.position = next.from();
                consumer.seek(partition, next.from());
            }
            if (log.position < next.end()) {
                return;
            }
            action.accept(log.windows.remove().getKey(), new TreeMap<>(log.times.headMap(next.end())));
        }
    }
}
