// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Reason;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds records that have taken the offsets before a planned cut, as they do after an unclean election has truncated the log. The cut is
 * the new log start of a deletion, or the target of an offset reset. Both ask before they write.
 *
 * <p>A new leader epoch is no sign of that, because a clean failover raises it too. But a record of a later epoch <em>before the cut</em>
 * was certainly written after the plan. A lookup by time reports the epoch of a record without READ on the topic, so this class bisects by
 * time for the first record of a later epoch, the {@link EpochBoundary}. That depends on no clock. It misses new records only if none of
 * them has a higher timestamp than all records that survived.
 */
public final class TruncationSearch {
    /** In place of a time, asks for the log start, as in Kafka's protocol. */
    public static final long LOG_START = -2;

    /** In place of a time, asks for the record with the highest timestamp, as in Kafka's protocol. */
    public static final long HIGHEST_TIMESTAMP = -3;

    /** Looks up, in each partition, the first record with the given timestamp or a later one. */
    private final Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<ListOffsetsResultInfo>>> lookUp;

    public TruncationSearch(
            Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<ListOffsetsResultInfo>>> lookUp) {
        this.lookUp = lookUp;
    }

    public static TruncationSearch using(LeaderCalls leaders) {
        return new TruncationSearch(times -> {
            Map<TopicPartition, Observed<ListOffsetsResultInfo>> answers = new HashMap<>();
            // A round asks all partitions the same kind of question.
            OffsetQuery query = times.containsValue(LOG_START)
                    ? OffsetQuery.START
                    : times.containsValue(HIGHEST_TIMESTAMP)
                            ? OffsetQuery.HIGHEST_TIMESTAMP
                            : OffsetQuery.atTime(partition -> requireNonNull(times.get(partition)));
            leaders.listOffsets(query, times.keySet(), answer -> answer)
                    .forEach((partition, reply) ->
                            answers.put(partition, reply.observed(() -> query.subject(partition))));
            return answers;
        });
    }

    /**
     * Returns the reason for each partition whose records before the cut may not be the planned ones. Searches only the partitions whose
     * leader epoch has risen.
     *
     * @param cuts the first offset after the records in question
     * @param plannedEpochs the leader epochs when the plan was made; a partition without one is not searched
     * @param currentEpochs the current leader epochs of the partitions to check
     */
    public Map<TopicPartition, Reason> objections(
            Map<TopicPartition, Long> cuts,
            Map<TopicPartition, Integer> plannedEpochs,
            Map<TopicPartition, Integer> currentEpochs) {
        Map<TopicPartition, Integer> passed = new HashMap<>(plannedEpochs);
        passed.entrySet()
                .removeIf(planned -> !cuts.containsKey(planned.getKey())
                        || currentEpochs.getOrDefault(planned.getKey(), -1) <= planned.getValue());
        Map<TopicPartition, Reason> objections = new TreeMap<>(ByPartition.ORDER);
        findBoundaries(passed)
                .forEach((partition, boundary) -> boundary.objectionTo(requireNonNull(cuts.get(partition)))
                        .ifPresent(reason -> objections.put(partition, reason)));
        return objections;
    }

    /** Searches all these partitions together, in at most 65 rounds, for the first record after the given leader epoch. */
    public Map<TopicPartition, EpochBoundary> findBoundaries(Map<TopicPartition, Integer> plannedEpochs) {
        Map<TopicPartition, EpochBoundary> all = new HashMap<>();
        plannedEpochs.forEach((partition, epoch) -> all.put(partition, new EpochBoundary(partition, epoch)));
        askOneRound(all, _ -> true, _ -> LOG_START, EpochBoundary::acceptLogStart);
        askOneRound(all, EpochBoundary::needsLookup, _ -> HIGHEST_TIMESTAMP, EpochBoundary::acceptHighestTimestamp);
        while (all.values().stream().anyMatch(EpochBoundary::needsLookup)) {
            askOneRound(all, EpochBoundary::needsLookup, EpochBoundary::nextTime, EpochBoundary::acceptLookup);
        }
        return all;
    }

    private void askOneRound(
            Map<TopicPartition, EpochBoundary> all,
            Predicate<EpochBoundary> needsAnswer,
            ToLongFunction<EpochBoundary> time,
            BiConsumer<EpochBoundary, Observed<ListOffsetsResultInfo>> accept) {
        Map<TopicPartition, Long> times = new HashMap<>();
        all.forEach((partition, boundary) -> {
            if (needsAnswer.test(boundary)) {
                times.put(partition, time.applyAsLong(boundary));
            }
        });
        if (!times.isEmpty()) {
            lookUp.apply(times)
                    .forEach((partition, answer) -> accept.accept(requireNonNull(all.get(partition)), answer));
        }
    }
}
