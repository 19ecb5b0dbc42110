// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.records.Reading.Found;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the first or last records of a topic: those of each partition by offset, merged by timestamp. Partitions are read a few at a
 * time, so that memory does not grow with their number.
 */
final class FirstAndLast<K, V> {
    private static final long SCAN_LIMIT_OF_LAST = 1L << 30;
    private static final int MAX_PARTITIONS = 32;
    private static final int MAX_CANDIDATES = 10_000;

    private final Reading<K, V> reading;
    private final int wanted;

    FirstAndLast(Reading<K, V> reading, int wanted) {
        this.reading = reading;
        this.wanted = (int) Math.min(wanted, reading.selection.limit);
    }

    ReadResult<K, V> first() {
        SortedMap<Integer, Long> next = reading.nextOffsets();
        List<Found<K, V>> found = best(Long.MAX_VALUE, this::firstOfEach, byTime());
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
        List<Found<K, V>> found = best(SCAN_LIMIT_OF_LAST, this::lastOfEach, byTime().reversed());
        Collections.reverse(found);
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        found.forEach(one -> Optional.ofNullable(reading.take(one)).ifPresent(records::add));
        return new ReadResult<>(reading, records, next);
    }

    private Comparator<Found<K, V>> byTime() {
        return Comparator.<Found<K, V>>comparingLong(found -> found.raw().timestamp())
                .thenComparingInt(found -> found.raw().partition());
    }

    private interface Candidates<K, V> {
        /** For each partition, the best first. */
        Collection<List<Found<K, V>>> of(Scan scan, List<Span> spans);
    }

    private List<Found<K, V>> best(long scanLimit, Candidates<K, V> candidates, Comparator<Found<K, V>> order) {
        List<Found<K, V>> best = new ArrayList<>();
        List<Span> spans = reading.spans.stream().filter(Span::isOpen).toList();
        if (reading.isStopped() || wanted == 0 || spans.isEmpty()) {
            return best;
        }
        int step = Math.max(1, Math.min(MAX_PARTITIONS, MAX_CANDIDATES / wanted));
        try (Scan scan = Scan.open(reading, Scan.Mode.BOUNDED, scanLimit)) {
            for (int from = 0; from < spans.size() && !reading.isStopped(); from += step) {
                for (List<Found<K, V>> some :
                        candidates.of(scan, spans.subList(from, Math.min(spans.size(), from + step)))) {
                    best = merge(best, some, order, wanted);
                }
            }
        }
        reading.confirmTopic();
        return best;
    }

    /** The first elements of two lists. Unlike sorting, this keeps the order within each, whatever their timestamps. */
    static <T> List<T> merge(List<T> left, List<T> right, Comparator<T> order, int limit) {
        List<T> merged = new ArrayList<>();
        int l = 0;
        int r = 0;
        while (merged.size() < limit && (l < left.size() || r < right.size())) {
            boolean fromLeft = r == right.size() || (l < left.size() && order.compare(left.get(l), right.get(r)) <= 0);
            merged.add(fromLeft ? left.get(l++) : right.get(r++));
        }
        return merged;
    }

    private Collection<List<Found<K, V>>> firstOfEach(Scan scan, List<Span> spans) {
        Map<TopicPartition, List<Found<K, V>>> all = new LinkedHashMap<>();
        scan.read(spans, (span, raw) -> {
            Found<K, V> found = reading.select(raw);
            if (found != null) {
                List<Found<K, V>> some = all.computeIfAbsent(span.partition, any -> new ArrayList<>());
                some.add(found);
                if (some.size() == wanted) {
                    span.end = raw.offset() + 1;
                }
            }
            return true;
        });
        return all.values();
    }

    /** Offsets are no count of records, so windows of growing width are read backwards. No offset is read twice. */
    private Collection<List<Found<K, V>>> lastOfEach(Scan scan, List<Span> spans) {
        Map<TopicPartition, List<Found<K, V>>> all = new LinkedHashMap<>();
        spans.forEach(span -> all.put(span.partition, new ArrayList<>()));
        List<Span> left = new ArrayList<>(spans);
        for (long width = wanted; !left.isEmpty() && !reading.isStopped(); width = Math.min(width * 4, 1L << 60)) {
            Map<TopicPartition, Span> windows = new LinkedHashMap<>();
            for (Span span : left) {
                Span window = new Span(span.partition, Math.max(span.next, span.end - width), span.end);
                window.pinned = span.pinned;
                span.end = window.next;
                windows.put(span.partition, window);
            }
            Map<TopicPartition, Deque<Found<K, V>>> newestFirst = new HashMap<>();
            scan.read(windows.values(), (window, raw) -> {
                Found<K, V> found = reading.select(raw);
                if (found != null) {
                    Deque<Found<K, V>> some = newestFirst.computeIfAbsent(window.partition, any -> new ArrayDeque<>());
                    some.addFirst(found);
                    if (some.size() + requireNonNull(all.get(window.partition)).size() > wanted) {
                        some.removeLast();
                    }
                }
                return true;
            });
            newestFirst.forEach(
                    (partition, some) -> requireNonNull(all.get(partition)).addAll(some));
            left.removeIf(span -> !span.isOpen()
                    || requireNonNull(windows.get(span.partition)).failed
                    || requireNonNull(all.get(span.partition)).size() == wanted);
        }
        return all.values();
    }
}
