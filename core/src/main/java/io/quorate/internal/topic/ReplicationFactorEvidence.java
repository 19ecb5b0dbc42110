// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ReassignmentInProgressException;

/**
 * Decides whether the length of a partition's replica list can be trusted as its replication factor. During a reassignment the list holds
 * both the old and the new replicas.
 *
 * <p>Backups and exports of topics ask here, so that they do not silently save a replication factor that is too high. Operations that add
 * partitions ask too, because the new partitions would keep the wrong number of replicas.
 *
 * <p>Without the list of reassignments there is still evidence. The KRaft controller completes a reassignment in the same record that fills
 * the ISR, so a partition whose replicas are all in sync is not being reassigned.
 */
public final class ReplicationFactorEvidence {
    private ReplicationFactorEvidence() {}

    /**
     * Returns the numbers of the partitions whose target replication factor may be too high. Either reassignments could not be listed, or
     * one may have completed after the topic was described and before the reassignments were listed.
     */
    public static List<Integer> unconfirmedPartitions(ClusterState state, Topic topic) {
        List<Integer> suspects = suspectPartitions(topic);
        if (suspects.isEmpty() || !state.reassignments().isComplete()) {
            return suspects;
        }
        // The list is complete, so only a reassignment that has just ended can be missing. It ends only when a replica
        // catches up, which needs that replica's broker to be online.
        Set<Integer> online = state.onlineBrokers();
        return suspects.stream()
                .filter(index -> topic.targetReplicas(index).stream()
                        .anyMatch(replica -> online.contains(replica) && !topic.isInSync(index, replica)))
                .toList();
    }

    /**
     * Returns why no partitions should be added to a topic now, with the remedy; empty if they may be. The controller gives new partitions
     * as many replicas as an arbitrary existing one has at that moment, and rejects assignments of another length
     * ({@code ReplicationControlManager.createPartitions}).
     */
    public static Optional<Reason> findObjectionToAddingPartitions(
            Topic topic, Observed<List<OngoingReassignment>> reassignments) {
        List<OngoingReassignment> topicReassignments = reassignments.orElse(List.of()).stream()
                .filter(ongoing -> ongoing.partition().topic().equals(topic.name()))
                .toList();
        // A listed reassignment is harmless only if every current replica list of the topic has its target length.
        for (OngoingReassignment ongoing : topicReassignments) {
            int targetLength = ongoing.target().size();
            int otherLength = IntStream.concat(
                            IntStream.of(ongoing.replicas().size()),
                            IntStream.range(0, topic.partitionCount()).map(topic::replicationFactor))
                    .filter(length -> length != targetLength)
                    .findFirst()
                    .orElse(targetLength);
            if (otherLength != targetLength) {
                return Optional.of(Reason.of(
                        ReassignmentInProgressException.class,
                        new Subject.Topic(topic.name()),
                        "partition " + ongoing.partition().partition()
                                + " is being reassigned, so new partitions could get replication factor " + otherLength
                                + " instead of " + targetLength
                                + "; add them after the reassignment has completed or been cancelled"));
            }
        }
        if (reassignments.isComplete()) {
            return Optional.empty();
        }
        // Reassignments may be missing from the list, so object if the ISRs do not rule one out.
        Gap gap = reassignments.gaps().getFirst();
        return suspectPartitions(topic).stream()
                .findFirst()
                .map(index -> describeDoubt(topic, index, reassignments)
                        + ", so new partitions could get too many replicas; reassign those of a lost broker, and add"
                        + " partitions when all replicas are in sync"
                        + (gap.category() == Gap.Category.DENIED && !FailedLogins.isFailedLogin(gap)
                                ? ", or grant DESCRIBE on the cluster"
                                : ""))
                .map(text -> gap.withMessage(text).about(new Subject.Topic(topic.name())));
    }

    /** Returns a clause that says why an unconfirmed partition may be, or may just have been, in a reassignment. */
    public static String describeDoubt(Topic topic, int index, Observed<List<OngoingReassignment>> reassignments) {
        return "partition " + index + " has " + topic.inSyncCount(index) + " of " + topic.replicationFactor(index)
                + " replicas in sync and "
                + reassignments.gaps().stream()
                        .findFirst()
                        .map(gap -> "may be in a reassignment, which could not be checked (" + gap.cause() + ")")
                        .orElse("may have been at the end of a reassignment");
    }

    /**
     * Returns the numbers of the partitions whose replica list may be lengthened by an unlisted reassignment, judged by the topic alone. A
     * partition's replication factor is certain if its reassignment is listed, or if all its replicas are in sync. Any other partition is a
     * suspect, unless its list is as long as one of those certain factors.
     */
    public static List<Integer> suspectPartitions(Topic topic) {
        Set<Integer> certainFactors = IntStream.range(0, topic.partitionCount())
                .filter(index ->
                        topic.isReassigning(index) || topic.inSyncCount(index) >= topic.replicationFactor(index))
                .mapToObj(topic::targetReplicationFactor)
                .collect(Collectors.toSet());
        return IntStream.range(0, topic.partitionCount())
                .filter(index -> !certainFactors.contains(topic.targetReplicationFactor(index)))
                .boxed()
                .toList();
    }

    /**
     * Returns the first description of a topic, with those partitions of a later one that have lost replicas. A list that became longer
     * belongs to a reassignment that started in between.
     *
     * @param mayBeReplaced tests the number of a partition
     */
    public static Topic withShorterReplicaLists(Topic first, Topic later, IntPredicate mayBeReplaced) {
        if (!first.id().equals(later.id()) || later.partitionCount() < first.partitionCount()) {
            return first;
        }
        Topic.Builder merged = Topic.builder(first.name()).id(first.id());
        for (int index = 0; index < first.partitionCount(); index++) {
            boolean ended =
                    mayBeReplaced.test(index) && later.replicationFactor(index) < first.replicationFactor(index);
            merged.partition((ended ? later : first).partition(index));
        }
        return (first.isInternal() ? merged.internal() : merged).build();
    }
}
