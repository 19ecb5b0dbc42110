// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Reports for {@link OffsetRules} the partitions of a group's topics in which a restore leaves it without a committed offset. */
record UncommittedPartitions(ClusterBackup backup, RestoreTarget target) {
    void report(String id, GroupBackup saved, Optional<GroupBackup> there, Steps steps) {
        keepPartitionsWithoutCommit(id, saved, there, steps);
        // If the group's commits could not be read, it is refused, and may well have them.

        if (there.map(seen -> seen.offsets().isComplete()).orElse(true)) {
            warnOfAddedPartitions(id, saved, there, steps);
        }
    }

    private void keepPartitionsWithoutCommit(String id, GroupBackup saved, Optional<GroupBackup> there, Steps steps) {
        List<TopicPartition> none =
                new ArrayList<>(saved.withoutCommit(backup.topics().orElse(Map.of())));
        none.removeIf(partition -> getsLogStarts(saved, there)
                && target.state()
                        .topic(partition.topic())
                        .map(topic -> ClusterIdentityRules.isRecreated(backup, target, topic))
                        .orElse(true));
        there.ifPresent(seen -> none.removeAll(seen.offsets().orElse(Map.of()).keySet()));
        if (!none.isEmpty()) {
            steps.keep(Phrases.group(id) + " without a committed offset in "
                    + none.stream().map(TopicPartition::toString).collect(Collectors.joining(", "))
                    + ", as in the backup: auto.offset.reset of its consumers applies there");
        }
    }

    private void warnOfAddedPartitions(String id, GroupBackup saved, Optional<GroupBackup> there, Steps steps) {
        var savedOffsets = saved.offsets().orElse(Map.of());
        var currentOffsets = there.flatMap(seen -> seen.offsets().value()).orElse(Map.of());
        List<TopicPartition> added = savedOffsets.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .flatMap(name -> target.state().topic(name).stream())
                .flatMap(this::partitionsAddedSinceBackup)
                .filter(partition -> !getsLogStart(saved, there, partition))
                .filter(partition -> !savedOffsets.containsKey(partition) && !currentOffsets.containsKey(partition))
                .toList();
        if (!added.isEmpty()) {
            steps.warn(new RestoreWarning(
                    new RestoreItem.OfGroup(id, Optional.empty()),
                    RestoreWarning.Kind.ADDED_PARTITIONS,
                    "it has no committed offset in " + Text.list(added)
                            + ", which the backup does not have, so by default its consumers skip the records that are already"
                            + " there. Before you start them, reset the group to earliest in those partitions (GroupChanges)",
                    Optional.empty()));
        }
    }

    /** Whether {@link LogStartRules} takes care of the group. */
    private boolean getsLogStarts(GroupBackup saved, Optional<GroupBackup> there) {
        return ClusterIdentityRules.isSameCluster(backup, target)
                && !OffsetRules.isShare(saved)
                && !OffsetRules.isActive(there);
    }

    private boolean getsLogStart(GroupBackup saved, Optional<GroupBackup> there, TopicPartition partition) {
        return getsLogStarts(saved, there)
                && Optional.ofNullable(target.logs().get(partition))
                        .flatMap(Observed::value)
                        .isPresent();
    }

    private Stream<TopicPartition> partitionsAddedSinceBackup(Topic topic) {
        return Optional.ofNullable(backup.topics().orElse(Map.of()).get(topic.name())).stream()
                .flatMap(saved -> IntStream.range(saved.replicas().size(), topic.partitionCount())
                        .mapToObj(topic::topicPartition));
    }
}
