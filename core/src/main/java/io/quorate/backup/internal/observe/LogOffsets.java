// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.LogRange;
import io.quorate.backup.plan.PartitionTime;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.topic.RecordTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Asks partition leaders for offsets: the start and end of a log, or the first offset at or after a timestamp. */
final class LogOffsets {
    private final LeaderCalls leaders;

    LogOffsets(LeaderCalls leaders) {
        this.leaders = leaders;
    }

    /**
     * An offset and the timestamp of its record.
     *
     * @param offset -1 if there is no such record
     * @param timestamp -1 if the question was not by time
     */
    record Found(long offset, long timestamp) {}

    /** Where each log begins and ends. */
    Map<TopicPartition, Observed<LogRange>> ranges(Collection<TopicPartition> partitions) {
        var starts = OffsetQuery.START.send(leaders, partitions);
        var ends = OffsetQuery.END.send(leaders, partitions);
        Map<TopicPartition, Observed<LogRange>> ranges = new HashMap<>();
        partitions.forEach(partition -> ranges.put(
                partition,
                range(starts.get(partition).get(), ends.get(partition).get())));
        return ranges;
    }

    private static Observed<LogRange> range(Observed<Long> start, Observed<Long> end) {
        List<Gap> gaps = new ArrayList<>(start.gaps());
        gaps.addAll(end.gaps());
        return gaps.isEmpty()
                ? Observed.present(
                        new LogRange(start.value().orElseThrow(), end.value().orElseThrow()))
                : Observed.unavailable(gaps.getFirst());
    }

    /**
     * Looks up the first record at or after each time. A request can hold only one timestamp per partition, so this may take several
     * rounds.
     */
    Map<PartitionTime, Observed<Found>> atTimes(Collection<PartitionTime> times) {
        Set<PartitionTime> open = new HashSet<>(times);
        Map<PartitionTime, Observed<Found>> found = new HashMap<>();
        while (!open.isEmpty()) {
            Map<TopicPartition, PartitionTime> layer = new HashMap<>();
            open.forEach(question -> layer.putIfAbsent(question.partition(), question));
            layer.values().forEach(open::remove);
            var query = OffsetQuery.atTime(partition -> RecordTime.clampedMillis(
                    Objects.requireNonNull(layer.get(partition)).time()));
            ask(query, layer.keySet())
                    .forEach((partition, answer) -> found.put(Objects.requireNonNull(layer.get(partition)), answer));
        }
        return found;
    }

    /** Sends one query for all the partitions, and waits for the results. */
    Map<TopicPartition, Observed<Found>> ask(OffsetQuery question, Collection<TopicPartition> partitions) {
        Map<TopicPartition, Observed<Found>> answers = new HashMap<>();
        leaders.listOffsets(question, partitions, found -> new Found(found.offset(), found.timestamp()))
                .forEach((partition, reply) ->
                        answers.put(partition, reply.observed(() -> question.subject(partition))));
        return answers;
    }
}
