// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.RackSpread;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes a lower bound on the bytes that any placement within the {@link ByteBands} must copy. {@link BytePlacement} creates it right
 * after the drops, and evaluates it for the finished placement.
 *
 * <p>The reasoning is that of {@link ClosedFormBound}, which also defines <em>keepable</em> and <em>conflicted</em>, with each replica
 * weighted by its size. The bound is the largest of three:
 *
 * <ol>
 *   <li><em>Forced</em>: the bytes of the holes that the drops left.
 *   <li><em>Overflow</em>: all bytes minus the most that can stay. A conflicted partition keeps at most as many replicas as the drops left
 *       it. Of the other partitions' bytes, each broker keeps at most its high.
 *   <li><em>Sums</em>: a broker must receive at least its final bytes minus its keepable bytes. The minimum is found by clamping the
 *       keepable bytes into the bands, then each rack's total into the rack's limits, and then raising the grand total to all bytes. The
 *       first step alone is called <em>underflow</em>.
 * </ol>
 *
 * <p>{@code FULL_BALANCE} uses all three, {@code NEW_BROKERS_ONLY} uses forced and underflow, and {@code FORCED_ONLY} uses only forced. If
 * the request has a broker cap, or the topic cap or a disk has blocked a move, only the underflow remains of these.
 */
final class EvenBytesBound {
    private final PlacementTask task;

    /** The bytes of the holes that the drops left. */
    private final long forcedBytes;

    /** By broker: the bytes of its keepable replicas. */
    private final double[] keepable;

    /** By broker: the bytes of its replicas, after the drops, of partitions that are not conflicted. */
    private final double[] unconflicted;

    /** By rack: the fewest bytes that it holds if each partition that is not frozen is spread evenly. Frozen replicas are included. */
    private final double[] rackMin;

    /** By rack: the most bytes that it holds under the same condition. */
    private final double[] rackMax;

    /** The bytes of the replicas that the conflicted partitions have after the drops. */
    private double keptByConflicted;

    /** The bytes of all replicas in the finished placement. */
    private double totalBytes;

    /** Whether every broker that keeps replicas also receives. Otherwise a rack's limits differ by partition, and are not used. */
    private boolean allKeepersReceive = true;

    /** The slots must be as the drops left them, with no hole filled yet. */
    EvenBytesBound(ReplicaSlots slots, long forcedBytes) {
        this.task = slots.task;
        this.forcedBytes = forcedBytes;
        this.keepable = new double[task.brokerCount()];
        this.unconflicted = new double[task.brokerCount()];
        this.rackMin = new double[task.rackCount];
        this.rackMax = new double[task.rackCount];
        int[] receiversPerRack = new int[task.rackCount];
        for (int broker = 0; broker < keepable.length; broker++) {
            receiversPerRack[task.rackOf[broker]] += task.receives[broker] ? 1 : 0;
            allKeepersReceive &= task.receives[broker] || !task.keeps[broker];
        }
        // By target replication factor: the summed sizes of the partitions that are not frozen, one replica each.
        double[] bytesByFactor = new double[1 + task.rackOf.length];
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            totalBytes += (double) task.targetFactor[partition] * slots.size(partition);
            addKeepableBytes(slots, partition);
            if (!task.frozen.get(partition)) {
                bytesByFactor[Math.min(task.targetFactor[partition], bytesByFactor.length - 1)] +=
                        slots.size(partition);
            }
        }
        addRackLimits(receiversPerRack, bytesByFactor);
    }

    /**
     * Adds a partition to {@link #keepable}, to either {@link #keptByConflicted} or {@link #unconflicted}, and, if it is frozen, to the
     * racks' limits.
     */
    private void addKeepableBytes(ReplicaSlots slots, int partition) {
        long size = slots.size(partition);
        boolean frozen = task.frozen.get(partition);
        int keepableReplicas = 0;
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            int broker = slots.originalBroker(slot);
            if (broker != ReplicaSlots.NONE && (task.keeps[broker] || frozen)) {
                keepable[broker] += size;
                rackMin[task.rackOf[broker]] += frozen ? size : 0;
                rackMax[task.rackOf[broker]] += frozen ? size : 0;
                keepableReplicas++;
            }
        }
        if (keepableReplicas > slots.filledSlotCount(partition)) {
            keptByConflicted += (double) size * slots.filledSlotCount(partition);
            return;
        }
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                unconflicted[slots.currentBroker(slot)] += size;
            }
        }
    }

    private void addRackLimits(int[] receiversPerRack, double[] bytesByFactor) {
        RackSpread spread = new RackSpread(task);
        for (int factor = 1; factor < bytesByFactor.length; factor++) {
            if (bytesByFactor[factor] > 0) {
                spread.computeForFactor(receiversPerRack, factor);
                int extraReplica = spread.extraReplicas() > 0 ? 1 : 0;
                for (int rack = 0; rack < receiversPerRack.length; rack++) {
                    rackMin[rack] += bytesByFactor[factor] * Math.min(receiversPerRack[rack], spread.level());
                    rackMax[rack] +=
                            bytesByFactor[factor] * Math.min(receiversPerRack[rack], spread.level() + extraReplica);
                }
            }
        }
    }

    /**
     * Returns the moves and bytes of the finished placement with their lower bounds. The bound on moves counts only the forced ones, and
     * is 0 if there is a broker cap or {@link ReplicaSlots#hasHitLimit} is true. The bands must have been widened to the placement.
     */
    MovementBound toMovementBound(ReplicaSlots slots, ByteBands bands, long forcedMoves) {
        // The sums do not know what the caps and the disks allow.
        boolean limited = slots.hasHitLimit() || task.brokerCap != PlacementTask.NO_CAP;
        long bound = limited ? 0 : forcedBytes;
        MovementBound.Proof proof = MovementBound.Proof.FORCED;
        if (task.request.movement() == MovementPolicy.FULL_BALANCE) {
            long overflow = limited ? 0 : overflowBound(bands);
            long beyondUnderflow = limited ? 0 : bytesBeyondUnderflow(bands);
            long sums = underflowBound(bands) + beyondUnderflow;
            if (overflow > bound) {
                bound = overflow;
                proof = MovementBound.Proof.OVERFLOW;
            }
            if (sums > bound) {
                bound = sums;
                proof = beyondUnderflow == 0 ? MovementBound.Proof.UNDERFLOW : MovementBound.Proof.POOLS;
            }
        } else if (task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY && underflowBound(bands) > bound) {
            bound = underflowBound(bands);
            proof = MovementBound.Proof.UNDERFLOW;
        }
        return new MovementBound(
                slots.moveCount(),
                limited ? 0 : forcedMoves,
                slots.movedBytes(),
                bound,
                proof,
                brokersCausingBound(proof, bands));
    }

    private long overflowBound(ByteBands bands) {
        double maxStaying = keptByConflicted;
        for (int broker = 0; broker < keepable.length; broker++) {
            maxStaying += Math.min(unconflicted[broker], bands.high[broker]);
        }
        return roundDownWithMargin(totalBytes - maxStaying);
    }

    private long underflowBound(ByteBands bands) {
        double deficit = 0;
        for (int broker = 0; broker < keepable.length; broker++) {
            deficit += task.receives[broker] ? Math.max(0, bands.low[broker] - keepable[broker]) : 0;
        }
        return roundDownWithMargin(deficit);
    }

    /**
     * The bytes that the <em>sums</em> bound adds to the underflow: to raise each rack to its minimum, and then to reach the total of all
     * bytes.
     */
    private long bytesBeyondUnderflow(ByteBands bands) {
        double[] clamped = new double[rackMin.length];
        double[] minTotal = new double[rackMin.length];
        double[] maxTotal = new double[rackMin.length];
        for (int broker = 0; broker < keepable.length; broker++) {
            int rack = task.rackOf[broker];
            minTotal[rack] += bands.low[broker];
            maxTotal[rack] += bands.high[broker];
            clamped[rack] += Math.max(bands.low[broker], Math.min(bands.high[broker], keepable[broker]));
        }
        double rackDeficit = 0;
        double clampedTotal = 0;
        for (int rack = 0; rack < minTotal.length; rack++) {
            if (bands.racksEven && allKeepersReceive) {
                minTotal[rack] = Math.max(minTotal[rack], rackMin[rack]);
                maxTotal[rack] = Math.min(maxTotal[rack], rackMax[rack]);
            }
            rackDeficit += Math.max(0, minTotal[rack] - clamped[rack]);
            clampedTotal += Math.max(minTotal[rack], Math.min(maxTotal[rack], clamped[rack]));
        }
        return roundDownWithMargin(rackDeficit + Math.max(0, totalBytes - clampedTotal));
    }

    /**
     * Subtracts one byte and one part in 10^12 before rounding down, so that rounding errors in sums of doubles do not make a bound too
     * high.
     */
    private static long roundDownWithMargin(double bytes) {
        return (long) Math.max(0, Math.floor(bytes - 1 - bytes * 1e-12));
    }

    private List<Integer> brokersCausingBound(MovementBound.Proof proof, ByteBands bands) {
        List<Integer> brokerIds = new ArrayList<>();
        for (int broker = 0; broker < keepable.length && proof != MovementBound.Proof.FORCED; broker++) {
            boolean over = keepable[broker] > bands.high[broker];
            boolean under = keepable[broker] < bands.low[broker];
            if ((over && proof != MovementBound.Proof.UNDERFLOW) || (under && proof != MovementBound.Proof.OVERFLOW)) {
                brokerIds.add(task.cluster.brokers().get(broker).id());
            }
        }
        return brokerIds;
    }
}
