// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.LogRange;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.InheritedConfigs;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Internal, public only for another package of Quorate: the cluster that is restored to, as it is now.
 *
 * @param state its brokers and topics, with the effective values of the topic configs of the backup
 * @param cluster what a backup of it would have now
 * @param logs where the logs begin and end that groups of the backup have commits in
 * @param byTime the first offset that is not older, -1 if all are; only if offsets are restored by timestamp
 */
public record RestoreTarget(
        ClusterState state,
        ClusterBackup cluster,
        Map<TopicPartition, Observed<LogRange>> logs,
        Map<PartitionTime, Observed<Long>> byTime) {
    /** Copies the maps. */
    public RestoreTarget {
        logs = Map.copyOf(logs);
        byTime = Map.copyOf(byTime);
    }

    /** Whether the target is known to have no topics but Kafka's own, and so no records, producers or consumers to harm. */
    boolean isEmpty() {
        return InheritedConfigs.unseen(state).isEmpty()
                && state.topics().orElse(Map.of()).values().stream().allMatch(Topic::isInternal);
    }
}
