// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import org.jspecify.annotations.Nullable;

/** Which moves the search may make. Each of them leads from a valid placement to a valid one. */
final class MoveRules {
    private final ReplicaSlots slots;
    private final PlacementTask task;
    /** The bytes that each broker may still get where brokers are relieved; null for other goals. */
    private final long @Nullable [] room;

    MoveRules(ReplicaSlots slots, long @Nullable [] room) {
        this.slots = slots;
        this.task = slots.task;
        this.room = room;
    }

    boolean allow(int partition, int slot, int to) {
        int from = slots.now(slot);
        int origin = slots.origin(slot);
        boolean returns = slots.originSlot(partition, to) != ReplicaSlots.NONE;
        if (room != null && (returns || from == origin || room[to] < slots.size(partition))) {
            return false;
        }
        if (returns ? !slots.mayReturn(partition, to) : !slots.disks.staysLow(to, slots.size(partition))) {
            return false;
        }
        if (task.request.movement() == MovementPolicy.FORCED_ONLY) {
            // A replica that stayed may change places with one that was dropped: that copies no more.
            boolean isSubstitute = origin != ReplicaSlots.NONE && task.substitute[origin] == from;
            if (isSubstitute || (from == origin && !returns)) {
                return false;
            }
        }
        return slots.keepsRacks(partition, from, to)
                && !slots.isLocked(partition, slot)
                && slots.count(to) < task.brokerCap
                && slots.mayTake(partition, to);
    }

    void move(int partition, int slot, int to) {
        if (room != null) {
            room[slots.now(slot)] += slots.size(partition);
            room[to] -= slots.size(partition);
        }
        slots.put(partition, slot, to);
    }
}
