// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.position;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The partitions that a topic has got by growing from one partition count to another, for {@link GrowthMoves}. */
public record AddedPartitions(String topic, int countBefore, int countAfter) {
    List<TopicPartition> partitions() {
        return IntStream.range(countBefore, countAfter)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    /** Says how to keep a group from skipping records, for a group that was not moved. It has no final period. */
    String remedy() {
        return "while the group is stopped, reset it to the earliest offset of "
                + (countAfter - countBefore == 1
                        ? "partition " + countBefore
                        : "partitions " + countBefore + " to " + (countAfter - 1))
                + " of topic " + topic + ", for example with groupChanges()";
    }
}
