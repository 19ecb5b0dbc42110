// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Corrects replica lists that became stale during an {@link Observation}, which reads topics before reassignments. If a reassignment ends
 * in between, its partition shows the old and new replicas together with no reassignment, and a plan would keep that replication factor.
 * The new replica is out of sync in that stale view, so topics with an out-of-sync replica on an online broker are read again.
 */
final class EndedReassignmentRecheck {
    private EndedReassignmentRecheck() {}

    static ClusterState resolve(ClusterState state, Function<List<String>, Map<String, Topic>> describe) {
        Set<Integer> online = state.onlineBrokers();
        List<String> suspects = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> mayHaveMoved(topic, online))
                .map(Topic::name)
                .toList();
        if (suspects.isEmpty() || !state.reassignments().isComplete()) {
            return state;
        }
        Map<String, Topic> topics = new LinkedHashMap<>(state.topics().orElse(Map.of()));
        describe.apply(suspects).forEach((name, later) -> topics.merge(name, later, EndedReassignmentRecheck::merge));
        return state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build();
    }

    private static boolean mayHaveMoved(Topic topic, Set<Integer> online) {
        for (int index = 0; index < topic.partitionCount(); index++) {
            if (topic.inSyncCount(index) < topic.replicationFactor(index) && !topic.isReassigning(index)) {
                Partition partition = topic.partition(index);
                if (partition.replicas().stream()
                        .anyMatch(node ->
                                online.contains(node) && !partition.isr().contains(node))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Takes only the partitions that have lost replicas, because others may have begun to move since. */
    private static Topic merge(Topic first, Topic later) {
        return ReplicationFactorEvidence.withShorterReplicaLists(first, later, index -> !first.isReassigning(index));
    }
}
