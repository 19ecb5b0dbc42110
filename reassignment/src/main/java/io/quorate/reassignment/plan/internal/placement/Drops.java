// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.MovementPolicy;
import java.util.function.IntToDoubleFunction;

/**
 * Removes the replicas that cannot stay where they are, and counts the moves that this forces. It is the first step of the spread, count
 * and byte placements; {@link HoleFilling} fills the holes that it leaves. Frozen partitions are skipped.
 *
 * <ol>
 *   <li>For all partitions, it drops the replicas on brokers that do not keep, and the lost replicas.
 *   <li>Then, partition by partition, it drops the replicas beyond the target factor, those in a rack that holds more than an even spread
 *       allows (if the goal repairs racks), and those on a broker that is above the topic cap (unless the request changes factors with
 *       {@code FORCED_ONLY}). A locked replica is dropped neither for racks nor for the cap.
 * </ol>
 *
 * <p>It drops nothing else, so as many replicas stay as possible, and {@link #forcedMoves()} is a lower bound on the moves of any plan. That
 * does not hold once {@link ReplicaSlots#hasHitLimit} is true. One greedy pass may not find the best replicas to drop for the topic cap, and
 * a replica that was dropped from a crowded rack may have to stay if the cap or disk space closes the other racks.
 */
public final class Drops {
    /** What a replica is worth when the factor falls. The constants are in the order in which replicas are dropped. */
    private enum Worth {
        OFFLINE,
        OUT_OF_SYNC,
        IN_SYNC,
        LIVE_PREFERRED_LEADER,
        /** An offline replica that may be the last with all records of an offline partition. */
        LAST_COMPLETE
    }

    private final PlacementTask task;
    private final ReplicaSlots slots;
    private final RackSpread spread;

    private final IntToDoubleFunction loadOf;

    /**
     * Whether the request changes factors with {@code FORCED_ONLY}. It then only adds or only drops replicas, and moves none for the topic
     * cap.
     */
    private final boolean onlyChangesFactor;

    private long forcedMoves;
    private long forcedBytes;

    /** Measures a broker's load in replicas per capacity. */
    public Drops(ReplicaSlots slots) {
        this(slots, broker -> slots.replicaCount(broker) / slots.task.capacity[broker]);
    }

    /** Measures a broker's load with {@code loadOf}. Of two replicas that are otherwise equal, the one on the fuller broker is dropped. */
    public Drops(ReplicaSlots slots, IntToDoubleFunction loadOf) {
        this.loadOf = loadOf;
        this.task = slots.task;
        this.slots = slots;
        this.spread = new RackSpread(task);
        this.onlyChangesFactor = task.changesFactor && task.request.movement() == MovementPolicy.FORCED_ONLY;
    }

    public void run() {
        // The drops that leave no choice come first, so that the later choices compare the remaining loads.
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            if (!task.frozen.get(partition)) {
                dropLeavingAndLostReplicas(partition);
            }
        }
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            if (task.frozen.get(partition)) {
                continue;
            }
            for (int filled = slots.filledSlotCount(partition); filled > task.targetFactor[partition]; filled--) {
                dropSurplusReplica(partition);
            }
            if (task.repairsRacks()) {
                dropFromCrowdedRacks(partition);
            }
            if (!onlyChangesFactor) {
                dropAboveTopicCap(partition);
            }
            int missing = task.targetFactor[partition] - slots.filledSlotCount(partition);
            forcedMoves += missing;
            forcedBytes += missing * Math.max(0, task.cluster.size(partition));
        }
    }

    /** Returns how many replicas must be copied whatever balance is requested: the number of holes after {@link #run}. */
    public long forcedMoves() {
        return forcedMoves;
    }

    /** Returns the total size of the replicas that {@link #forcedMoves()} counts. */
    public long forcedBytes() {
        return forcedBytes;
    }

    private void dropLeavingAndLostReplicas(int partition) {
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) != ReplicaSlots.NONE
                    && (!task.keeps[slots.currentBroker(slot)] || slots.isLost(slot))) {
                slots.clear(partition, slot);
            }
        }
    }

    /** While a rack is crowded, drops its replica on the fullest broker. Gives up if all replicas in that rack are locked. */
    private void dropFromCrowdedRacks(int partition) {
        if (task.rackCount == 1 || !slots.hasTwoInOneRack(partition)) {
            return;
        }
        spread.computeWithoutUnhealthyDrops(slots, partition);
        for (int rack = spread.crowdedRack(); rack >= 0; rack = spread.crowdedRack()) {
            int slotToDrop = ReplicaSlots.NONE;
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                if (slots.currentBroker(slot) != ReplicaSlots.NONE
                        && task.rackOf[slots.currentBroker(slot)] == rack
                        && !slots.isLocked(partition, slot)
                        && (slotToDrop == ReplicaSlots.NONE || brokerLoadAt(slot) >= brokerLoadAt(slotToDrop))) {
                    slotToDrop = slot;
                }
            }
            if (slotToDrop == ReplicaSlots.NONE) {
                return;
            }
            slots.clear(partition, slotToDrop);
            spread.recordDrop(rack);
        }
    }

    private void dropAboveTopicCap(int partition) {
        for (int slot = slots.endSlot(partition) - 1; slot >= slots.firstSlot(partition); slot--) {
            int broker = slots.currentBroker(slot);
            if (broker != ReplicaSlots.NONE
                    && slots.isAboveTopicCap(partition, broker)
                    && !slots.isLocked(partition, slot)) {
                // Another replica of the topic could have left this broker instead. The lower bounds cannot see
                // that choice, so record that a limit was hit.
                slots.clear(partition, slot);
                slots.recordLimitHit();
            }
        }
    }

    /**
     * Drops one replica because the factor falls: the one of the least {@link Worth}, else one in the rack with the most replicas of the
     * partition, else the one on the fullest broker.
     */
    private void dropSurplusReplica(int partition) {
        int slotToDrop = ReplicaSlots.NONE;
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) != ReplicaSlots.NONE
                    && (slotToDrop == ReplicaSlots.NONE || isMoreDispensable(partition, slot, slotToDrop))) {
                slotToDrop = slot;
            }
        }
        if (worth(partition, slotToDrop) != Worth.IN_SYNC) {
            slots.forbidReturn(slotToDrop);
        }
        slots.clear(partition, slotToDrop);
    }

    private boolean isMoreDispensable(int partition, int slot, int otherSlot) {
        int byWorth = worth(partition, slot).compareTo(worth(partition, otherSlot));
        if (byWorth != 0) {
            return byWorth < 0;
        }
        int byRack = Integer.compare(replicasInRackOf(partition, slot), replicasInRackOf(partition, otherSlot));
        return byRack != 0 ? byRack > 0 : brokerLoadAt(slot) >= brokerLoadAt(otherSlot);
    }

    private Worth worth(int partition, int slot) {
        int position = slot - slots.firstSlot(partition);
        int clusterSlot = task.cluster.firstSlot(partition) + position;
        if (ReplicaHealth.isOffline(task.cluster, clusterSlot)) {
            return ReplicaHealth.mayBeLastComplete(task.cluster, partition, clusterSlot)
                    ? Worth.LAST_COMPLETE
                    : Worth.OFFLINE;
        }
        if (position == 0) {
            return Worth.LIVE_PREFERRED_LEADER;
        }
        return task.cluster.isInSync(clusterSlot) ? Worth.IN_SYNC : Worth.OUT_OF_SYNC;
    }

    private int replicasInRackOf(int partition, int slot) {
        return slots.replicasInRack(partition, task.rackOf[slots.currentBroker(slot)]);
    }

    private double brokerLoadAt(int slot) {
        return loadOf.applyAsDouble(slots.currentBroker(slot));
    }
}
