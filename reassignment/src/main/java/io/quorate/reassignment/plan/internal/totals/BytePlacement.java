// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.HoleFilling;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import io.quorate.reassignment.plan.internal.placement.SizeOrder;

/**
 * Places replicas so that each broker's bytes are within a tolerance of its share, and tries to copy few bytes. {@code ReassignmentPlanner}
 * calls it when it balances totals only and the request's weight is {@code BYTES}.
 *
 * <ol>
 *   <li>{@link Drops} removes the replicas that cannot stay.
 *   <li>{@link ByteBands} computes how many bytes each broker should hold.
 *   <li>{@link HoleFilling} places the missing replicas, large partitions first, each on the least loaded broker that may take it.
 *   <li>{@link ByteShift} moves replicas from full brokers to empty ones, unless the policy is {@code FORCED_ONLY}.
 *   <li>{@link EvenBytesBound} computes a lower bound on the bytes that any equally balanced plan copies.
 * </ol>
 *
 * <p>Each step keeps the rules of {@link ReplicaSlots} for racks, the topic cap, disks, and frozen or locked replicas, and no broker
 * receives replicas beyond the broker cap. The placement fails if all sizes are unknown, a hole cannot be filled, or the result breaks a
 * strict rack rule or the broker cap. A broker that step 4 leaves outside its band causes only a warning.
 *
 * <p>Partitions cannot be split, so copying the fewest bytes is a hard problem (it contains number partitioning). This is therefore a
 * greedy heuristic with a bounded number of passes over the replicas, and no exact search follows. With many partitions on each broker, it
 * usually exceeds the bound by less than one partition.
 *
 * <p>Example, from {@code TotalsExamplesTest}: {@code FULL_BALANCE} with a tolerance of 10 %, on three brokers and six partitions of one
 * replica each. They hold 300 MB, so each share is 100 MB and each band is [90, 110].
 *
 * <pre>{@code
 *                  broker 0             broker 1              broker 2
 * before           100 + 42 + 8 = 150   106 + 30 + 14 = 150   0
 * largest first    100 + 8 = 108        106                   42 + 30 + 14 = 86
 * smallest last    100                  106                   42 + 30 + 14 + 8 = 94
 * }</pre>
 *
 * <p>Broker 2 lacks 90 MB, so step 4 lets the two others give down to 105 MB each, and moves the largest replicas that fit. Broker 2 then
 * still lacks 4 MB, which is less than any partition, so it finally gets the smallest replica. The plan copies 94 MB, and the bound is the
 * 90 MB that broker 2 lacked.
 */
public final class BytePlacement {
    private final PlacementTask task;
    private final ReplicaSlots slots;
    private final PlacementFindings findings = new PlacementFindings();

    private BytePlacement(ReplicaSlots slots) {
        this.task = slots.task;
        this.slots = slots;
    }

    public static Placement place(PlacementTask task) {
        return ReplicaSlots.placeBelowHighUsageIfPossible(task, slots -> new BytePlacement(slots).place());
    }

    private Placement place() {
        findings.checkSizesAreKnown(task.cluster);
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        Drops drops = new Drops(slots, broker -> slots.storedBytes(broker) / task.capacity[broker]);
        drops.run();
        // The bound reads the slots as the drops left them, so it is created before any hole is filled.
        EvenBytesBound bound = new EvenBytesBound(slots, drops.forcedBytes());
        ByteBands bands = ByteBands.of(slots);
        int[] smallFirst = SizeOrder.smallestFirst(task.cluster);
        new HoleFilling(slots, new BrokerHeaps(task, broker -> loadForHoleFilling(broker, bands)), findings)
                .fillHolesInReverse(smallFirst);
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        if (task.request.movement() != MovementPolicy.FORCED_ONLY) {
            new ByteShift(slots, bands, smallFirst).shiftIntoBands();
            warnIfOutsideBands(bands);
        }
        findings.checkRackSpread(slots);
        findings.checkBrokerCap(slots);
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        bands.widenToCurrentLoads(slots);
        return new Placement(
                slots.toReplicaMap(),
                bound.toMovementBound(slots, bands, drops.forcedMoves()),
                findings.warnings(),
                findings.problems());
    }

    /**
     * The load by which brokers are chosen for a hole, the lowest first: bytes per unit of capacity with {@code FORCED_ONLY}, and otherwise
     * bytes above the share. {@code Double.MAX_VALUE} excludes a broker that has reached the broker cap.
     */
    private double loadForHoleFilling(int broker, ByteBands bands) {
        if (slots.replicaCount(broker) >= task.brokerCap) {
            return Double.MAX_VALUE;
        }
        return task.request.movement() == MovementPolicy.FORCED_ONLY
                ? slots.storedBytes(broker) / task.capacity[broker]
                : slots.storedBytes(broker) - bands.share[broker];
    }

    /** Warns if a receiving broker ends below its band or, with {@code FULL_BALANCE} only, above it. */
    private void warnIfOutsideBands(ByteBands bands) {
        boolean isFullBalance = task.request.movement() == MovementPolicy.FULL_BALANCE;
        int brokersOutside = 0;
        double minShareRatio = Double.MAX_VALUE;
        double maxShareRatio = 0;
        for (int broker = 0; broker < bands.share.length; broker++) {
            if (task.receives[broker]) {
                double shareRatio = slots.storedBytes(broker) / Math.max(1, bands.share[broker]);
                minShareRatio = Math.min(minShareRatio, shareRatio);
                maxShareRatio = Math.max(maxShareRatio, shareRatio);
                boolean isAboveBand = isFullBalance && slots.storedBytes(broker) > bands.high[broker];
                brokersOutside += isAboveBand || slots.storedBytes(broker) < bands.low[broker] ? 1 : 0;
            }
        }
        if (brokersOutside > 0) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    Text.count(brokersOutside, "broker ends", "brokers end") + " up outside the tolerance, with "
                            + Math.round(minShareRatio * 1000) / 10.0 + " % to "
                            + Math.round(maxShareRatio * 1000) / 10.0
                            + " % of their share of bytes: partitions cannot be split, and pins, limits and disk space keep some in place.");
        }
    }
}
