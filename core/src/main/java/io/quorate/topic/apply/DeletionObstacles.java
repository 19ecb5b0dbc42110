// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPhase;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.client.ClientFeature;
import io.quorate.problem.Subject;
import io.quorate.topic.apply.DeletionMoves.Obstacle;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds, for {@link DeletionReader}, the commits that cannot be moved to the new log start offset. It asks the brokers what the principal
 * may do, which needs only DESCRIBE. If they do not say, the move is tried.
 */
final class DeletionObstacles {
    private DeletionObstacles() {}

    /** Returns the obstacles by {@link DeletionRules#key}. {@code groups} has every affected group. */
    static Map<List<Object>, Obstacle> read(
            AdminCalls calls, List<AffectedGroup> affected, Map<String, ConsumerGroup> groups) {
        Map<List<Object>, Obstacle> obstacles = new HashMap<>();
        Map<Boolean, List<AffectedGroup>> byStopped = affected.stream()
                .filter(AffectedGroup::needsMove)
                .collect(Collectors.partitioningBy(
                        move -> isStopped(Objects.requireNonNull(groups.get(move.groupId())))));
        byStopped
                .getOrDefault(false, List.of())
                .forEach(move -> obstacles.put(DeletionRules.key(move), Obstacle.MEMBERS));
        List<AffectedGroup> stopped = byStopped.getOrDefault(true, List.of());
        if (stopped.isEmpty()) {
            return obstacles;
        }
        Set<String> deniedTopics = namesWithoutRead(calls.topics()
                .readAuthorizedOperations(
                        stopped.stream().map(move -> move.partition().topic()).collect(Collectors.toSet())));
        Set<String> deniedGroups = findGroupsWithoutRead(
                calls,
                stopped.stream()
                        .map(AffectedGroup::groupId)
                        .distinct()
                        .map(id -> Objects.requireNonNull(groups.get(id)))
                        .toList());
        for (AffectedGroup move : stopped) {
            if (deniedGroups.contains(move.groupId())) {
                obstacles.put(DeletionRules.key(move), Obstacle.NO_READ_ON_GROUP);
            } else if (deniedTopics.contains(move.partition().topic())) {
                obstacles.put(DeletionRules.key(move), Obstacle.NO_READ_ON_TOPIC);
            }
        }
        return obstacles;
    }

    private static boolean isStopped(ConsumerGroup group) {
        return group.phase() == GroupPhase.EMPTY
                || group.phase() == GroupPhase.DEAD
                || (group.phase() == GroupPhase.UNKNOWN && group.members().orElse(1) == 0);
    }

    private static Set<String> findGroupsWithoutRead(AdminCalls calls, List<ConsumerGroup> groups) {
        GroupCalls groupCalls = calls.groups()
                .batchedIfSupported(groups.stream().map(ConsumerGroup::type).toList());
        // The type is compared by name, because old Kafka clients lack the constant for Streams groups.
        Map<Boolean, List<String>> byStreams = groups.stream()
                .collect(Collectors.partitioningBy(
                        group -> group.type().name().equals("STREAMS"),
                        Collectors.mapping(ConsumerGroup::groupId, Collectors.toList())));
        Set<String> denied =
                namesWithoutRead(groupCalls.readAuthorizedOperations(byStreams.getOrDefault(false, List.of())));
        List<String> streams = byStreams.getOrDefault(true, List.of());
        if (!streams.isEmpty() && ClientFeature.STREAMS_GROUPS.isAvailable()) {
            denied.addAll(namesWithoutRead(groupCalls.readAuthorizedOperationsOfStreamsGroups(streams)));
        }
        return denied;
    }

    private static Set<String> namesWithoutRead(Replies<String, Set<AclOperation>> replies) {
        Set<String> denied = new HashSet<>();
        replies.observed(Subject.Other::new).orElse(Map.of()).forEach((name, allowed) -> {
            // A principal that could ask has DESCRIBE, so an empty set means that the cluster does not report it.
            if (!allowed.isEmpty() && !allowed.contains(AclOperation.READ) && !allowed.contains(AclOperation.ALL)) {
                denied.add(name);
            }
        });
        return denied;
    }
}
