// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.problem.Subject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures how far a broker's out-of-sync replicas are behind their leaders, by comparing the sizes of their logs. While a run waits for a
 * restarted broker, this shows whether it is still catching up. The lag that a follower reports is useless for that, because Kafka computes
 * it from the follower's own high watermark.
 */
record ReplicaLag(AdminCalls calls) {
    /**
     * Sums the leader's log size minus the broker's log size over the broker's out-of-sync replicas that have a leader. A missing log has
     * size 0. Returns empty if the log dirs of the broker or of one of those leaders cannot be read.
     *
     * <p>The sum may be negative, because a follower's log can be larger than its leader's, for example if only the leader has compacted
     * it. So zero does not mean that the broker has caught up. The run only checks whether the sum falls.
     */
    OptionalLong bytesBehind(int brokerId, ClusterState state) {
        Map<TopicPartition, Integer> leadersOfLaggingReplicas = new HashMap<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (topic.leader(index) >= 0
                        && !topic.isInSync(index, brokerId)
                        && topic.partition(index).replicas().contains(brokerId)) {
                    leadersOfLaggingReplicas.put(topic.topicPartition(index), topic.leader(index));
                }
            }
        }
        Set<Integer> brokersToAsk = new HashSet<>(leadersOfLaggingReplicas.values());
        brokersToAsk.add(brokerId);
        Observed<Map<Integer, Map<TopicPartition, Long>>> read = calls.replicas()
                .describeLogDirs(brokersToAsk, ReplicaLag::logSizes)
                .observed(id -> new Subject.Part("log dirs", new Subject.Broker(id)));
        if (!read.isComplete()) {
            return OptionalLong.empty();
        }
        Map<Integer, Map<TopicPartition, Long>> sizesByBroker = read.orElse(Map.of());
        return OptionalLong.of(leadersOfLaggingReplicas.entrySet().stream()
                .mapToLong(partitionAndLeader -> sizesByBroker
                                .getOrDefault(partitionAndLeader.getValue(), Map.of())
                                .getOrDefault(partitionAndLeader.getKey(), 0L)
                        - sizesByBroker.getOrDefault(brokerId, Map.of()).getOrDefault(partitionAndLeader.getKey(), 0L))
                .sum());
    }

    /**
     * The size of each log on one broker. A replica that is being moved between log dirs is listed twice, and counts with the larger size.
     */
    static Map<TopicPartition, Long> logSizes(Map<String, LogDirDescription> dirs) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        dirs.values()
                .forEach(dir -> dir.replicaInfos()
                        .forEach((partition, replica) -> sizes.merge(partition, replica.size(), Math::max)));
        return sizes;
    }
}
