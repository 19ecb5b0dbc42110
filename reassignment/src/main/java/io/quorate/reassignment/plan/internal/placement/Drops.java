// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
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
    /** The drop priority of a replica that is out of sync. It exceeds any number of replicas in a rack, which is added to it. */
    private static final int OUT_OF_SYNC_PRIORITY = 1 << 20;

    /** The drop priority of a replica on an offline broker or in a failed log dir, which is the highest. */
    private static final int OFFLINE_PRIORITY = 2 * OUT_OF_SYNC_PRIORITY;

    private final PlacementTask task;
    private final ReplicaSlots slots;
    private final RackSpread spread;

    /** Indexed by broker: whether it is offline. */
    private final boolean[] offline;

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
        this.offline = new boolean[task.brokerCount()];
        for (int broker = 0; broker < offline.length; broker++) {
            offline[broker] = task.cluster.brokers().get(broker).status() == PlacementBroker.Status.OFFLINE;
        }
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
                slots.clear(partition, mostDispensableSlot(partition));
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
        spread.computeForPartition(slots, partition);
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
     * Chooses the replica to drop when the factor falls: an offline one, else one that is out of sync, else one in the rack with the most
     * replicas of the partition, else the one on the fullest broker. The preferred leader is a candidate only if it is offline.
     */
    private int mostDispensableSlot(int partition) {
        int slotToDrop = ReplicaSlots.NONE;
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            boolean leads = slot == slots.firstSlot(partition) && slots.currentBroker(slot) != ReplicaSlots.NONE;
            if (slots.currentBroker(slot) != ReplicaSlots.NONE
                    && !(leads && !isOffline(partition, slot))
                    && (slotToDrop == ReplicaSlots.NONE || isMoreDispensable(partition, slot, slotToDrop))) {
                slotToDrop = slot;
            }
        }
        return slotToDrop;
    }

    private boolean isMoreDispensable(int partition, int slot, int otherSlot) {
        int byPriority = Integer.compare(dropPriority(partition, slot), dropPriority(partition, otherSlot));
        return byPriority != 0 ? byPriority > 0 : brokerLoadAt(slot) >= brokerLoadAt(otherSlot);
    }

    /** Returns a number that is higher for a replica that should be dropped sooner. */
    private int dropPriority(int partition, int slot) {
        int broker = slots.currentBroker(slot);
        int position = slot - slots.firstSlot(partition);
        int syncPriority =
                task.cluster.isInSync(task.cluster.firstSlot(partition) + position) ? 0 : OUT_OF_SYNC_PRIORITY;
        return (isOffline(partition, slot) ? OFFLINE_PRIORITY : syncPriority)
                + slots.replicasInRack(partition, task.rackOf[broker]);
    }

    /** Returns whether the replica is on an offline broker or in a failed log dir. */
    private boolean isOffline(int partition, int slot) {
        return offline[slots.currentBroker(slot)]
                || PlacementTask.isInFailedLogDir(task.cluster, partition, slots.currentBroker(slot));
    }

    private double brokerLoadAt(int slot) {
        return loadOf.applyAsDouble(slots.currentBroker(slot));
    }
}
