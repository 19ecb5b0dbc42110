// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ListedGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.problem.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The fast path by which {@link ClusterExport} reads groups: it fetches only the committed offsets of the listed groups. A backup holds
 * neither members nor lag, and since Kafka 3.8 a listing includes each group's type and state.
 */
final class ListedCommits {
    /**
     * The group types that this class can read; share groups keep their offsets elsewhere. The types are text because old versions of
     * kafka-clients lack some of the constants.
     */
    private static final Set<String> TYPES = Set.of("CLASSIC", "CONSUMER", "STREAMS");

    /** The protocols of consumer groups. Groups with other protocols, such as those of Connect workers, consume no partitions. */
    private static final Set<String> PROTOCOLS = Set.of("consumer", "");

    private ListedCommits() {}

    /**
     * Returns the groups by id, or empty if anything may be missing. The caller then falls back to {@code ConsumerGroups}, which finds out
     * what is missing and why.
     */
    static Optional<Map<String, GroupBackup>> read(
            AdminCalls calls, ClusterState state, Observed<Map<String, ListedGroup>> listing) {
        Map<String, ListedGroup> listed = new TreeMap<>(listing.orElse(Map.of()));
        if (!listing.isComplete()
                || state.topicVisibility().status() != TopicVisibility.Status.COMPLETE
                || !listed.values().stream()
                        .allMatch(group -> TYPES.contains(group.type().name()))) {
            return Optional.empty();
        }
        listed.values().removeIf(group -> !consumesPartitions(group));
        Map<String, GroupBackup> groups = new TreeMap<>();
        List<Gap> gaps = calls.withoutRetries()
                .groups()
                .batchedIfSupported(
                        listed.values().stream().map(ListedGroup::type).toList())
                .fetchOffsets(listed.keySet())
                .forEachValueCollectingGaps(
                        Subject.Group::new,
                        (id, offsets) -> groups.put(id, group(Objects.requireNonNull(listed.get(id)), offsets)));
        // A commit in a topic that the state lacks also sends the caller to the slower path.
        boolean ofKnownTopics = groups.values().stream()
                .flatMap(group -> group.offsets().orElse(Map.of()).keySet().stream())
                .allMatch(partition -> state.topic(partition.topic()).isPresent());
        return gaps.isEmpty() && ofKnownTopics ? Optional.of(groups) : Optional.empty();
    }

    static boolean consumesPartitions(ListedGroup group) {
        return Set.of("SHARE", "STREAMS").contains(group.type().name()) || PROTOCOLS.contains(group.protocol());
    }

    private static GroupBackup group(ListedGroup group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, OffsetBackup> commits = new HashMap<>();
        offsets.forEach((partition, found) -> {
            if (found != null) {
                String metadata = Objects.requireNonNullElse(found.metadata(), "");
                commits.put(
                        partition, OffsetBackup.of(new CommittedOffset(found.offset(), found.leaderEpoch(), metadata)));
            }
        });
        return new GroupBackup(group.type(), group.phase(), Observed.present(commits));
    }
}
