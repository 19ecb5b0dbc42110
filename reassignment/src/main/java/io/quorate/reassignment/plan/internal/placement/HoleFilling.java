// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.function.IntPredicate;

/**
 * Gives each partition its missing replicas, greedily and one hole at a time. The spread, count and byte placements run it after
 * {@link Drops}. The package description has an example.
 *
 * <ol>
 *   <li>A hole goes to the substitute of its original broker, if there is one, it may take the replica, and no rack with fewer replicas
 *       of the partition could take it.
 *   <li>Otherwise it goes to a rack with the fewest replicas of the partition, among the racks with a broker that may take it. Filling in
 *       this order spreads the partition over racks as evenly as possible. The least loaded broker of those racks gets the replica, unless
 *       its disk would get very full and another's would not.
 *   <li>If no broker may take the replica, the hole stays empty and a problem is recorded, which fails the placement.
 * </ol>
 *
 * <p>The caller's {@link BrokerHeaps} defines the load. Only a substitute is checked against the broker cap here: callers steer replicas
 * away from full brokers through the load, and check the cap at the end.
 */
public final class HoleFilling {
    /** The most passes over all slots that {@link #evenOutNewReplicas} makes. After a few passes, hardly any replica moves. */
    private static final int MAX_SWEEPS = 4;

    private final ReplicaSlots slots;
    private final PlacementTask task;
    private final BrokerHeaps heaps;
    private final PlacementFindings findings;

    /** The partition that is being worked on. It is a field so that one predicate serves all partitions. */
    private int partition;

    private final IntPredicate mayTakePartition = this::mayTake;
    private final IntPredicate mayTakePartitionForBalance = this::mayTakeForBalance;

    public HoleFilling(ReplicaSlots slots, BrokerHeaps heaps, PlacementFindings findings) {
        this.slots = slots;
        this.task = slots.task;
        this.heaps = heaps;
        this.findings = findings;
    }

    public void fillHoles() {
        for (partition = 0; partition < task.cluster.partitionCount(); partition++) {
            fillHolesOfPartition();
        }
    }

    /** Fills the holes from the last partition of an order to its first. With a {@link SizeOrder}, the largest partitions come first. */
    public void fillHolesInReverse(int[] partitionOrder) {
        for (int i = partitionOrder.length - 1; i >= 0; i--) {
            partition = partitionOrder[i];
            fillHolesOfPartition();
        }
    }

    /**
     * Moves newly placed replicas from fuller to emptier brokers, by replicas per capacity. That adds no move, because they are copied
     * anyway. The greedy filling can end unevenly, because it cannot foresee which brokers the last holes will need. A substitute keeps
     * what it got.
     *
     * <p>The count placement calls this after the holes are filled, if only forced moves are allowed.
     */
    public void evenOutNewReplicas() {
        long moved = 1;
        for (int sweep = 0; sweep < MAX_SWEEPS && moved > 0; sweep++) {
            moved = 0;
            // A broker that is no fuller than this has no receiver to give a replica to, and is skipped.
            double lowestLoadAfterMove = Double.MAX_VALUE;
            for (int broker = 0; broker < task.brokerCount(); broker++) {
                lowestLoadAfterMove = task.receives[broker]
                        ? Math.min(lowestLoadAfterMove, loadWithExtra(broker, 1))
                        : lowestLoadAfterMove;
            }
            for (partition = 0; partition < task.cluster.partitionCount(); partition++) {
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    int broker = slots.currentBroker(slot);
                    if (broker != slots.originalBroker(slot)
                            && broker != ReplicaSlots.NONE
                            && loadWithExtra(broker, 0) > lowestLoadAfterMove
                            && !holdsSubstitute(slot)) {
                        moved += tryMoveToEmptierBroker(slot) ? 1 : 0;
                    }
                }
            }
        }
    }

    /** Moves a replica to the least loaded broker that keeps the rack spread, if that broker then has less load than the giver has now. */
    private boolean tryMoveToEmptierBroker(int slot) {
        int from = slots.currentBroker(slot);
        double fromLoad = loadWithExtra(from, 0);
        int fromRack = task.rackOf[from];
        int replicasInFromRack = slots.replicasInRack(partition, fromRack);
        int to = -1;
        for (int rack = 0; rack < task.rackCount; rack++) {
            if (rack == fromRack || slots.replicasInRack(partition, rack) < replicasInFromRack) {
                to = heaps.lessLoaded(to, heaps.leastLoadedInRack(rack, fromLoad, mayTakePartitionForBalance));
            }
        }
        if (to < 0 || loadWithExtra(to, 1) >= fromLoad) {
            return false;
        }
        slots.put(partition, slot, to);
        heaps.updateLoad(from);
        heaps.updateLoad(to);
        return true;
    }

    /** Returns the replicas per capacity that a broker would have with some more replicas. */
    private double loadWithExtra(int broker, int extraReplicas) {
        return (slots.replicaCount(broker) + extraReplicas) / task.capacity[broker];
    }

    private boolean holdsSubstitute(int slot) {
        int origin = slots.originalBroker(slot);
        return origin != ReplicaSlots.NONE && task.substituteOf[origin] == slots.currentBroker(slot);
    }

    private void fillHolesOfPartition() {
        int missing = task.frozen.get(partition) ? 0 : task.targetFactor[partition] - slots.filledSlotCount(partition);
        for (; missing > 0; missing--) {
            fillHole(firstHole());
        }
    }

    /**
     * Returns the partition's first empty slot. It is searched again for each replica, because a broker that returns takes its own slot,
     * which can leave an earlier slot empty.
     */
    private int firstHole() {
        int slot = slots.firstSlot(partition);
        while (slots.currentBroker(slot) != ReplicaSlots.NONE) {
            slot++;
        }
        return slot;
    }

    private void fillHole(int slot) {
        int broker = eligibleSubstitute(slot);
        if (broker < 0) {
            broker = bestReceiverPreferringLowDisk();
        }
        if (broker < 0) {
            findings.addUnplacedReplicaProblem(slots, partition);
        } else {
            slots.put(partition, slot, broker);
            heaps.updateLoad(broker);
        }
    }

    /**
     * Returns the substitute of the slot's original broker, or -1 if there is none, it may not take the replica, or a rack with fewer
     * replicas of the partition could take it.
     */
    private int eligibleSubstitute(int slot) {
        int origin = slots.originalBroker(slot);
        int broker = origin == ReplicaSlots.NONE ? -1 : task.substituteOf[origin];
        if (broker < 0 || slots.replicaCount(broker) >= task.brokerCap || !slots.mayTake(partition, broker)) {
            return -1;
        }
        int replicasInRack = slots.replicasInRack(partition, task.rackOf[broker]);
        for (int rack = 0; rack < task.rackCount && replicasInRack > 0; rack++) {
            if (slots.replicasInRack(partition, rack) < replicasInRack
                    && heaps.leastLoadedInRack(rack, Double.MAX_VALUE, mayTakePartition) >= 0) {
                return -1;
            }
        }
        return broker;
    }

    /**
     * Returns the best receiver, or -1 if there is none. If its disk would pass the high-usage mark, prefers a broker whose disk would not,
     * provided that the racks end up equally even.
     */
    private int bestReceiverPreferringLowDisk() {
        int best = bestReceiver(mayTakePartition);
        if (best < 0 || slots.disks.staysBelowHighUsage(best, slots.size(partition))) {
            return best;
        }
        int bestWithLowDisk = bestReceiver(
                broker -> mayTake(broker) && slots.disks.staysBelowHighUsage(broker, slots.size(partition)));
        return bestWithLowDisk >= 0
                        && slots.replicasInRack(partition, task.rackOf[bestWithLowDisk])
                                == slots.replicasInRack(partition, task.rackOf[best])
                ? bestWithLowDisk
                : best;
    }

    /** Returns the least loaded eligible broker of the racks that have one and hold the fewest replicas of the partition, or -1. */
    private int bestReceiver(IntPredicate isEligible) {
        int best = -1;
        int fewestInRack = Integer.MAX_VALUE;
        for (int rack = 0; rack < task.rackCount; rack++) {
            int replicasInRack = slots.replicasInRack(partition, rack);
            if (replicasInRack > fewestInRack) {
                continue;
            }
            int broker = heaps.leastLoadedInRack(rack, Double.MAX_VALUE, isEligible);
            if (broker >= 0) {
                best = replicasInRack < fewestInRack ? broker : heaps.lessLoaded(best, broker);
                fewestInRack = replicasInRack;
            }
        }
        return best;
    }

    private boolean mayTake(int broker) {
        return slots.mayTake(partition, broker);
    }

    private boolean mayTakeForBalance(int broker) {
        return slots.mayTakeForBalance(partition, broker);
    }
}
