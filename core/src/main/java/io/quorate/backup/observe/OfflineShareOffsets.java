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
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds, for {@link ClusterExport}, a gap to each share group whose start offsets an outage may have hidden. Kafka reports no start offset,
 * and no error, for a partition that has no leader or whose share coordinator is unavailable. Without the gap, nothing would say that the
 * offset is missing, and a restored group would begin such a partition at its end by default.
 *
 * <p>A leader can also hide an offset while the metadata still names it, because it has not been fenced yet or cannot report its log end
 * yet. That is noticed only in topics of which the backup has another offset of the group, because asking about every topic for every group
 * would slow down each backup. A share coordinator in that state is not noticed.
 */
record OfflineShareOffsets(AdminCalls calls, ClusterState state) {
    /** The leaders of this topic's partitions are the share coordinators. */
    private static final String SHARE_GROUP_STATE = "__share_group_state";

    /** Sends no request if every partition has a leader, and each group has an offset in all partitions of its topics. */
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
        List<TopicPartition> causes = partitionsThatMayHideOffsets(
                id, group.offsets().orElse(Map.of()).keySet(), offline);
        if (causes.isEmpty()) {
            return group;
        }
        List<Gap> gaps = new ArrayList<>(group.offsets().gaps());
        gaps.add(new Gap(
                "some offsets of share group " + id,
                Gap.Kind.UNREACHABLE,
                "Kafka may hide start offsets while it can reach no leader for " + Text.list(causes)));
        return new GroupBackup(
                group.typeName(), group.phase(), Observed.of(group.offsets().orElse(Map.of()), gaps));
    }

    /**
     * Among the offline partitions and those of the group's topics, returns the ones whose start offset is not saved although the group has
     * one. A partition also counts if Kafka cannot tell whether the group has one.
     */
    private List<TopicPartition> partitionsThatMayHideOffsets(
            String groupId, Set<TopicPartition> saved, List<TopicPartition> offline) {
        if (topicsOf(offline).contains(SHARE_GROUP_STATE)) {
            return offline;
        }
        Stream<TopicPartition> ofOwnTopics = topicsOf(saved).stream()
                .flatMap(name -> state.topic(name).stream())
                .flatMap(
                        topic -> topic.partitions().stream().map(partition -> topic.topicPartition(partition.index())));
        List<TopicPartition> unsaved = Stream.concat(offline.stream(), ofOwnTopics)
                .filter(partition -> !saved.contains(partition))
                .distinct()
                .toList();
        if (unsaved.isEmpty()) {
            return unsaved;
        }
        return ShareOffsets.findPartitionsWithOffsets(calls, groupId, topicsOf(unsaved))
                .value()
                .map(withOffsets ->
                        unsaved.stream().filter(withOffsets::contains).toList())
                .orElse(unsaved);
    }

    private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
    }
}
