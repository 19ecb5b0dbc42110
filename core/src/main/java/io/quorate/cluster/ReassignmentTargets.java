// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Attaches the target replicas of ongoing reassignments to the topics of a {@link ClusterState}. Kafka reports the two separately. */
final class ReassignmentTargets {
    private ReassignmentTargets() {}

    static Map<Integer, List<Integer>> of(List<Partition> partitions) {
        Map<Integer, List<Integer>> targets = new HashMap<>();
        for (Partition partition : partitions) {
            if (partition.isReassigning()) {
                targets.put(partition.index(), partition.targetReplicas());
            }
        }
        return Map.copyOf(targets);
    }

    /** Returns the topics with the targets of these reassignments and no others. Returns the same section if no topic changes. */
    static Observed<Map<String, Topic>> overlay(
            Observed<Map<String, Topic>> section, List<OngoingReassignment> reassignments) {
        Map<String, Topic> topics = section.orElse(Map.of());
        Map<String, Map<Integer, List<Integer>>> targets = new HashMap<>();
        for (OngoingReassignment ongoing : reassignments) {
            Topic topic = topics.get(ongoing.partition().topic());
            int index = ongoing.partition().partition();
            // The topic may have been filtered out, or have grown since it was described.
            if (topic != null && index < topic.partitionCount()) {
                targets.computeIfAbsent(topic.name(), name -> new HashMap<>()).put(index, ongoing.target());
            }
        }
        Map<String, Topic> changed = new HashMap<>();
        topics.forEach((name, topic) -> {
            Map<Integer, List<Integer>> wanted = targets.getOrDefault(name, Map.of());
            if (!topic.targets().equals(wanted)) {
                changed.put(name, topic.withTargets(wanted));
            }
        });
        if (changed.isEmpty()) {
            return section;
        }
        return Observed.of(Sorted.copyOf(topics, topic -> changed.getOrDefault(topic.name(), topic)), section.gaps());
    }
}
