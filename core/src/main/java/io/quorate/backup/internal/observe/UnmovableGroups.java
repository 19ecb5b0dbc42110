// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.position.GroupStandings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Asks for {@link RestoreObserver} which readers cannot be given the log start of the partitions that a restore would create. */
final class UnmovableGroups {
    private UnmovableGroups() {}

    /** Returns the group ids by topic. Sends no request unless the target has groups, and lacks a partition of the backup. */
    static Map<String, Set<String>> read(AdminCalls calls, ClusterBackup backup, ClusterExport.Seen target) {
        Map<String, GroupBackup> groups = target.backup().groups().orElse(Map.of());
        if (groups.isEmpty()) {
            return Map.of();
        }
        Set<String> growing = new HashSet<>();
        Set<String> missing = new HashSet<>();
        backup.topics().orElse(Map.of()).forEach((name, saved) -> {
            Optional<Topic> there = target.state().topic(name);
            if (there.isEmpty()) {
                missing.add(name);
            } else if (there.get().partitionCount() < saved.replicas().size()) {
                growing.add(name);
            }
        });
        Map<String, Set<String>> unmovable = new HashMap<>();
        GroupStandings.read(calls, growing)
                .orElse(Map.of())
                .forEach((topic, standings) -> standings.forEach((id, standing) -> {
                    if (!standing.canBeMoved()) {
                        unmovable.computeIfAbsent(topic, _ -> new HashSet<>()).add(id);
                    }
                }));
        // A topic's commits are deleted with it, so only the backup knows who has read it.
        Map<String, Set<String>> missingTopicsByGroup = new HashMap<>();
        backup.groups()
                .orElse(Map.of())
                .forEach((id, saved) -> saved.offsets().orElse(Map.of()).keySet().stream()
                        .map(TopicPartition::topic)
                        .filter(topic -> missing.contains(topic) && groups.containsKey(id))
                        .forEach(topic -> missingTopicsByGroup
                                .computeIfAbsent(id, _ -> new HashSet<>())
                                .add(topic)));
        if (!missingTopicsByGroup.isEmpty()
                && backup.clusterId().equals(target.backup().clusterId())) {
            for (String id : GroupStandings.namesWithoutRead(
                    calls.groups().readAuthorizedOperations(List.copyOf(missingTopicsByGroup.keySet())))) {
                missingTopicsByGroup
                        .getOrDefault(id, Set.of())
                        .forEach(topic -> unmovable
                                .computeIfAbsent(topic, _ -> new HashSet<>())
                                .add(id));
            }
        }
        return unmovable;
    }
}
