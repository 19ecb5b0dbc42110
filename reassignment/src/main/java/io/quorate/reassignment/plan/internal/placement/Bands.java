// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.Arrays;

/**
 * The lowest and the highest number of replicas that each broker should hold.
 *
 * <p>{@link FairShares} computes the bands. The algorithms of the package {@code totals} move replicas until each broker is within its
 * band, and prove their lower bound for the same bands. They change the bands in place, for example to widen one that cannot be reached.
 */
public final class Bands {
    /** Indexed by broker: the fewest replicas that it should hold. */
    public final int[] low;

    /** Indexed by broker: the most replicas that it should hold. */
    public final int[] high;

    /** Indexed by broker: its share in replicas, from which {@link #low} and {@link #high} are rounded. */
    public final double[] share;

    /** Indexed by broker: its pool, numbered from 0. Replicas can be evened out among the brokers of one pool. */
    public final int[] poolOf;

    Bands(int brokerCount) {
        this.low = new int[brokerCount];
        this.high = new int[brokerCount];
        this.share = new double[brokerCount];
        this.poolOf = new int[brokerCount];
    }

    /**
     * Returns bands that ask for no balance, so that only forced moves are made. Each reaches from 0 to the broker cap, or to the broker's
     * current count if that is higher. All shares and pools are 0.
     */
    public static Bands upToBrokerCap(ReplicaSlots slots) {
        Bands bands = new Bands(slots.task.brokerCount());
        for (int broker = 0; broker < bands.high.length; broker++) {
            bands.high[broker] = Math.max(slots.task.brokerCap, slots.replicaCount(broker));
        }
        return bands;
    }

    /** Widens each band to include the broker's current count, so that the lower bound is proven for the balance that was reached. */
    public void widenToCurrentCounts(ReplicaSlots slots) {
        lowerLowsToCurrentCounts(slots);
        raiseHighsToCurrentCounts(slots);
    }

    public void lowerLowsToCurrentCounts(ReplicaSlots slots) {
        Arrays.setAll(low, broker -> Math.min(low[broker], slots.replicaCount(broker)));
    }

    public void raiseHighsToCurrentCounts(ReplicaSlots slots) {
        Arrays.setAll(high, broker -> Math.max(high[broker], slots.replicaCount(broker)));
    }

    public boolean areMetBy(ReplicaSlots slots) {
        for (int broker = 0; broker < low.length; broker++) {
            if (slots.replicaCount(broker) < low[broker] || slots.replicaCount(broker) > high[broker]) {
                return false;
            }
        }
        return true;
    }
}
