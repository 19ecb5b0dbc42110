// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.LogRange;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The state of the cluster to which a backup is restored, as {@link RestorePlanner} takes it. {@code quorate.restore().plan} reads it for
 * you.
 *
 * @param state the target's brokers and topics, with the effective value of each topic config that the backup contains
 * @param cluster the target's current metadata, as a {@link ClusterBackup}. It is compared with the backup that you restore
 * @param logs the log start and end offsets on the target, for each partition of the topics that have a committed offset in the backup
 * @param byTime the results of looking up the backup's timestamps on the target; empty unless offsets are restored by timestamp. Each value
 *     is the offset of the first record at or after the timestamp, or -1 if all records are older. An offset with a gap may lie beyond
 *     unread records: committing it needs consent, or causes only a warning if the gap is {@code VANISHED}. For a topic with
 *     {@code LogAppendTime}, the map also has the lookup of {@link ClusterBackup#observedAt()}
 * @param unmovableGroups for the topics that lack partitions or are missing, the groups to which the brokers say that no offset can be
 *     committed, for example for lack of an ACL
 */
public record RestoreTarget(
        ClusterState state,
        ClusterBackup cluster,
        Map<TopicPartition, Observed<LogRange>> logs,
        Map<PartitionTime, Observed<Long>> byTime,
        Map<String, Set<String>> unmovableGroups) {
    /** Copies the maps. */
    public RestoreTarget {
        logs = Map.copyOf(logs);
        byTime = Map.copyOf(byTime);
        unmovableGroups = unmovableGroups.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, topic -> Set.copyOf(topic.getValue())));
    }

    /**
     * Creates a target at which every group without members can be moved.
     *
     * @param state the target's brokers and topics
     * @param cluster the target's current metadata
     * @param logs the log start and end offsets
     * @param byTime the results of looking up timestamps
     */
    public RestoreTarget(
            ClusterState state,
            ClusterBackup cluster,
            Map<TopicPartition, Observed<LogRange>> logs,
            Map<PartitionTime, Observed<Long>> byTime) {
        this(state, cluster, logs, byTime, Map.of());
    }

    /** {@return whether the target is known to have no topics but Kafka's own, and so no records, producers or consumers to harm} */
    public boolean isEmpty() {
        return InheritedConfigs.gapThatMayHideTopics(state).isEmpty()
                && state.topics().orElse(Map.of()).values().stream().allMatch(Topic::isInternal);
    }
}
