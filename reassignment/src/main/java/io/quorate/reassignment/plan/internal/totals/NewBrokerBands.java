// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;

/**
 * Adjusts the bands for {@code NEW_BROKERS_ONLY}, where replicas move only onto new brokers. {@link CountPlacement} calls it just before
 * {@link SurplusShedding}.
 *
 * <p>The shares were computed as if the old brokers could receive too, and a new broker keeps that band. An old broker cannot be filled up,
 * so its low becomes at most its current count. Its high stays only if the new brokers have room for the surplus of all old brokers.
 * Otherwise every old broker may keep what it has, and the new brokers are only filled up to their lows.
 */
final class NewBrokerBands {
    private NewBrokerBands() {}

    /**
     * Widens the bands of the old brokers in place, and returns, by broker, the replica count down to which it may give replicas. An old
     * broker gives only down to its original high if the surplus of the old brokers covers the deficit of the new ones, and otherwise down
     * to its low.
     */
    static int[] widenBandsAndGetKeepCounts(ReplicaSlots slots, Bands bands) {
        boolean[] isNew = slots.task.receives;
        long oldSurplus = 0;
        long newDeficit = 0;
        long newRoom = 0;
        for (int broker = 0; broker < isNew.length; broker++) {
            int count = slots.replicaCount(broker);
            if (isNew[broker]) {
                newDeficit += Math.max(0, bands.low[broker] - count);
                newRoom += Math.max(0, bands.high[broker] - count);
            } else {
                oldSurplus += Math.max(0, count - bands.high[broker]);
            }
        }
        int[] keepCounts = new int[isNew.length];
        for (int broker = 0; broker < isNew.length; broker++) {
            int count = slots.replicaCount(broker);
            keepCounts[broker] = bands.low[broker];
            if (!isNew[broker]) {
                keepCounts[broker] = Math.min(count, oldSurplus >= newDeficit ? bands.high[broker] : bands.low[broker]);
                bands.low[broker] = Math.min(count, bands.low[broker]);
                bands.high[broker] = oldSurplus > newRoom ? Math.max(count, bands.high[broker]) : bands.high[broker];
            }
        }
        return keepCounts;
    }
}
