// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;

/**
 * Computes a lower bound on the bytes that any placement within the bands of replica counts must copy. {@link CountPlacement} calls it
 * last, only to report the bound. Plans that balance bytes use {@link EvenBytesBound} instead.
 *
 * <p>Two kinds of replicas are copied. A partition with too few keepable replicas (see {@link ClosedFormBound}) copies its size for each
 * missing one. And each keepable replica that a broker sheds is copied elsewhere, unless its partition has more keepable replicas than it
 * needs. Each broker must shed what it has above its high, and all brokers together must shed enough to reach the lower bound on moves.
 *
 * <p>The cheapest choice takes each broker's smallest replicas for its own quota, and then the smallest of all remaining replicas. These
 * may take a broker below its low, because it could receive others in return. The quotas apply to nested sets, so the greedy choice from
 * small to large gives the minimum. The bound ignores whether any broker can take the chosen replicas, so it is not always attainable.
 */
final class CountPlanByteBound {
    private CountPlanByteBound() {}

    /**
     * Returns the bound in bytes.
     *
     * @param minMoves a lower bound on the number of moves
     * @param smallFirst all partitions, from small to large
     */
    static long minBytesToCopy(
            ReplicaSlots slots, Bands bands, ClosedFormBound moveBound, long minMoves, int[] smallFirst) {
        PlacementTask task = slots.task;
        // By broker: the replicas that it must still shed to reach its high, and how many more it could shed.
        long[] mustShed = new long[task.brokerCount()];
        long[] mayShed = new long[task.brokerCount()];
        // The replicas that must still be shed, by any brokers, in addition to mustShed.
        long extraToShed = minMoves - moveBound.netMissingReplicas();
        for (int broker = 0; broker < mustShed.length; broker++) {
            mustShed[broker] = Math.max(0, moveBound.keepableOn(broker) - bands.high[broker]);
            mayShed[broker] = Math.min(moveBound.keepableOn(broker), bands.high[broker]);
            extraToShed -= mustShed[broker];
        }
        long bytes = 0;
        // Round 0 takes the partitions that have more replicas than they need, and counts shedding them as free.
        // Round 1 takes the others.
        for (int round = task.changesFactor ? 0 : 1; round < 2; round++) {
            for (int partition : smallFirst) {
                int keepableReplicas = 0;
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    int broker = slots.originalBroker(slot);
                    keepableReplicas +=
                            broker != ReplicaSlots.NONE && (task.keeps[broker] || task.frozen.get(partition)) ? 1 : 0;
                }
                boolean hasExtraReplicas = keepableReplicas > task.targetFactor[partition];
                if (hasExtraReplicas != (round == 0) || task.frozen.get(partition)) {
                    continue;
                }
                long size = hasExtraReplicas ? 0 : Math.max(0, task.cluster.size(partition));
                bytes += size * Math.max(0, task.targetFactor[partition] - keepableReplicas);
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    int broker = slots.originalBroker(slot);
                    if (broker == ReplicaSlots.NONE || !task.keeps[broker]) {
                        continue;
                    }
                    if (mustShed[broker] > 0) {
                        mustShed[broker]--;
                        bytes += size;
                    } else if (extraToShed > 0 && mayShed[broker] > 0) {
                        extraToShed--;
                        mayShed[broker]--;
                        bytes += size;
                    }
                }
            }
        }
        return bytes;
    }
}
