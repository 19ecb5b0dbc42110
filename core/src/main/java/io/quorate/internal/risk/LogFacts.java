// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The evidence about a partition or a whole topic, from which {@link RecordLoss} judges a change.
 *
 * @param localBytes the size on the broker's disk, for a topic that of its largest partition; empty if it is unknown
 * @param isTieringEnabled whether the brokers have tiered storage, so that a topic whose configs were not read may use it
 */
public record LogFacts(OldestRecord oldest, OptionalLong localBytes, boolean isTieringEnabled) {
    /** Returns the facts about the topic of a change. Nothing is known about the topics that are hidden or could not be read. */
    public static LogFacts ofTopic(
            InheritedChange change,
            ClusterState state,
            Map<String, OldestRecord> oldestByTopic,
            boolean isTieringEnabled) {
        if (change.isOfUnobservedTopics()) {
            return new LogFacts(new OldestRecord.Unknown(), OptionalLong.empty(), isTieringEnabled);
        }
        Topic topic = change.topic();
        long largest = IntStream.range(0, topic.partitionCount())
                .mapToLong(index -> state.sizeOf(topic.topicPartition(index)).orElse(Long.MAX_VALUE))
                .max()
                .orElse(0);
        return new LogFacts(
                oldestByTopic.getOrDefault(topic.name(), new OldestRecord.Unknown()),
                largest == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(largest),
                isTieringEnabled);
    }
}
