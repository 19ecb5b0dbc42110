// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * What one poll has read.
 *
 * @param logs the partitions whose offsets were read, with a gap for each of the others
 * @param sizeGaps the brokers that did not report sizes
 */
record TrafficPoll(
        Observed<Map<String, Topic>> topics,
        Observed<Map<TopicPartition, LogReading>> logs,
        List<Gap> sizeGaps,
        Observed<Map<String, ConsumerGroup>> groups) {

    /** A poll that no broker answered. */
    static TrafficPoll failed(Gap gap) {
        return new TrafficPoll(
                Observed.unavailable(gap), Observed.present(Map.of()), List.of(), Observed.present(Map.of()));
    }
}
