// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Computes how many replicas of one partition each rack holds in an even spread, and finds a rack that holds more. {@link Drops} and the
 * rack checks use it for single partitions; the shares and the lower bounds use it for all partitions of a replication factor. It is a
 * reusable calculator: each computation replaces the last result.
 *
 * <p>The racks are filled level by level, each as far as it has brokers. Each rack then holds {@link #level()} replicas, or one on each
 * broker if it has fewer brokers, and {@link #extraReplicas()} racks hold one more. If all racks have enough brokers, that is the factor divided by
 * the number of racks, rounded down and up.
 *
 * <p>For example, take 6 replicas on racks with 1, 3 and 3 brokers. Level 2 places 1 + 2 + 2 = 5 replicas, and level 3 would need 7. So the
 * level is 2, with 1 extra replica ({@code PlacementExamplesTest}).
 */
public final class RackSpread {
    private final PlacementTask task;
    private final IntPredicate receives;

    /** Indexed by rack: how many of its brokers receive. */
    private final int[] receiversInRack;

    /** Indexed by rack: how many of its brokers can hold a replica of the partition, because they receive or hold one already. */
    private final int[] holdersInRack;

    /** Indexed by rack: how many replicas of the partition it holds now. */
    private final int[] replicasInRack;

    private int level;
    private int extraReplicas;

    public RackSpread(PlacementTask task) {
        this(task, broker -> task.receives[broker]);
    }

    RackSpread(PlacementTask task, IntPredicate receives) {
        this.receives = receives;
        this.task = task;
        this.receiversInRack = new int[task.rackCount];
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            receiversInRack[task.rackOf[broker]] += receives.test(broker) ? 1 : 0;
        }
        this.holdersInRack = new int[task.rackCount];
        this.replicasInRack = new int[task.rackCount];
    }

    /** Computes the even spread of a partition at its target factor, and counts its current replicas in each rack. */
    public void computeForPartition(ReplicaSlots slots, int partition) {
        countHoldersAndReplicas(slots, partition);
        fillLevels(task.targetFactor[partition]);
    }

    /**
     * Does the same as {@link #computeForPartition}, but does not count on a broker whose unhealthy replica a lower factor has dropped,
     * because that broker does not get the partition back.
     */
    void computeWithoutUnhealthyDrops(ReplicaSlots slots, int partition) {
        countHoldersAndReplicas(slots, partition);
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.wasDroppedAsUnhealthy(slot) && receives.test(slots.originalBroker(slot))) {
                holdersInRack[task.rackOf[slots.originalBroker(slot)]]--;
            }
        }
        fillLevels(task.targetFactor[partition]);
    }

    private void countHoldersAndReplicas(ReplicaSlots slots, int partition) {
        System.arraycopy(receiversInRack, 0, holdersInRack, 0, holdersInRack.length);
        Arrays.fill(replicasInRack, 0);
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            int broker = slots.currentBroker(slot);
            if (broker != ReplicaSlots.NONE) {
                replicasInRack[task.rackOf[broker]]++;
                holdersInRack[task.rackOf[broker]] += receives.test(broker) ? 0 : 1;
            }
        }
    }

    /** Computes the even spread of any partition with this many replicas, given the number of possible holders in each rack. */
    public void computeForFactor(int[] holderCounts, int replicas) {
        System.arraycopy(holderCounts, 0, holdersInRack, 0, holdersInRack.length);
        fillLevels(replicas);
    }

    private void fillLevels(int replicas) {
        int filled = 0;
        for (level = 0; level < replicas; level++) {
            int filledAtNextLevel = 0;
            for (int holders : holdersInRack) {
                filledAtNextLevel += Math.min(holders, level + 1);
            }
            if (filledAtNextLevel > replicas) {
                break;
            }
            filled = filledAtNextLevel;
        }
        extraReplicas = replicas - filled;
    }

    /** Returns how many replicas each rack holds at least, as far as it has brokers. */
    public int level() {
        return level;
    }

    /** Returns how many replicas remain beyond the {@link #level()}. If there are enough brokers, each goes to a different rack. */
    public int extraReplicas() {
        return extraReplicas;
    }

    /**
     * Returns the rack with the most replicas if the partition is spread unevenly, and otherwise -1. It is uneven if a rack is two or more
     * above the level, or more racks are above the level than there are extra replicas. Valid only after {@link #computeForPartition(ReplicaSlots, int)}.
     */
    int crowdedRack() {
        int racksAboveLevel = 0;
        int fullestRack = -1;
        for (int rack = 0; rack < replicasInRack.length; rack++) {
            racksAboveLevel += replicasInRack[rack] > level ? 1 : 0;
            if (replicasInRack[rack] > level
                    && (fullestRack < 0 || replicasInRack[rack] > replicasInRack[fullestRack])) {
                fullestRack = rack;
            }
        }
        return fullestRack >= 0 && (replicasInRack[fullestRack] > level + 1 || racksAboveLevel > extraReplicas)
                ? fullestRack
                : -1;
    }

    /** Records that a rack has lost a replica, without computing the level again. */
    void recordDrop(int rack) {
        replicasInRack[rack]--;
    }
}
