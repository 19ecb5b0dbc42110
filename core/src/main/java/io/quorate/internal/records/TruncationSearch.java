// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.topic.ByPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds records that have taken the offsets before a planned cut, as they do after an unclean election has truncated the log. The cut is
 * the new log start of a deletion, or the target of an offset reset. Both ask before they write.
 *
 * <p>A new leader epoch is no sign of that, because a clean failover raises it too. But a record of a later epoch <em>before the cut</em>
 * was certainly written after the plan. A lookup by time reports the epoch of a record without READ on the topic, so this class bisects by
 * time for the last record before the cut that a lookup can return. That depends on no clock, and needs no {@code maxTimestamp}. It misses
 * new records only if none of them has a higher timestamp than all records that survived.
 */
public final class TruncationSearch {
    /** Looks up, in each partition, the first record with the given timestamp or a later one. */
    private final Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<ListOffsetsResultInfo>>> lookUp;

    /** The timestamps that remain to be searched, both inclusive. */
    private record Range(long low, long high) {
        long middle() {
            return low + (high - low) / 2;
        }
    }

    public TruncationSearch(
            Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<ListOffsetsResultInfo>>> lookUp) {
        this.lookUp = lookUp;
    }

    public static TruncationSearch using(LeaderCalls leaders) {
        return new TruncationSearch(times -> {
            Map<TopicPartition, Observed<ListOffsetsResultInfo>> answers = new HashMap<>();
            OffsetQuery query = OffsetQuery.atTime(partition -> requireNonNull(times.get(partition)));
            leaders.listOffsets(query, times.keySet(), answer -> answer)
                    .forEach((partition, reply) ->
                            answers.put(partition, reply.observed(() -> query.subjectPrefix() + partition)));
            return answers;
        });
    }

    /**
     * Returns the reason for each partition whose records before the cut may not be the planned ones. Searches only the partitions whose leader epoch has
     * risen, all together, in at most 64 rounds.
     *
     * @param cuts the first offset after the records in question
     * @param plannedEpochs the leader epochs when the plan was made; a partition without one is not searched
     * @param currentEpochs the current leader epochs of the partitions to check
     */
    public Map<TopicPartition, String> objections(
            Map<TopicPartition, Long> cuts,
            Map<TopicPartition, Integer> plannedEpochs,
            Map<TopicPartition, Integer> currentEpochs) {
        Map<TopicPartition, Range> ranges = new HashMap<>();
        cuts.keySet().stream()
                .filter(partition -> currentEpochs.getOrDefault(partition, -1)
                        > plannedEpochs.getOrDefault(partition, Integer.MAX_VALUE))
                .forEach(partition -> ranges.put(partition, new Range(0, Long.MAX_VALUE - 1)));
        Map<TopicPartition, String> objections = new TreeMap<>(ByPartition.ORDER);
        while (!ranges.isEmpty()) {
            Map<TopicPartition, Long> times = new HashMap<>();
            ranges.forEach((partition, range) -> times.put(partition, range.middle()));
            lookUp.apply(times).forEach((partition, answer) -> {
                Range range = requireNonNull(ranges.remove(partition));
                if (answer.value().isEmpty()) {
                    objections.put(
                            partition, describeFailure(partition, answer.gaps().get(0)));
                    return;
                }
                ListOffsetsResultInfo found = answer.value().get();
                long cut = requireNonNull(cuts.get(partition));
                if (found.offset() < 0 || found.offset() >= cut) {
                    ranges.put(partition, new Range(range.low(), range.middle() - 1));
                } else if (found.leaderEpoch().orElse(-1) > requireNonNull(plannedEpochs.get(partition))) {
                    objections.put(
                            partition,
                            partition + " was truncated after the plan was made, as by an unclean election, and offset "
                                    + found.offset() + " now holds a newer record; plan again");
                } else if (found.offset() < cut - 1 && found.timestamp() < range.high()) {
                    ranges.put(partition, new Range(Math.max(range.middle(), found.timestamp()) + 1, range.high()));
                }
            });
            ranges.values().removeIf(range -> range.low() > range.high());
        }
        return objections;
    }

    private static String describeFailure(TopicPartition partition, Gap gap) {
        return Reasons.from(
                partition + " has a new leader epoch, and could not be checked for newer records; plan again: "
                        + gap.describe(),
                gap.cause());
    }
}
