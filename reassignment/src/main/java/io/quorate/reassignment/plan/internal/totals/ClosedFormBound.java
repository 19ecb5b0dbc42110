// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.RackSpread;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes a lower bound on the moves of any placement within the bands, from sums over brokers and racks and without a search.
 * {@link CountPlacement} creates it right after the drops, and evaluates it after the greedy placement and again after {@link FlowRepair}.
 * {@link EvenBytesBound} applies the same reasoning to bytes.
 *
 * <p>A replica is <em>keepable</em> if it is in the original placement, and its broker keeps replicas or its partition is frozen. A
 * partition is <em>conflicted</em> if the drops removed one of its keepable replicas, for example from a crowded rack; the drops could then
 * have chosen another one. The bound is the largest of three:
 *
 * <ol>
 *   <li><em>Forced</em>: the number of holes that the drops left.
 *   <li><em>Overflow</em>: all replicas minus the most that can stay. A conflicted partition keeps at most as many replicas as the drops
 *       left it. Of the other partitions' replicas, each broker keeps at most its high.
 *   <li><em>Sums</em>: a broker must receive at least its final count minus its keepable replicas. The minimum over all final counts is
 *       found by clamping the keepable counts into the bands, then each rack's total into the rack's limits, and then raising the grand
 *       total to the number of all replicas. Each step adds only what it must. The first step alone is called <em>underflow</em>.
 * </ol>
 *
 * <p>The sums know which brokers keep and receive replicas, and the even spread over racks. They do not know the topic cap or the disks:
 * see {@link #loosenForLimits}.
 */
final class ClosedFormBound {
    private final PlacementTask task;

    /** The number of replicas in the finished placement: the sum of the target replication factors. */
    private final long totalReplicas;

    /** The number of holes that the drops left. */
    private final long forcedMoves;

    /** The number of replicas that partitions lack even if all their keepable replicas stay. */
    private long unavoidableMoves;

    private boolean loosened;

    /** By broker: the number of its keepable replicas. */
    private final long[] keepable;

    /** By broker: the number of its replicas, after the drops, of partitions that are not conflicted. */
    private final long[] unconflicted;

    /** The number of replicas that the conflicted partitions have after the drops. */
    private long keptByConflicted;

    /** By rack: the fewest replicas that it holds if each partition that is not frozen is spread evenly. Frozen replicas are included. */
    private final long[] rackMin;

    /** By rack: the most replicas that it holds under the same condition. */
    private final long[] rackMax;

    /** Whether every broker that keeps replicas also receives. Otherwise a rack's limits differ by partition, and are not used. */
    private boolean allKeepersReceive = true;

    /** The slots must be as the drops left them, with no hole filled yet. */
    ClosedFormBound(ReplicaSlots slots, long forcedMoves) {
        this.task = slots.task;
        this.forcedMoves = forcedMoves;
        this.keepable = new long[task.brokerCount()];
        this.unconflicted = new long[task.brokerCount()];
        this.rackMin = new long[task.rackCount];
        this.rackMax = new long[task.rackCount];
        RackSpread spread = new RackSpread(task);
        int[] receiversPerRack = new int[task.rackCount];
        for (int broker = 0; broker < keepable.length; broker++) {
            receiversPerRack[task.rackOf[broker]] += task.receives[broker] ? 1 : 0;
            allKeepersReceive &= task.receives[broker] || !task.keeps[broker];
        }
        long total = 0;
        int lastFactor = 0;
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            total += task.targetFactor[partition];
            int keepableReplicas = addKeepableReplicas(slots, partition);
            boolean frozen = task.frozen.get(partition);
            unavoidableMoves += Math.max(0, task.targetFactor[partition] - keepableReplicas);
            if (keepableReplicas > slots.filledSlotCount(partition) && !frozen) {
                keptByConflicted += slots.filledSlotCount(partition);
            } else {
                addCurrentReplicas(slots, partition, unconflicted);
            }
            if (frozen) {
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    rackMin[task.rackOf[slots.currentBroker(slot)]]++;
                    rackMax[task.rackOf[slots.currentBroker(slot)]]++;
                }
            } else {
                if (task.targetFactor[partition] != lastFactor) {
                    lastFactor = task.targetFactor[partition];
                    spread.computeForFactor(receiversPerRack, lastFactor);
                }
                int extraReplica = spread.extraReplicas() > 0 ? 1 : 0;
                for (int rack = 0; rack < task.rackCount; rack++) {
                    rackMin[rack] += Math.min(receiversPerRack[rack], spread.level());
                    rackMax[rack] += Math.min(receiversPerRack[rack], spread.level() + extraReplica);
                }
            }
        }
        this.totalReplicas = total;
    }

    /** Adds the keepable replicas of a partition to {@link #keepable}, and returns their number. */
    private int addKeepableReplicas(ReplicaSlots slots, int partition) {
        int added = 0;
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            int broker = slots.originalBroker(slot);
            if (broker != ReplicaSlots.NONE && (task.keeps[broker] || task.frozen.get(partition))) {
                keepable[broker]++;
                added++;
            }
        }
        return added;
    }

    private void addCurrentReplicas(ReplicaSlots slots, int partition, long[] counts) {
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                counts[slots.currentBroker(slot)]++;
            }
        }
    }

    /** The number of keepable replicas on a broker. */
    long keepableOn(int broker) {
        return keepable[broker];
    }

    /** The number of replicas in the finished placement minus the keepable ones. It can be negative if replication factors fall. */
    long netMissingReplicas() {
        long missing = totalReplicas;
        for (long each : keepable) {
            missing -= each;
        }
        return missing;
    }

    long forcedBound() {
        return loosened ? unavoidableMoves : forcedMoves;
    }

    /**
     * Stops relying on the drops and on the racks' limits; called once the topic cap or a disk has blocked a move. Racks may then have to
     * hold more than their even share, so a replica that was dropped to make them even was not a forced move.
     */
    void loosenForLimits() {
        loosened = true;
    }

    /** The <em>sums</em> bound. The racks' limits count only if the placement spreads its partitions evenly over the racks. */
    long sumsBound(Bands bands, boolean racksEven) {
        return underflowBound(bands) + movesBeyondUnderflow(bands, racksEven);
    }

    private long underflowBound(Bands bands) {
        long deficit = 0;
        for (int broker = 0; broker < keepable.length; broker++) {
            deficit += Math.max(0, bands.low[broker] - keepable[broker]);
        }
        return deficit;
    }

    /**
     * The moves that the <em>sums</em> bound adds to the underflow: to raise each rack to its minimum, and then to reach the total of all
     * replicas.
     */
    private long movesBeyondUnderflow(Bands bands, boolean racksEven) {
        long[] clamped = new long[task.rackCount];
        long[] minTotal = new long[task.rackCount];
        long[] maxTotal = new long[task.rackCount];
        for (int broker = 0; broker < keepable.length; broker++) {
            int rack = task.rackOf[broker];
            minTotal[rack] += bands.low[broker];
            maxTotal[rack] += bands.high[broker];
            clamped[rack] += Math.max(bands.low[broker], Math.min(bands.high[broker], keepable[broker]));
        }
        long rackDeficit = 0;
        long clampedTotal = 0;
        for (int rack = 0; rack < task.rackCount; rack++) {
            if (racksEven && allKeepersReceive && !loosened) {
                minTotal[rack] = Math.max(minTotal[rack], rackMin[rack]);
                maxTotal[rack] = Math.min(maxTotal[rack], rackMax[rack]);
            }
            rackDeficit += Math.max(0, minTotal[rack] - clamped[rack]);
            clampedTotal += Math.max(minTotal[rack], Math.min(maxTotal[rack], clamped[rack]));
        }
        return rackDeficit + Math.max(0, totalReplicas - clampedTotal);
    }

    private long overflowBound(Bands bands) {
        long maxStaying = loosened ? 0 : keptByConflicted;
        for (int broker = 0; broker < keepable.length; broker++) {
            maxStaying += Math.min(loosened ? keepable[broker] : unconflicted[broker], bands.high[broker]);
        }
        return totalReplicas - maxStaying;
    }

    /**
     * Returns the given number of moves with the largest of the three bounds, the kind of its proof, and the ids of the brokers that cause
     * it. The figures for bytes are 0.
     */
    MovementBound toMovementBound(long moves, Bands bands, boolean racksEven) {
        long overflow = overflowBound(bands);
        long sums = sumsBound(bands, racksEven);
        long bound = Math.max(forcedBound(), Math.max(overflow, sums));
        MovementBound.Proof proof = MovementBound.Proof.POOLS;
        List<Integer> cut = new ArrayList<>();
        if (bound == forcedBound()) {
            proof = MovementBound.Proof.FORCED;
        } else if (bound == overflow || movesBeyondUnderflow(bands, racksEven) == 0) {
            proof = bound == overflow ? MovementBound.Proof.OVERFLOW : MovementBound.Proof.UNDERFLOW;
        }
        for (int broker = 0; broker < keepable.length && proof != MovementBound.Proof.FORCED; broker++) {
            boolean over = keepable[broker] > bands.high[broker];
            boolean under = keepable[broker] < bands.low[broker];
            if ((over && proof != MovementBound.Proof.UNDERFLOW) || (under && proof != MovementBound.Proof.OVERFLOW)) {
                cut.add(task.cluster.brokers().get(broker).id());
            }
        }
        return new MovementBound(moves, bound, 0, 0, proof, cut);
    }
}
