// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;

/** Compares log sizes. The lag that a follower reports is useless here: Kafka computes it from the follower's own high watermark. */
record ReplicaLag(AdminCalls calls) {
    OptionalLong bytesBehind(int brokerId, ClusterState state) {
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (topic.leader(index) >= 0
                        && !topic.isInSync(index, brokerId)
                        && topic.partition(index).replicas().contains(brokerId)) {
                    leaders.put(topic.topicPartition(index), topic.leader(index));
                }
            }
        }
        Set<Integer> asked = new HashSet<>(leaders.values());
        asked.add(brokerId);
        Observed<Map<Integer, Map<TopicPartition, Long>>> read =
                calls.replicas().logDirs(asked, ReplicaLag::sizes).observed(id -> "log dirs of broker " + id);
        if (!read.isComplete()) {
            return OptionalLong.empty();
        }
        Map<Integer, Map<TopicPartition, Long>> sizes = read.orElse(Map.of());
        return OptionalLong.of(leaders.entrySet().stream()
                .mapToLong(led -> sizes.getOrDefault(led.getValue(), Map.of()).getOrDefault(led.getKey(), 0L)
                        - sizes.getOrDefault(brokerId, Map.of()).getOrDefault(led.getKey(), 0L))
                .sum());
    }

    static Map<TopicPartition, Long> sizes(Map<String, LogDirDescription> dirs) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        dirs.values().forEach(dir -> dir.replicaInfos()
                .forEach((partition, replica) -> sizes.merge(partition, replica.size(), Math::max)));
        return sizes;
    }
}
