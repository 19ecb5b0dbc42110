// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Reasons;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ReassignmentInProgressException;

/**
 * When the length of a replica list is not the replication factor: during a reassignment the list holds the old and the new replicas.
 *
 * <p>Without the list of reassignments there is still evidence. The KRaft controller completes a reassignment in the same record that
 * fills the ISR, so a partition whose replicas are all in sync is not being reassigned.
 */
public final class ReplicaLists {
    private ReplicaLists() {}

    /**
     * The partitions whose target replication factor may be too high, because reassignments could not be listed, or because one may have
     * completed after the topic was described and before they were listed.
     */
    public static List<Integer> unconfirmed(ClusterState state, Topic topic) {
        List<Integer> suspects = suspects(topic);
        if (suspects.isEmpty() || !state.reassignments().isComplete()) {
            return suspects;
        }
        // A reassignment completes only when a replica catches up, which needs its broker.
        Set<Integer> online = state.onlineBrokers();
        return suspects.stream()
                .filter(index -> topic.targetReplicas(index).stream()
                        .anyMatch(replica -> online.contains(replica) && !topic.isInSync(index, replica)))
                .toList();
    }

    /**
     * Why no partitions should be added now, with the remedy. The controller gives new partitions as many replicas as an arbitrary existing
     * one has at that moment, and rejects assignments of another length ({@code ReplicationControlManager.createPartitions}).
     */
    public static Optional<String> growthObjection(Topic topic, Observed<List<OngoingReassignment>> reassignments) {
        List<OngoingReassignment> own = reassignments.orElse(List.of()).stream()
                .filter(ongoing -> ongoing.partition().topic().equals(topic.name()))
                .toList();
        for (OngoingReassignment ongoing : own) {
            int target = ongoing.target().size();
            int other = IntStream.concat(
                            IntStream.of(ongoing.replicas().size()),
                            IntStream.range(0, topic.partitionCount()).map(topic::replicationFactor))
                    .filter(length -> length != target)
                    .findFirst()
                    .orElse(target);
            if (other != target) {
                return Optional.of(Reasons.typed(
                        "partition " + ongoing.partition().partition()
                                + " is being reassigned, so new partitions could get replication factor " + other
                                + " instead of " + target
                                + "; add them after the reassignment has completed or been cancelled",
                        ReassignmentInProgressException::new));
            }
        }
        if (reassignments.isComplete()) {
            return Optional.empty();
        }
        Gap gap = reassignments.gaps().get(0);
        return suspects(topic).stream()
                .findFirst()
                .map(index -> doubt(topic, index, reassignments)
                        + ", so new partitions could get too many replicas; reassign those of a lost broker, and add"
                        + " partitions when all replicas are in sync"
                        + (gap.kind() == Gap.Kind.DENIED && !FailedLogins.caused(gap)
                                ? ", or grant DESCRIBE on the cluster"
                                : ""));
    }

    /** Why an unconfirmed partition may be one that is being reassigned. */
    public static String doubt(Topic topic, int index, Observed<List<OngoingReassignment>> reassignments) {
        return "partition " + index + " has " + topic.inSyncCount(index) + " of " + topic.replicationFactor(index)
                + " replicas in sync and "
                + reassignments.gaps().stream()
                        .findFirst()
                        .map(gap -> "may be in a reassignment, which could not be checked (" + gap.cause() + ")")
                        .orElse("may have been at the end of a reassignment");
    }

    /** Partitions that are not fully in sync, and whose length no partition with a known replication factor confirms. */
    public static List<Integer> suspects(Topic topic) {
        Set<Integer> known = IntStream.range(0, topic.partitionCount())
                .filter(index ->
                        topic.isReassigning(index) || topic.inSyncCount(index) >= topic.replicationFactor(index))
                .mapToObj(topic::targetReplicationFactor)
                .collect(Collectors.toSet());
        return IntStream.range(0, topic.partitionCount())
                .filter(index -> !known.contains(topic.targetReplicationFactor(index)))
                .boxed()
                .toList();
    }
}
