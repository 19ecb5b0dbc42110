// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;

/**
 * The bands in bytes: each broker's share of all bytes, as even as the racks allow, plus or minus the request's byte tolerance.
 * {@link BytePlacement} computes them after the drops, for {@link ByteShift} and {@link EvenBytesBound}.
 */
final class ByteBands {
    /** By broker: its fair share, in bytes. */
    final double[] share;

    /** By broker: the fewest bytes that it should hold. */
    final double[] low;

    /** By broker: the most bytes that it should hold. */
    final double[] high;

    /**
     * Whether the finished placement spreads its partitions evenly over the racks; set by {@link #widenToCurrentLoads}. Only then may the bound assume
     * how much each rack must hold.
     */
    boolean racksEven;

    private ByteBands(double[] share, double tolerance) {
        this.share = share;
        this.low = Arrays.stream(share).map(bytes -> bytes * (1 - tolerance)).toArray();
        this.high = Arrays.stream(share).map(bytes -> bytes * (1 + tolerance)).toArray();
    }

    static ByteBands of(ReplicaSlots slots) {
        return new ByteBands(
                FairShares.weightedShares(slots, slots::size),
                slots.task.request.limits().byteTolerance());
    }

    /**
     * Widens each band to include the broker's current bytes, and sets {@link #racksEven}. Partitions cannot be split, so a band may be
     * unreachable, and the bound must refer to the balance that was reached.
     */
    void widenToCurrentLoads(ReplicaSlots slots) {
        racksEven = slots.racksAreEven();
        for (int broker = 0; broker < share.length; broker++) {
            low[broker] = Math.min(low[broker], (double) slots.storedBytes(broker));
            high[broker] = Math.max(high[broker], (double) slots.storedBytes(broker));
        }
    }
}
