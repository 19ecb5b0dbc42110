// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Greedily moves replicas from full brokers to brokers with room, small partitions first. {@link CountPlacement} calls it after the holes
 * are filled, unless the policy is {@code FORCED_ONLY}.
 *
 * <p>A broker's <em>surplus</em> is what it holds above its high, and its <em>deficit</em> is what it lacks below its low. There are two
 * passes over the partitions:
 *
 * <ol>
 *   <li>Brokers with a deficit are filled up to their lows. The replicas come from brokers with a surplus. Where the surplus is not enough,
 *       brokers within their bands also give replicas ({@link #extraDonations}).
 *   <li>The remaining surplus goes to brokers that are below their highs.
 * </ol>
 *
 * <p>Each move goes directly from a donor to a broker that needs the replica or has room for it, and starting small keeps the
 * copied bytes low. A broker that direct moves cannot bring into its band is left to {@link FlowRepair}.
 */
final class SurplusShedding {
    private final ReplicaSlots slots;
    private final PlacementTask task;
    private final Bands bands;

    /** By broker: the replica count down to which it may make extra donations. It is at least the broker's low. */
    private final int[] keepCounts;

    /** By pool: how many more replicas its brokers may give although they have no surplus. */
    private final long[] extraDonations;

    private final IntPredicate takesCurrentPartition = this::mayTakeCurrentPartition;

    /** The receivers; first is the one furthest below the limit that the current pass fills them to. */
    private BrokerHeaps heaps;

    /** The partition that is being processed, which {@link #takesCurrentPartition} reads. */
    private int partition;

    SurplusShedding(ReplicaSlots slots, Bands bands, int[] keepCounts) {
        this.slots = slots;
        this.task = slots.task;
        this.bands = bands;
        this.keepCounts = keepCounts;
        this.extraDonations = new long[task.brokerCount()];
        this.heaps = heapsRelativeTo(bands.low);
    }

    /** Returns heaps in which a broker's load is its replica count minus its limit, so that exactly the brokers with room are below 0. */
    private BrokerHeaps heapsRelativeTo(int[] limit) {
        return new BrokerHeaps(task, broker -> slots.replicaCount(broker) - limit[broker]);
    }

    /**
     * Improves the balance without adding a move. It changes which replica a partition drops, and it redirects replicas that have to be
     * copied anyway.
     */
    void shedWithoutExtraMoves(int[] smallFirst) {
        reconsiderDroppedReplicas();
        if (slots.moveCount() > 0) {
            fillDeficitsThenShedSurplus(smallFirst, slot -> slots.currentBroker(slot) != slots.originalBroker(slot));
        }
    }

    /** Improves the balance by moving any replica that is not frozen or locked, which usually adds a move. */
    void shedAnyReplicas(int[] smallFirst) {
        fillDeficitsThenShedSurplus(smallFirst, slot -> true);
    }

    private void fillDeficitsThenShedSurplus(int[] smallFirst, IntPredicate isEligibleSlot) {
        heaps = heapsRelativeTo(bands.low);
        computeExtraDonations();
        shedSmallestFirst(smallFirst, totalDeficit(), isEligibleSlot);
        Arrays.fill(extraDonations, 0);
        heaps = heapsRelativeTo(bands.high);
        shedSmallestFirst(smallFirst, totalSurplus(), isEligibleSlot);
    }

    private long totalDeficit() {
        long deficit = 0;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            deficit += Math.max(0, bands.low[broker] - slots.replicaCount(broker));
        }
        return deficit;
    }

    private long totalSurplus() {
        long surplus = 0;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            surplus += Math.max(0, slots.replicaCount(broker) - bands.high[broker]);
        }
        return surplus;
    }

    /**
     * Computes {@link #extraDonations}. Each pool should end with the sum of its shares, which is a whole number, and that determines its
     * net inflow from other pools. Whatever part of the pool's deficit is covered neither by this inflow nor by the pool's own surplus must
     * come from its brokers that are within their bands.
     */
    private void computeExtraDonations() {
        double[] target = new double[extraDonations.length];
        long[] held = new long[extraDonations.length];
        long[] deficit = new long[extraDonations.length];
        long[] surplus = new long[extraDonations.length];
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            int pool = bands.poolOf[broker];
            target[pool] += bands.share[broker];
            held[pool] += slots.replicaCount(broker);
            deficit[pool] += Math.max(0, bands.low[broker] - slots.replicaCount(broker));
            surplus[pool] += Math.max(0, slots.replicaCount(broker) - bands.high[broker]);
        }
        for (int pool = 0; pool < extraDonations.length; pool++) {
            long netInflow = Math.round(target[pool]) - held[pool];
            extraDonations[pool] = Math.max(0, deficit[pool] - netInflow - surplus[pool]);
        }
    }

    /**
     * Where the replication factor falls, lets another broker lose its replica instead, if that improves the balance. This copies nothing.
     */
    private void reconsiderDroppedReplicas() {
        if (!task.changesFactor) {
            return;
        }
        for (partition = 0; partition < task.cluster.partitionCount(); partition++) {
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                int droppedBroker = slots.originalBroker(slot);
                if (droppedBroker != ReplicaSlots.NONE && slots.currentBroker(slot) == ReplicaSlots.NONE) {
                    dropFromFullerBrokerInstead(droppedBroker);
                }
            }
        }
    }

    /**
     * Gives the current partition back to a broker that dropped it, in place of another broker. That must reduce the other broker's surplus
     * or the returning broker's deficit, and must cause no new surplus or deficit.
     */
    private void dropFromFullerBrokerInstead(int droppedBroker) {
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            int broker = slots.currentBroker(slot);
            if (broker != ReplicaSlots.NONE
                    && ((slots.replicaCount(broker) > bands.high[broker]
                                    && slots.replicaCount(droppedBroker) < bands.high[droppedBroker])
                            || (slots.replicaCount(broker) > bands.low[broker]
                                    && slots.replicaCount(droppedBroker) < bands.low[droppedBroker]))
                    && slots.mayMove(partition, slot, droppedBroker)) {
                move(slot, droppedBroker);
                return;
            }
        }
    }

    /**
     * Makes one pass over the partitions, and moves at most {@code maxMoves} replicas from donors to brokers with room in {@link #heaps}.
     */
    private void shedSmallestFirst(int[] smallFirst, long maxMoves, IntPredicate isEligibleSlot) {
        long movesLeft = maxMoves;
        for (int i = 0; i < smallFirst.length && movesLeft > 0; i++) {
            partition = smallFirst[i];
            if (task.frozen.get(partition)) {
                continue;
            }
            // The preferred leader comes last, because moving a follower disturbs less.
            for (int slot = slots.endSlot(partition) - 1; slot >= slots.firstSlot(partition) && movesLeft > 0; slot--) {
                int broker = slots.currentBroker(slot);
                if (broker != ReplicaSlots.NONE
                        && isDonor(broker)
                        && isEligibleSlot.test(slot)
                        && !slots.isLocked(partition, slot)
                        && tryMoveToBrokerWithMostRoom(slot)) {
                    movesLeft--;
                }
            }
        }
    }

    private boolean isDonor(int broker) {
        return slots.replicaCount(broker) > bands.high[broker]
                || (slots.replicaCount(broker) > keepCounts[broker] && extraDonations[bands.poolOf[broker]] > 0);
    }

    /**
     * Moves a replica to the broker that is furthest below its limit and may take it, and returns whether there was one. The donor's own
     * rack is tried first. To keep the spread over racks, the only other candidates are in racks with fewer replicas of the partition.
     */
    private boolean tryMoveToBrokerWithMostRoom(int slot) {
        int from = slots.currentBroker(slot);
        int ownRack = task.rackOf[from];
        int to = heaps.leastLoadedInRack(ownRack, 0, takesCurrentPartition);
        if (to < 0) {
            int replicasInOwnRack = slots.replicasInRack(partition, ownRack);
            for (int rack = 0; rack < task.rackCount; rack++) {
                if (rack != ownRack && slots.replicasInRack(partition, rack) < replicasInOwnRack) {
                    to = heaps.lessLoaded(to, heaps.leastLoadedInRack(rack, 0, takesCurrentPartition));
                }
            }
        }
        if (to < 0) {
            return false;
        }
        if (slots.replicaCount(from) <= bands.high[from]) {
            extraDonations[bands.poolOf[from]]--;
        }
        move(slot, to);
        return true;
    }

    private void move(int slot, int to) {
        int from = slots.currentBroker(slot);
        slots.put(partition, slot, to);
        heaps.updateLoad(from);
        heaps.updateLoad(to);
    }

    private boolean mayTakeCurrentPartition(int broker) {
        return slots.mayTakeForBalance(partition, broker);
    }
}
