// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import static java.util.Objects.requireNonNull;

import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /**
     * Asks once more, for all share groups together, about each partition whose start offset may be hidden. An offset that Kafka reports
     * now is saved. Sends no request if every partition has a leader, and each group has an offset in all partitions of its topics.
     */
    Observed<Map<String, GroupBackup>> recheck(Observed<Map<String, GroupBackup>> groups) {
        Map<String, GroupBackup> shareGroups = new TreeMap<>(groups.orElse(Map.of()));
        shareGroups.values().removeIf(group -> !isReadableShareGroup(group));
        if (shareGroups.isEmpty()) {
            return groups;
        }
        List<TopicPartition> offline = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.isInternal() || topic.name().equals(SHARE_GROUP_STATE))
                .flatMap(topic -> topic.partitions().stream()
                        .filter(Partition::isOffline)
                        .map(partition -> topic.topicPartition(partition.index())))
                .toList();
        Map<String, GroupBackup> all = new TreeMap<>(groups.orElse(Map.of()));
        if (topicsOf(offline).contains(SHARE_GROUP_STATE)) {
            // Asking would not help, because Kafka reports an unavailable share coordinator as a missing offset.
            shareGroups.forEach((id, group) -> all.put(id, withAnswer(id, group, offline, Observed.present(Map.of()))));
            return Observed.of(all, groups.gaps());
        }
        Map<String, List<TopicPartition>> unsaved = new TreeMap<>();
        shareGroups.forEach((id, group) -> unsaved.put(id, unsavedPartitions(group, offline)));
        unsaved.values().removeIf(List::isEmpty);
        if (unsaved.isEmpty()) {
            return groups;
        }
        ShareOffsets.readPartitions(calls, unsaved)
                .forEach((id, reply) -> all.put(
                        id,
                        withAnswer(
                                id,
                                requireNonNull(all.get(id)),
                                requireNonNull(unsaved.get(id)),
                                reply.observed(gapSubject(id)))));
        return Observed.of(all, groups.gaps());
    }

    private static boolean isReadableShareGroup(GroupBackup group) {
        return group.typeName().equalsIgnoreCase("Share")
                && group.offsets().value().isPresent();
    }

    /** Among the offline partitions and those of the group's topics, returns the ones for which the backup has no offset of the group. */
    private List<TopicPartition> unsavedPartitions(GroupBackup group, List<TopicPartition> offline) {
        Set<TopicPartition> saved = group.offsets().orElse(Map.of()).keySet();
        Stream<TopicPartition> ofOwnTopics = topicsOf(saved).stream()
                .flatMap(name -> state.topic(name).stream())
                .flatMap(
                        topic -> topic.partitions().stream().map(partition -> topic.topicPartition(partition.index())));
        return Stream.concat(offline.stream(), ofOwnTopics)
                .filter(partition -> !saved.contains(partition))
                .distinct()
                .toList();
    }

    /** Adds the answer's offsets in the doubtful partitions to the group, and a gap if the answer is an error or omits any of them. */
    private static GroupBackup withAnswer(
            String groupId,
            GroupBackup group,
            List<TopicPartition> doubtful,
            Observed<Map<TopicPartition, Optional<ShareOffsets.Start>>> answer) {
        Map<TopicPartition, Optional<ShareOffsets.Start>> starts = answer.orElse(Map.of());
        Map<TopicPartition, OffsetBackup> offsets =
                new HashMap<>(group.offsets().orElse(Map.of()));
        for (TopicPartition partition : doubtful) {
            starts.getOrDefault(partition, Optional.empty())
                    .map(start -> new CommittedOffset(start.offset(), start.leaderEpoch(), ""))
                    .ifPresent(commit -> offsets.put(partition, OffsetBackup.of(commit)));
        }
        List<TopicPartition> unanswered = doubtful.stream()
                .filter(partition -> !starts.containsKey(partition))
                .toList();
        List<Gap> gaps = new ArrayList<>(group.offsets().gaps());
        gaps.addAll(answer.gaps());
        if (answer.isComplete() && !unanswered.isEmpty()) {
            gaps.add(new Gap(
                    gapSubject(groupId),
                    Gap.Kind.UNREACHABLE,
                    "Kafka may hide start offsets while it can reach no leader for " + Text.list(unanswered)));
        }
        return new GroupBackup(group.typeName(), group.phase(), Observed.of(offsets, gaps));
    }

    private static String gapSubject(String groupId) {
        return "some offsets of share group " + groupId;
    }

    private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
    }
}
