// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The sampled records of one partition's log. It also knows which offset ranges were read completely, so that a record that does not exist
 * can be told from one that was not sampled. {@link Cutover} creates the samples. In a query, the offset 0 stands for the start of the
 * log, so {@code isCompleteFrom(0)} means that the whole log was read.
 */
final class LogSample {
    private final SeenLog log;
    private final NavigableMap<Long, RecordStamp> records = new TreeMap<>();
    /** The ranges that were read completely: the exclusive end offset by start offset. Ranges may overlap. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private boolean skipsOffsets;

    private LogSample(SeenLog log) {
        this.log = log;
        log.last().value().ifPresent(last -> {
            last.ifPresent(record -> records.put(record.offset(), record));
            ranges.put(last.map(RecordStamp::offset).orElse(log.start()), log.end());
        });
    }

    static Map<TopicPartition, LogSample> of(ClusterEvidence cluster) {
        Map<TopicPartition, LogSample> all = new HashMap<>();
        cluster.logs()
                .partitions()
                .orElse(Map.of())
                .forEach((partition, log) -> all.put(partition, new LogSample(log)));
        Map<RecordPosition, List<RecordStamp>> runs =
                new HashMap<>(cluster.samples().orElse(Map.of()));
        runs.values().removeIf(List::isEmpty);
        cluster.records()
                .orElse(Map.of())
                .forEach((at, next) -> next.ifPresent(one -> runs.putIfAbsent(at, List.of(one))));
        runs.forEach(
                (at, run) -> Optional.ofNullable(all.get(at.partition())).ifPresent(log -> log.add(at.offset(), run)));
        return all;
    }

    private void add(long from, List<RecordStamp> run) {
        long until = run.getLast().offset() + 1;
        run.forEach(record -> records.put(record.offset(), record));
        ranges.merge(from, until, Math::max);
        skipsOffsets |= until - Math.max(from, log.start()) > run.size();
    }

    SeenLog log() {
        return log;
    }

    long length() {
        return log.end() - log.start();
    }

    /** Whether a sampled run of records had an offset without a record, as after compaction or at a transaction marker. */
    boolean skipsOffsets() {
        return skipsOffsets;
    }

    List<RecordStamp> all() {
        return List.copyOf(records.values());
    }

    /** Returns the records from an offset on, up to the first offset that was not read. */
    List<RecordStamp> from(long offset) {
        return List.copyOf(records.subMap(offset, readUntil(offset)).values());
    }

    /** Returns the records after the last offset that was not read. A key's last record among them is its latest in the log. */
    List<RecordStamp> tail() {
        return ranges.keySet().stream()
                .filter(this::isCompleteFrom)
                .findFirst()
                .map(this::from)
                .orElse(List.of());
    }

    Optional<RecordStamp> next(long offset) {
        return Optional.ofNullable(records.ceilingEntry(offset))
                .map(Map.Entry::getValue)
                .filter(record -> record.offset() < readUntil(offset));
    }

    boolean isCompleteFrom(long offset) {
        return readUntil(offset) >= log.end();
    }

    /** Returns the first offset that was not read, at or after both the given offset and the log start. */
    private long readUntil(long offset) {
        long until = Math.max(offset, log.start());
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            if (range.getKey() <= until) {
                until = Math.max(until, range.getValue());
            }
        }
        return until;
    }

    /** The furthest that a timestamp lies before that of an earlier record. */
    Duration disorder() {
        long newest = 0;
        long most = 0;
        for (RecordStamp record : records.values()) {
            newest = Math.max(newest, record.timestamp().toEpochMilli());
            most = Math.max(most, newest - record.timestamp().toEpochMilli());
        }
        return Duration.ofMillis(most);
    }
}
