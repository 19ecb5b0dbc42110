// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import java.util.Locale;

/** The state of a move (the reassignment of one partition), as it was last seen in the cluster. */
public enum MoveState {
    /** The move is waiting to start. */
    PENDING(false),
    /** Kafka is copying the partition to its new replicas. */
    IN_FLIGHT(false),
    /** Another client is reassigning the partition; the move waits until that has ended. */
    WAITING_FOR_OTHERS(false),
    /** The partition has the target replicas, in the planned order. */
    DONE(true),
    /**
     * Another client changed the partition's replicas. They match neither the original assignment nor an intermediate assignment on the way
     * to the target. Quorate does not change the partition any further.
     */
    DRIFTED(true),
    /** The partition's topic was deleted. */
    SKIPPED_DELETED(true),
    /** The partition's topic was deleted and recreated. */
    SKIPPED_RECREATED(true),
    /**
     * The move cannot be completed. This happens if all of the partition's replicas are on offline brokers or failed disks, or if a
     * rollback would move a replica back to such a broker or disk. It also happens if the copy repeatedly ran out of disk space. Start the
     * brokers or fix the disk problem, and run the same plan again.
     */
    IMPOSSIBLE(true),
    /** Kafka rejected the move with a permanent error. */
    REFUSED(true);

    private final boolean settled;

    MoveState(boolean settled) {
        this.settled = settled;
    }

    /** {@return whether this state is final} Quorate takes no further action on a move in a final state, even if the move failed. */
    public boolean isSettled() {
        return settled;
    }

    /** {@return the state as it is printed, for example {@code in flight}} */
    public String describe() {
        return switch (this) {
            case WAITING_FOR_OTHERS -> "waiting for another reassignment";
            case SKIPPED_DELETED -> "skipped (topic deleted)";
            case SKIPPED_RECREATED -> "skipped (topic recreated)";
            default -> name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }
}
