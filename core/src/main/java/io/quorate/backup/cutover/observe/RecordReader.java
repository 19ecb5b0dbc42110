// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Fetches records for {@link CutoverObserver}: the last of each log, the next at each committed offset, and samples. It also
 * confirms where logs end.
 */
final class RecordReader {
    /**
     * How many offsets before the log end each attempt to find the last record starts. One is not always enough, because a log may end with
     * transaction markers, and compaction may leave holes.
     */
    private static final long[] TAIL_LENGTHS = {1, 16, 256, 4096};

    private static final int PARTITIONS_PER_SCAN = 100;
    private static final int SHORTEST_RUN = 16;

    private final @Nullable Consumer<byte[], byte[]> consumer;
    private final Time time;
    private final Duration timeout;

    RecordReader(@Nullable Consumer<byte[], byte[]> consumer, Time time, Duration timeout) {
        this.consumer = consumer;
        this.time = time;
        this.timeout = timeout;
    }

    /** The offsets from {@code from} (inclusive) to {@code end} (exclusive). */
    record Range(long from, long end) {}

    /** The last record of each log, or none if it has none. */
    Map<TopicPartition, Observed<Optional<RecordStamp>>> readLastRecords(Map<TopicPartition, Range> logs) {
        Map<TopicPartition, Observed<Optional<RecordStamp>>> found = new HashMap<>();
        Map<TopicPartition, Range> open = new HashMap<>(logs);
        for (long back : TAIL_LENGTHS) {
            Map<TopicPartition, Range> tails = new HashMap<>();
            open.forEach((partition, log) ->
                    tails.put(partition, new Range(Math.max(log.from(), log.end() - back), log.end())));
            scan(tails, Integer.MAX_VALUE).forEach((partition, run) -> {
                Observed<Optional<RecordStamp>> seen = run.isComplete()
                        ? Observed.present(run.orElseThrow().stream().reduce((earlier, later) -> later))
                        : Observed.unavailable(run.gaps().getFirst());
                boolean whole = tails.getOrDefault(partition, new Range(0, 0)).equals(logs.get(partition));
                // The search ends if the read failed, found a record, or covered the whole log.
                if (seen.value().isEmpty() || seen.value().get().isPresent() || whole) {
                    found.put(partition, seen);
                    open.remove(partition);
                }
            });
        }
        open.forEach((partition, log) -> found.put(
                partition,
                Observed.unavailable(new Gap(
                        new Subject.Part("last record", new Subject.Partition(partition)),
                        Gap.Category.FAILED,
                        "none among the " + TAIL_LENGTHS[TAIL_LENGTHS.length - 1] + " offsets before " + log.end()))));
        return found;
    }

    /** Reads the first record at or after each position. Leaves out positions at or beyond the log end, and those in unknown logs. */
    Observed<Map<RecordPosition, Optional<RecordStamp>>> readNextRecords(
            List<RecordPosition> positions, Map<TopicPartition, SeenLog> logs) {
        Map<RecordPosition, Optional<RecordStamp>> found = new HashMap<>();
        Observed<Map<RecordPosition, List<RecordStamp>>> runs = readRuns(positions, logs, 1);
        runs.orElse(Map.of())
                .forEach((position, run) -> found.put(position, run.stream().findFirst()));
        return Observed.of(found, runs.gaps());
    }

    /**
     * Reads runs of records at the start, middle and end of each log, and around each commit. The runs share {@code size} equally, but a
     * run may always take {@link #SHORTEST_RUN} records, so many partitions or commits raise the total above {@code size}. A run stops at
     * the end of its log. Logs without a known last record are left out.
     */
    Observed<Map<RecordPosition, List<RecordStamp>>> readSamples(
            List<RecordPosition> commits, Map<TopicPartition, SeenLog> logs, int size) {
        Map<TopicPartition, SeenLog> readable = new HashMap<>(logs);
        readable.values().removeIf(log -> log.last().orElse(Optional.empty()).isEmpty());
        List<RecordPosition> centres = new ArrayList<>(commits);
        centres.removeIf(commit -> !readable.containsKey(commit.partition()));
        readable.forEach((partition, log) -> LongStream.of(log.start(), (log.start() + log.end()) / 2, log.end())
                .forEach(offset -> centres.add(new RecordPosition(partition, offset))));
        int length = Math.max(SHORTEST_RUN, size / Math.max(1, centres.size()));
        Set<RecordPosition> starts = new HashSet<>();
        for (RecordPosition centre : centres) {
            SeenLog log = Objects.requireNonNull(readable.get(centre.partition()));
            long from = Math.min(centre.offset() - length / 2, log.end() - length);
            starts.add(new RecordPosition(centre.partition(), Math.max(log.start(), from)));
        }
        return readRuns(List.copyOf(starts), readable, length);
    }

    /** Returns the partitions whose leaders did not confirm that their logs end at the given offsets, each with the reason. */
    Map<TopicPartition, Gap> findUnconfirmedEnds(Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Gap> unconfirmed = new HashMap<>();
        for (Map<TopicPartition, Long> chunk : chunks(ends)) {
            if (consumer == null) {
                chunk.keySet().forEach(partition -> unconfirmed.put(partition, withoutConsumer(partition)));
            } else {
                unconfirmed.putAll(new LogEndProbe(consumer, time, chunk).run(timeout));
            }
        }
        return unconfirmed;
    }

    private Observed<Map<RecordPosition, List<RecordStamp>>> readRuns(
            List<RecordPosition> positions, Map<TopicPartition, SeenLog> logs, int length) {
        Map<RecordPosition, List<RecordStamp>> found = new HashMap<>();
        List<Gap> gaps = new ArrayList<>();
        List<RecordPosition> open = new ArrayList<>(positions);
        open.removeIf(position -> {
            @Nullable SeenLog log = logs.get(position.partition());
            return log == null || position.offset() >= log.end();
        });
        // A consumer has only one position in a partition, so each round reads one position of each partition.
        while (!open.isEmpty()) {
            Map<TopicPartition, RecordPosition> round = new HashMap<>();
            open.removeIf(position -> round.putIfAbsent(position.partition(), position) == null);
            Map<TopicPartition, Range> ranges = new HashMap<>();
            round.forEach((partition, position) -> {
                @Nullable SeenLog log = logs.get(partition);
                if (log != null) {
                    ranges.put(partition, new Range(Math.max(log.start(), position.offset()), log.end()));
                }
            });
            scan(ranges, length).forEach((partition, seen) -> {
                gaps.addAll(seen.gaps());
                @Nullable RecordPosition position = round.get(partition);
                if (position != null) {
                    seen.value()
                            .filter(run -> seen.isComplete() || !run.isEmpty())
                            .ifPresent(run -> found.put(position, run));
                }
            });
        }
        return Observed.of(found, gaps);
    }

    private Map<TopicPartition, Observed<List<RecordStamp>>> scan(Map<TopicPartition, Range> ranges, int limit) {
        Map<TopicPartition, Observed<List<RecordStamp>>> found = new HashMap<>();
        for (Map<TopicPartition, Range> chunk : chunks(ranges)) {
            if (consumer == null) {
                chunk.keySet()
                        .forEach(partition -> found.put(partition, Observed.unavailable(withoutConsumer(partition))));
            } else {
                found.putAll(new RecordScan(consumer, time, limit).run(chunk, timeout));
            }
        }
        return found;
    }

    private static Gap withoutConsumer(TopicPartition partition) {
        return new Gap(
                new Subject.Part("records", new Subject.Partition(partition)),
                Gap.Category.NOT_ASKED,
                "the observer has no consumer");
    }

    private static <T> List<Map<TopicPartition, T>> chunks(Map<TopicPartition, T> all) {
        List<TopicPartition> inOrder =
                all.keySet().stream().sorted(ByPartition.ORDER).toList();
        List<Map<TopicPartition, T>> chunks = new ArrayList<>();
        for (int from = 0; from < inOrder.size(); from += PARTITIONS_PER_SCAN) {
            Map<TopicPartition, T> chunk = new HashMap<>();
            inOrder.subList(from, Math.min(from + PARTITIONS_PER_SCAN, inOrder.size()))
                    .forEach(partition -> chunk.put(partition, Objects.requireNonNull(all.get(partition))));
            chunks.add(chunk);
        }
        return chunks;
    }
}
