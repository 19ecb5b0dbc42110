// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.backup.GroupBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds, for {@link ClusterExport}, a gap to each share group whose start offsets an outage may have hidden. Kafka reports no start offset,
 * and no error, for a partition that has no leader or whose share coordinator is unavailable. Without the gap, nothing would say that the
 * offset is missing, and a restored group would begin such a partition at its end by default.
 *
 * <p>Only a partition that had no leader when the export read the topics counts. So there is no gap for an offset that is hidden by a
 * leader which fails after that, has not been fenced yet, or cannot report its log end yet.
 */
record OfflineShareOffsets(AdminCalls calls, ClusterState state) {
    /** The leaders of this topic's partitions are the share coordinators. */
    private static final String SHARE_GROUP_STATE = "__share_group_state";

    /** Sends no request while every partition has a leader. */
    Observed<Map<String, GroupBackup>> addGaps(Observed<Map<String, GroupBackup>> groups) {
        if (groups.orElse(Map.of()).values().stream().noneMatch(OfflineShareOffsets::isReadableShareGroup)) {
            return groups;
        }
        List<TopicPartition> offline = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.isInternal() || topic.name().equals(SHARE_GROUP_STATE))
                .flatMap(topic -> topic.partitions().stream()
                        .filter(Partition::isOffline)
                        .map(partition -> topic.topicPartition(partition.index())))
                .toList();
        if (offline.isEmpty()) {
            return groups;
        }
        return groups.map(read -> {
            Map<String, GroupBackup> all = new TreeMap<>(read);
            all.replaceAll((id, group) -> isReadableShareGroup(group) ? withGapIfAffected(id, group, offline) : group);
            return all;
        });
    }

    private static boolean isReadableShareGroup(GroupBackup group) {
        return group.typeName().equalsIgnoreCase("Share")
                && group.offsets().value().isPresent();
    }

    private GroupBackup withGapIfAffected(String id, GroupBackup group, List<TopicPartition> offline) {
        List<TopicPartition> causes = partitionsThatMayHideOffsets(id, offline);
        if (causes.isEmpty()) {
            return group;
        }
        List<Gap> gaps = new ArrayList<>(group.offsets().gaps());
        gaps.add(new Gap(
                "some offsets of share group " + id,
                Gap.Kind.UNREACHABLE,
                "Kafka may hide start offsets while there is no leader for " + Text.list(causes)));
        return new GroupBackup(
                group.typeName(), group.phase(), Observed.of(group.offsets().orElseThrow(), gaps));
    }

    /** The offline partitions in which the group has a start offset, or all of them if Kafka cannot tell which those are. */
    private List<TopicPartition> partitionsThatMayHideOffsets(String groupId, List<TopicPartition> offline) {
        Set<String> topics = offline.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        if (topics.contains(SHARE_GROUP_STATE)) {
            return offline;
        }
        return ShareOffsets.findPartitionsWithOffsets(calls, groupId, topics)
                .value()
                .map(withOffsets ->
                        offline.stream().filter(withOffsets::contains).toList())
                .orElse(offline);
    }
}
