// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.backup.GroupBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds, for {@link ClusterExport}, a gap to each share group whose start offsets an outage may have hidden. Kafka reports no start offset,
 * and no error, for a partition that has no leader or whose share coordinator is unavailable. Without the gap, nothing would say that the
 * offset is missing, and a restored group would begin such a partition at its end by default.
 */
final class OfflineShareOffsets {
    /** The leaders of this topic's partitions are the share coordinators. */
    private static final String SHARE_GROUP_STATE = "__share_group_state";

    private OfflineShareOffsets() {}

    static Observed<Map<String, GroupBackup>> addGaps(Observed<Map<String, GroupBackup>> groups, ClusterState state) {
        if (groups.orElse(Map.of()).values().stream().noneMatch(OfflineShareOffsets::isShareGroup)) {
            return groups;
        }
        List<TopicPartition> offline = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.isInternal() || topic.name().equals(SHARE_GROUP_STATE))
                .flatMap(topic -> topic.partitions().stream()
                        .filter(Partition::isOffline)
                        .map(partition -> topic.topicPartition(partition.index())))
                .toList();
        return offline.isEmpty()
                ? groups
                : groups.map(read -> {
                    Map<String, GroupBackup> all = new TreeMap<>(read);
                    all.replaceAll((id, group) -> isShareGroup(group) ? withGap(id, group, offline) : group);
                    return all;
                });
    }

    private static boolean isShareGroup(GroupBackup group) {
        return group.typeName().equalsIgnoreCase("Share");
    }

    private static GroupBackup withGap(String id, GroupBackup group, List<TopicPartition> offline) {
        List<Gap> gaps = new ArrayList<>(group.offsets().gaps());
        gaps.add(new Gap(
                "some offsets of share group " + id,
                Gap.Kind.UNREACHABLE,
                "Kafka may hide start offsets while there is no leader for " + Text.list(offline)));
        return group.offsets()
                .value()
                .map(offsets -> new GroupBackup(group.typeName(), group.phase(), Observed.of(offsets, gaps)))
                .orElse(group);
    }
}
