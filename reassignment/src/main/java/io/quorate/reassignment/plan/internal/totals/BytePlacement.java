// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.HoleFilling;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import io.quorate.reassignment.plan.internal.placement.SizeOrder;
import java.util.List;

/**
 * Places replicas so that the bytes per broker are within a band around their share, and moves the fewest bytes.
 *
 * <ol>
 *   <li>{@link Drops}: what cannot stay is taken off.
 *   <li>{@link ByteBands}: how many bytes each broker should have.
 *   <li>{@link HoleFilling}: what is missing is placed, large partitions first, each on the broker that lacks most.
 *   <li>{@link ByteShift}: what is above the bands moves to what is below them.
 *   <li>{@link EvenBytesBound}: how few bytes any plan moves that is as even.
 * </ol>
 *
 * <p>With sizes that are not divisible the fewest bytes are a hard problem (it contains number partitioning), so the bound is
 * not always reached; with many partitions on each broker it is, but for less than one of them.
 */
public final class BytePlacement {
    private final PlacementTask task;
    private final ReplicaSlots slots;
    private final PlacementFindings findings = new PlacementFindings();

    private BytePlacement(PlacementTask task) {
        this.task = task;
        this.slots = new ReplicaSlots(task);
    }

    public static Placement place(PlacementTask task) {
        return new BytePlacement(task).place();
    }

    private Placement place() {
        findings.sizes(task.cluster);
        if (findings.areFatal()) {
            return failed(findings.problems());
        }
        Drops drops = new Drops(slots, broker -> slots.bytes(broker) / task.capacity[broker]);
        drops.run();
        EvenBytesBound bound = new EvenBytesBound(slots, drops.forcedBytes());
        ByteBands bands = ByteBands.of(slots);
        int[] smallFirst = SizeOrder.of(task.cluster);
        new HoleFilling(slots, new BrokerHeaps(task, broker -> load(broker, bands)), findings).runBackwards(smallFirst);
        if (findings.areFatal()) {
            return failed(findings.problems());
        }
        if (task.request.movement() != MovementPolicy.FORCED_ONLY) {
            new ByteShift(slots, bands, smallFirst).run();
            warnOfBalance(bands);
        }
        findings.racks(slots);
        findings.replicasPerBroker(slots);
        if (findings.areFatal()) {
            return failed(findings.problems());
        }
        bands.widen(slots);
        return new Placement(
                slots.result(), bound.of(slots, bands, drops.forced()), findings.warnings(), findings.problems());
    }

    private Placement failed(List<PlanProblem> problems) {
        return Placement.failed(task.cluster, findings.warnings(), problems);
    }

    private double load(int broker, ByteBands bands) {
        if (slots.count(broker) >= task.brokerCap) {
            return Double.MAX_VALUE;
        }
        return task.request.movement() == MovementPolicy.FORCED_ONLY
                ? slots.bytes(broker) / task.capacity[broker]
                : slots.bytes(broker) - bands.share[broker];
    }

    private void warnOfBalance(ByteBands bands) {
        boolean full = task.request.movement() == MovementPolicy.FULL_BALANCE;
        int outside = 0;
        double least = Double.MAX_VALUE;
        double most = 0;
        for (int broker = 0; broker < bands.share.length; broker++) {
            if (task.receives[broker]) {
                double part = slots.bytes(broker) / Math.max(1, bands.share[broker]);
                least = Math.min(least, part);
                most = Math.max(most, part);
                boolean over = full && slots.bytes(broker) > bands.high[broker];
                outside += over || slots.bytes(broker) < bands.low[broker] ? 1 : 0;
            }
        }
        if (outside > 0) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    Text.count(outside, "broker ends", "brokers end") + " up outside the tolerance, with "
                            + Math.round(least * 1000) / 10.0 + " % to " + Math.round(most * 1000) / 10.0
                            + " % of their share of bytes: partitions cannot be split, and pins and limits keep some in place.");
        }
    }
}
