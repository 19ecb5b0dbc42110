// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import org.jspecify.annotations.Nullable;

/**
 * The hard rules for moving one replica during the search. Each move that they allow leads from a valid placement to a valid one.
 * {@link Sweep}, {@link ChainBalancer} and {@link Detours} all ask {@link #allowsMove} before they call {@link #moveReplica}; the last two
 * do so through {@link BalancedCount.Replicas}. The forced moves before the search do not pass through this class.
 */
final class MoveRules {
    private final ReplicaSlots slots;
    private final PlacementTask task;

    /** By broker index: the bytes that the broker may still receive, for goals that relieve brokers or disks; otherwise null. */
    private final long @Nullable [] roomBytes;

    MoveRules(ReplicaSlots slots, long @Nullable [] roomBytes) {
        this.slots = slots;
        this.task = slots.task;
        this.roomBytes = roomBytes;
    }

    /** Whether the replica in a filled slot may move to broker {@code to}. Balance is not considered. */
    boolean allowsMove(int partition, int slot, int to) {
        int from = slots.currentBroker(slot);
        int origin = slots.originalBroker(slot);
        boolean isReturn = slots.originalSlot(partition, to) != ReplicaSlots.NONE;
        // A goal that relieves brokers or disks has chosen the replicas that move. So none may return, no further one
        // may leave its original broker, and another receiver must have room.
        if (roomBytes != null && (isReturn || from == origin || roomBytes[to] < slots.size(partition))) {
            return false;
        }
        // A return copies nothing, so it needs no disk space. A new copy must not take a disk to high usage.
        if (isReturn ? !slots.mayReturn(partition, to) : !slots.disks.staysBelowHighUsage(to, slots.size(partition))) {
            return false;
        }
        if (task.request.movement() == MovementPolicy.FORCED_ONLY) {
            // The replacement of a broker keeps what it took over. A replica that has not moved may only change places
            // with one that was dropped, because that adds no copy.
            boolean isSubstitute = origin != ReplicaSlots.NONE && task.substituteOf[origin] == from;
            if (isSubstitute || (from == origin && !isReturn)) {
                return false;
            }
        }
        // The rules for every goal. The last call checks that the broker receives or had the replica, does not hold the
        // partition already, is below the topic cap, and has the disk space.
        return slots.keepsRackSpread(partition, from, to)
                && !slots.isLocked(partition, slot)
                && slots.replicaCount(to) < task.brokerCap
                && slots.mayTake(partition, to);
    }

    /**
     * Moves a replica, without checking the rules. The caller must update the loads ({@link Objective#recordReplicaMove}) and the leader.
     */
    void moveReplica(int partition, int slot, int to) {
        if (roomBytes != null) {
            roomBytes[slots.currentBroker(slot)] += slots.size(partition);
            roomBytes[to] -= slots.size(partition);
        }
        slots.put(partition, slot, to);
    }
}
