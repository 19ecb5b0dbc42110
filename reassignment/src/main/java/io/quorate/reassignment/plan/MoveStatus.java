// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The status of a move (the planned reassignment of one partition), derived only from the cluster state.
 *
 * @deprecated use {@link io.quorate.reassignment.progress.MoveState}, which a running reassignment reports for each move
 */
@Deprecated
public enum MoveStatus {
    /** The partition is as it was before the move. */
    PENDING,
    /** The partition is being reassigned to the move's target, regardless of which client started the reassignment. */
    IN_FLIGHT,
    /** The partition has all target replicas. It may also have other replicas, unless the move lowers the replication factor. */
    DONE,
    /** Another client changed the partition: it has neither the original nor the target replicas, and is not moving to the target. */
    DRIFTED;

    /**
     * Returns the status of a move.
     *
     * @param move the move
     * @param partition the observed partition
     * @param ongoing its ongoing reassignment, if there is one
     * @return the status, which does not depend on the order of the replicas
     */
    public static MoveStatus of(PartitionMove move, Partition partition, Optional<OngoingReassignment> ongoing) {
        if (ongoing.isPresent()) {
            return sameNodes(ongoing.get().target(), move.to()) ? IN_FLIGHT : DRIFTED;
        }
        boolean shrinks = move.to().size() < move.from().size();
        if (shrinks
                ? sameNodes(partition.replicas(), move.to())
                : partition.replicas().containsAll(move.to())) {
            return DONE;
        }
        return sameNodes(partition.replicas(), move.from()) ? PENDING : DRIFTED;
    }

    private static boolean sameNodes(List<Integer> some, List<Integer> others) {
        return Set.copyOf(some).equals(Set.copyOf(others));
    }
}
