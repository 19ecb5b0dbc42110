// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.problem.Subject;
import io.quorate.upgrade.plan.Traffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Estimates the rate of produced records without waiting, for {@link UpgradeObserver}. It compares the log end offsets with the offsets of
 * 5 and 60 minutes ago, in a sample of the partitions. A record counts at the time of its timestamp, even if its producer set another time
 * than the present.
 */
final class TrafficReader {
    private static final Duration RECENT_WINDOW = Duration.ofMinutes(5);
    private static final Duration EARLIER_WINDOW = Duration.ofMinutes(55);
    private static final int MAX_SAMPLE_SIZE = 1000;

    private final LeaderCalls leaders;

    TrafficReader(LeaderCalls leaders) {
        this.leaders = leaders;
    }

    Observed<Traffic> read(Set<TopicPartition> partitions, Instant now) {
        List<TopicPartition> sample = sample(partitions);
        Instant recent = now.minus(RECENT_WINDOW);
        Instant past = recent.minus(EARLIER_WINDOW);
        Observed<Map<TopicPartition, Long>> earlierWindowStarts =
                listOffsets("traffic", sample, OffsetSpec.forTimestamp(past.toEpochMilli()));
        Observed<Map<TopicPartition, Long>> recentWindowStarts =
                listOffsets("traffic", sample, OffsetSpec.forTimestamp(recent.toEpochMilli()));
        Observed<Map<TopicPartition, Long>> ends = listOffsets("traffic", sample, OffsetSpec.latest());
        var starts = listOffsets("traffic", sample, OffsetSpec.earliest());
        var firstWithTimestamp = listOffsets("traffic", sample, OffsetSpec.forTimestamp(0));
        List<Observed<Map<TopicPartition, Long>>> answers =
                List.of(earlierWindowStarts, recentWindowStarts, ends, starts, firstWithTimestamp);
        Set<Gap> gaps = new LinkedHashSet<>();
        answers.forEach(answer -> gaps.addAll(answer.gaps()));
        long recentRecords = 0;
        long earlierRecords = 0;
        int counted = 0;
        for (TopicPartition partition : sample) {
            if (!answers.stream().allMatch(answer -> answer.orElse(Map.of()).containsKey(partition))) {
                continue;
            }
            long end = offset(ends, partition, 0);
            // The log has records, but none with a timestamp, so offsets cannot be looked up by time.
            if (offset(firstWithTimestamp, partition, -1) < 0 && offset(starts, partition, 0) < end) {
                gaps.add(new Gap(
                        "traffic of " + partition.topic(), Gap.Category.UNSUPPORTED, "no record has a timestamp"));
                continue;
            }
            long recentWindowStart = offset(recentWindowStarts, partition, end);
            recentRecords += end - recentWindowStart;
            earlierRecords += recentWindowStart - offset(earlierWindowStarts, partition, recentWindowStart);
            counted++;
        }
        if (counted == 0 && !gaps.isEmpty()) {
            return Observed.unavailable(gaps.iterator().next());
        }
        double scale = counted == 0 ? 0 : (double) partitions.size() / counted;
        return Observed.of(
                new Traffic(
                        scale * recentRecords / RECENT_WINDOW.toSeconds(),
                        scale * earlierRecords / EARLIER_WINDOW.toSeconds(),
                        RECENT_WINDOW,
                        EARLIER_WINDOW),
                List.copyOf(gaps));
    }

    /** Finds the topics with records that Kafka 4.0 would refuse by default (KIP-1030). Asks about every partition. */
    Observed<Set<String>> aheadOfTheClock(Set<TopicPartition> partitions, Instant now) {
        OffsetSpec inAnHour =
                OffsetSpec.forTimestamp(now.plus(Duration.ofHours(1)).toEpochMilli());
        Observed<Map<TopicPartition, Long>> found =
                listOffsets("timestamps of records", List.copyOf(partitions), inAnHour);
        return found.isComplete()
                ? Observed.present(partitions.stream()
                        .filter(partition -> offset(found, partition, -1) >= 0)
                        .map(TopicPartition::topic)
                        .collect(Collectors.toUnmodifiableSet()))
                : Observed.unavailable(found.gaps().getFirst());
    }

    /** The partition's offset in the answer, or {@code otherwise} if it has none, as when no record is at or after the requested time. */
    private static long offset(Observed<Map<TopicPartition, Long>> answer, TopicPartition partition, long otherwise) {
        long offset = answer.orElse(Map.of()).getOrDefault(partition, -1L);
        return offset < 0 ? otherwise : offset;
    }

    private static List<TopicPartition> sample(Set<TopicPartition> partitions) {
        List<TopicPartition> all = new ArrayList<>(partitions);
        int step = Math.max(1, (all.size() + MAX_SAMPLE_SIZE - 1) / MAX_SAMPLE_SIZE);
        List<TopicPartition> sample = new ArrayList<>();
        for (int i = 0; i < all.size(); i += step) {
            sample.add(all.get(i));
        }
        return sample;
    }

    private Observed<Map<TopicPartition, Long>> listOffsets(
            String subject, List<TopicPartition> partitions, OffsetSpec when) {
        OffsetQuery query = OffsetQuery.of(subject, partition -> when);
        return leaders.listOffsets(query, partitions).observed(_ -> new Subject.Other(subject));
    }
}
