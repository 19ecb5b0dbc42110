// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import static java.util.Objects.requireNonNull;

import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.HiddenShareOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds, for {@link ClusterExport}, a gap to each share group whose start offsets an outage may have hidden, as {@link HiddenShareOffsets}
 * finds. Without the gap, nothing would say that the offset is missing, and a restored group would begin such a partition at its end by
 * default.
 */
record OfflineShareOffsets(AdminCalls calls, ClusterState state) {
    /**
     * Asks once more about each partition whose start offset may be hidden. An offset that Kafka reports now is saved. Sends no request if
     * every partition has a leader, and each group has an offset in all partitions of its topics.
     */
    Observed<Map<String, GroupBackup>> recheck(Observed<Map<String, GroupBackup>> groups) {
        Map<String, Set<TopicPartition>> saved = new TreeMap<>();
        groups.orElse(Map.of()).forEach((id, group) -> {
            if (group.typeName().equalsIgnoreCase("Share")) {
                group.offsets().value().ifPresent(offsets -> saved.put(id, offsets.keySet()));
            }
        });
        if (saved.isEmpty()) {
            return groups;
        }
        List<TopicPartition> offline = state.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(Partition::isOffline)
                        .map(partition -> topic.topicPartition(partition.index())))
                .toList();
        Map<String, GroupBackup> all = new TreeMap<>(groups.orElse(Map.of()));
        new HiddenShareOffsets(
                        calls,
                        offline,
                        name -> state.topic(name).map(Topic::partitionCount).orElse(0))
                .recheck(saved)
                .forEach((id, outcome) -> all.put(id, withOutcome(requireNonNull(all.get(id)), outcome)));
        return Observed.of(all, groups.gaps());
    }

    private static GroupBackup withOutcome(GroupBackup group, HiddenShareOffsets.Outcome outcome) {
        Map<TopicPartition, OffsetBackup> offsets =
                new HashMap<>(group.offsets().orElse(Map.of()));
        outcome.starts()
                .forEach((partition, start) -> offsets.put(
                        partition, OffsetBackup.of(new CommittedOffset(start.offset(), start.leaderEpoch(), ""))));
        // A group that was read with its lag may have the same gap already.
        List<Gap> gaps = Stream.concat(group.offsets().gaps().stream(), outcome.gaps().stream())
                .distinct()
                .toList();
        return new GroupBackup(group.typeName(), group.phase(), Observed.of(offsets, gaps));
    }
}
