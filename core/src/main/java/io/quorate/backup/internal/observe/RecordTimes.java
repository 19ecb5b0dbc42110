// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.LogRange;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the record timestamps at many committed offsets for a backup, by running a {@link TimeSearch} for each. Offsets at the log end,
 * which are most, cost one lookup per partition. Each other offset costs a few more, or about 30 if traffic is uneven. Lookups are batched
 * over all partitions.
 */
final class RecordTimes {
    private final LogOffsets logs;
    private final Time time;
    private final Duration patience;
    private final Predicate<String> isTiered;

    /**
     * Creates a finder.
     *
     * @param logs sends the lookups
     * @param time the clock
     * @param patience how long all searches together may take; a timestamp that is not found by then becomes a gap
     * @param isTiered whether a topic may have remote records
     */
    RecordTimes(LogOffsets logs, Time time, Duration patience, Predicate<String> isTiered) {
        this.isTiered = isTiered;
        this.logs = logs;
        this.time = time;
        this.patience = patience;
    }

    /**
     * An offset in a partition.
     *
     * @param partition the partition
     * @param offset the offset
     */
    record Position(TopicPartition partition, long offset) {}

    /**
     * Returns the timestamp of each position. The value is an empty {@code Optional}, without a gap, if the log's range is unknown, the
     * offset is outside it, or no record up to the offset has a timestamp.
     */
    Map<Position, Observed<Optional<Instant>>> findTimes(
            Set<Position> positions, Map<TopicPartition, LogRange> ranges) {
        Map<Position, Observed<Optional<Instant>>> times = new HashMap<>();
        Instant deadline = time.now().plus(patience);
        var highest = logs.ask(
                OffsetQuery.HIGHEST_TIMESTAMP,
                positions.stream().map(Position::partition).collect(Collectors.toSet()));
        Map<Position, TimeSearch> open = new LinkedHashMap<>();
        for (Position position : positions) {
            Observed<LogOffsets.Found> newest = Objects.requireNonNull(highest.get(position.partition()));
            LogRange range = ranges.get(position.partition());
            if (range == null || !range.contains(position.offset())) {
                times.put(position, Observed.present(Optional.empty()));
            } else if (newest.value().isEmpty()) {
                times.put(position, Observed.unavailable(newest.gaps().getFirst()));
            } else if (newest.value().get().timestamp() < 0
                    && range.start() < range.end()
                    && isTiered.test(position.partition().topic())) {
                // Kafka's highest timestamp covers only local segments. These records have outlived local retention.
                // Bound the search by the last offset and the present time instead.
                var bound = new LogOffsets.Found(range.end() - 1, time.now().toEpochMilli());
                open.put(position, new TimeSearch(Math.min(position.offset(), bound.offset()), bound));
            } else if (newest.value().get().timestamp() < 0) {
                times.put(position, Observed.present(Optional.empty()));
            } else if (position.offset() == range.end() && newest.value().get().offset() < range.end()) {
                // At the log end, the highest timestamp is the answer, unless its record arrived after the end was
                // read. A restore from that record's timestamp would skip the records before it.
                times.put(position, found(OptionalLong.of(newest.value().get().timestamp())));
            } else {
                open.put(
                        position,
                        new TimeSearch(position.offset(), newest.value().get()));
            }
        }
        search(open, times, deadline);
        return times;
    }

    private void search(
            Map<Position, TimeSearch> open, Map<Position, Observed<Optional<Instant>>> times, Instant deadline) {
        for (int round = 0;
                round < TimeSearch.MOST_ROUNDS && !open.isEmpty() && time.now().isBefore(deadline);
                round++) {
            for (List<Position> layer : requestBatches(open)) {
                advanceSearches(layer, open, times);
            }
        }
        open.forEach((position, search) -> times.put(
                position,
                Observed.unavailable(new Gap(
                        subject(position),
                        Gap.Category.UNREACHABLE,
                        "not found within " + patience + " for all offsets"))));
    }

    private record Question(Position position, TimeSearch search, long time) {}

    private void advanceSearches(
            List<Position> layer, Map<Position, TimeSearch> open, Map<Position, Observed<Optional<Instant>>> times) {
        Map<TopicPartition, Question> questions = new HashMap<>();
        for (Position position : layer) {
            TimeSearch search = Objects.requireNonNull(open.get(position));
            OptionalLong next = search.next();
            if (next.isPresent()) {
                questions.put(position.partition(), new Question(position, search, next.getAsLong()));
            } else {
                open.remove(position);
                times.put(position, found(search.found()));
            }
        }
        var answers = logs.ask(
                OffsetQuery.atTime(partition ->
                        Objects.requireNonNull(questions.get(partition)).time()),
                questions.keySet());
        answers.forEach((partition, answer) -> {
            Question question = Objects.requireNonNull(questions.get(partition));
            if (answer.value().isPresent()) {
                question.search().answered(question.time(), answer.value().get());
            } else {
                open.remove(question.position());
                times.put(
                        question.position(), Observed.unavailable(answer.gaps().getFirst()));
            }
        });
    }

    /** Splits the positions into batches with at most one per partition, because a request can hold only one timestamp per partition. */
    private static List<List<Position>> requestBatches(Map<Position, TimeSearch> open) {
        List<List<Position>> layers = new ArrayList<>();
        Map<TopicPartition, Integer> used = new HashMap<>();
        for (Position position : open.keySet()) {
            int layer = used.merge(position.partition(), 1, Integer::sum) - 1;
            if (layer == layers.size()) {
                layers.add(new ArrayList<>());
            }
            layers.get(layer).add(position);
        }
        return layers;
    }

    private static Observed<Optional<Instant>> found(OptionalLong millis) {
        return Observed.present(
                millis.isPresent() ? Optional.of(Instant.ofEpochMilli(millis.getAsLong())) : Optional.empty());
    }

    private static Subject subject(Position position) {
        return new Subject.Part(
                "time of the record at " + position.offset(), new Subject.Partition(position.partition()));
    }
}
