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
 * Internal snapshot of the target cluster, to which a backup is restored. It is public only because another Quorate package uses it.
 *
 * @param state the target's brokers and topics, with the effective value of each topic config that occurs in the backup to restore
 * @param cluster the target's own current metadata, in the form of a backup. This is not the backup to restore
 * @param logs the target's offset range of each partition for which the backup to restore has a committed offset
 * @param byTime the target's offset for each timestamp that the backup to restore has for a committed offset. The value is the offset of
 *     the first record at or after that time, or -1 if all records are older. The map is filled only if offsets are restored by timestamp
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
