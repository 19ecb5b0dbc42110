// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.records.Reading.Found;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the first or last records of a topic: those of each partition by offset, merged by timestamp. A record counts as no older than
 * those before it in its partition, as in Kafka's time index. That gives all records one order, so only the best so far are kept.
 * {@link Records} calls it.
 */
final class FirstAndLast<K, V> {
    private static final long SCAN_LIMIT_OF_LAST = 1L << 30;
    private static final int MAX_PARTITIONS = 32;

    /** The offsets that are read before a window, to date a late record at its start: a record, and a transaction marker. */
    private static final int LEAD_IN_OFFSETS = 2;

    private final Reading<K, V> reading;
    private final int wanted;
    private final NavigableSet<Ranked<K, V>> best = new TreeSet<>(Comparator.<Ranked<K, V>>comparingLong(Ranked::time)
            .thenComparingInt(one -> one.found().raw().partition())
            .thenComparingLong(one -> one.found().raw().offset()));

    private record Ranked<K, V>(long time, Found<K, V> found) {}

    /** The state of the search in one partition. */
    private static final class PartitionSearch {
        int selected;
        /** The highest timestamp so far. */
        long time = -1;
        /** The lowest time that a selected record was given. */
        long lowest = Long.MAX_VALUE;
        /** The lowest time given in the windows of higher offsets, which were read before. An earlier record must not rank after them. */
        long ceiling = Long.MAX_VALUE;
    }

    FirstAndLast(Reading<K, V> reading, int wanted) {
        this.reading = reading;
        this.wanted = (int) Math.min(wanted, reading.selection.limit);
    }

    ReadResult<K, V> first() {
        SortedMap<Integer, Long> next = reading.nextOffsets();
        List<Found<K, V>> found = search(Long.MAX_VALUE, this::firstOfEach);
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        for (Found<K, V> one : found) {
            ConsumerRecord<K, V> record = reading.take(one);
            if (record != null) {
                records.add(record);
            } else if (reading.isStopped()) {
                break;
            }
            next.put(one.raw().partition(), one.raw().offset() + 1);
        }
        return new ReadResult<>(reading, records, next);
    }

    ReadResult<K, V> last() {
        SortedMap<Integer, Long> next = reading.nextOffsets();
        reading.spans.forEach(span -> next.put(span.partition.partition(), Math.max(span.next, span.end)));
        List<Found<K, V>> found = search(SCAN_LIMIT_OF_LAST, this::lastOfEach);
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        found.forEach(one -> Optional.ofNullable(reading.take(one)).ifPresent(records::add));
        return new ReadResult<>(reading, records, next);
    }

    /** Returns the best records, oldest first. */
    private List<Found<K, V>> search(long scanLimit, BiConsumer<Scan, List<Span>> reader) {
        List<Span> spans = reading.spans.stream().filter(Span::isOpen).toList();
        if (reading.isStopped() || wanted == 0 || spans.isEmpty()) {
            return List.of();
        }
        try (Scan scan = Scan.open(reading, Scan.Mode.FEW, scanLimit)) {
            for (int from = 0; from < spans.size() && !reading.isStopped(); from += MAX_PARTITIONS) {
                reader.accept(scan, spans.subList(from, Math.min(spans.size(), from + MAX_PARTITIONS)));
            }
        }
        reading.confirmTopic();
        return best.stream().map(Ranked::found).toList();
    }

    /** Adds the record if it is selected, and then drops the surplus one. */
    private void offer(PartitionSearch progress, ConsumerRecord<byte[], byte[]> raw, Runnable drop) {
        Found<K, V> found = reading.select(raw);
        if (found == null) {
            return;
        }
        if (raw.timestamp() < 0 && reading.spans.size() > 1) {
            reading.notes.add("Some records have no timestamp, so their order across partitions is unknown.");
        }
        progress.selected++;
        progress.time = Math.max(progress.time, raw.timestamp());
        long time = Math.min(progress.time, progress.ceiling);
        progress.lowest = Math.min(progress.lowest, time);
        best.add(new Ranked<>(time, found));
        if (best.size() > wanted) {
            drop.run();
        }
    }

    private void firstOfEach(Scan scan, List<Span> spans) {
        Map<TopicPartition, PartitionSearch> all = new HashMap<>();
        scan.read(spans, (span, raw) -> {
            PartitionSearch progress = all.computeIfAbsent(span.partition, _ -> new PartitionSearch());
            offer(progress, raw, best::pollLast);
            if (progress.selected == wanted) {
                span.end = raw.offset() + 1;
            }
            return true;
        });
    }

    /**
     * Reads each partition backwards, in windows that grow fourfold, until it has enough selected records or none are left. One window is
     * not always enough, because an offset need not hold a selected record. No record is selected twice.
     */
    private void lastOfEach(Scan scan, List<Span> spans) {
        Map<TopicPartition, PartitionSearch> all = new HashMap<>();
        List<Span> left = new ArrayList<>(spans);
        for (long width = wanted; !left.isEmpty() && !reading.isStopped(); width = Math.min(width * 4, 1L << 60)) {
            Map<TopicPartition, Span> windows = new HashMap<>();
            Map<TopicPartition, Long> starts = new HashMap<>();
            for (Span span : left) {
                long start = Math.max(span.next, span.end - width);
                long lead = reading.spans.size() > 1 ? LEAD_IN_OFFSETS : 0;
                Span window = new Span(span.partition, Math.max(span.next, start - lead), span.end);
                window.deletionIsGap = span.deletionIsGap;
                span.end = start;
                windows.put(span.partition, window);
                starts.put(span.partition, start);
                PartitionSearch progress = all.computeIfAbsent(span.partition, _ -> new PartitionSearch());
                // This window holds earlier offsets than the last one, so its highest timestamp starts afresh.
                progress.time = -1;
                progress.ceiling = progress.lowest;
            }
            scan.read(windows.values(), (window, raw) -> {
                PartitionSearch progress = requireNonNull(all.get(window.partition));
                progress.time = Math.max(progress.time, raw.timestamp());
                if (raw.offset() >= requireNonNull(starts.get(window.partition))) {
                    offer(progress, raw, best::pollFirst);
                }
                return true;
            });
            left.removeIf(span -> !span.isOpen()
                    || requireNonNull(windows.get(span.partition)).failed
                    || requireNonNull(all.get(span.partition)).selected >= wanted);
        }
    }
}
