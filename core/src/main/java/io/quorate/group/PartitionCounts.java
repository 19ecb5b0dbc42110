// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The partition counts of topics. They reveal the partitions in which a group has no committed offset, which its commits do not mention. A
 * topic that could not be described has a gap, unless it was deleted.
 */
record PartitionCounts(Map<String, Integer> counts, List<Gap> gaps) {

    static PartitionCounts ask(LeaderCalls leaders, Set<String> topics) {
        Observed<Map<String, Integer>> described = leaders.partitionCounts(topics);
        List<Gap> gaps = new ArrayList<>(described.gaps());
        gaps.removeIf(gap -> gap.category() == Gap.Category.VANISHED);
        return new PartitionCounts(described.orElse(Map.of()), gaps);
    }

    /** The partitions of the same topics that are not among these. */
    Set<TopicPartition> otherPartitionsOfSameTopics(Set<TopicPartition> partitions) {
        Map<String, BitSet> known = new HashMap<>();
        for (TopicPartition partition : partitions) {
            BitSet has = known.computeIfAbsent(partition.topic(), _ -> new BitSet());
            if (partition.partition() >= 0 && partition.partition() < counts.getOrDefault(partition.topic(), 0)) {
                has.set(partition.partition());
            }
        }
        Set<TopicPartition> others = new HashSet<>();
        known.forEach((topic, has) -> {
            for (int index = has.nextClearBit(0);
                    index < counts.getOrDefault(topic, 0);
                    index = has.nextClearBit(index + 1)) {
                others.add(new TopicPartition(topic, index));
            }
        });
        return others;
    }
}
