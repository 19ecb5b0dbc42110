// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;

/**
 * Finds the least loaded receiving broker that may take a replica, with one {@link LoadHeap} for each rack.
 *
 * <p>{@link HoleFilling}, the relief of full brokers and the greedy steps of the package {@code totals} choose their receivers with it. The
 * caller defines the load, for example as replicas per capacity or as the distance from the share. Loads are cached, so the caller must
 * report each change with {@link #updateLoad}.
 */
public final class BrokerHeaps {
    /** Indexed by broker: its rack. */
    private final int[] rackOf;

    /** Indexed by broker: the last result of {@code loadOf}, in the caller's unit. All heaps share this array. */
    private final double[] load;

    /** Indexed by rack: the heap of its receiving brokers. */
    private final LoadHeap[] heapOfRack;

    private final IntToDoubleFunction loadOf;

    public BrokerHeaps(PlacementTask task, IntToDoubleFunction loadOf) {
        this.rackOf = task.rackOf;
        this.loadOf = loadOf;
        this.load = new double[task.brokerCount()];
        for (int broker = 0; broker < load.length; broker++) {
            load[broker] = loadOf.applyAsDouble(broker);
        }
        this.heapOfRack = new LoadHeap[task.rackCount];
        for (int rack = 0; rack < heapOfRack.length; rack++) {
            heapOfRack[rack] = new LoadHeap(load, task.receives, rackOf, rack);
        }
    }

    /** Reads a broker's load again, and restores the heap order. Must be called whenever that load has changed. */
    public void updateLoad(int broker) {
        load[broker] = loadOf.applyAsDouble(broker);
        heapOfRack[rackOf[broker]].reposition(broker);
    }

    /** Returns the least loaded eligible receiver in a rack whose load is below {@code loadLimit}, or -1 if there is none. */
    public int leastLoadedInRack(int rack, double loadLimit, IntPredicate isEligible) {
        return heapOfRack[rack].leastLoaded(loadLimit, isEligible);
    }

    /**
     * Returns the least loaded eligible receiver below {@code loadLimit} to which a replica may move from a broker, or -1 if there is none.
     * It searches the same rack and the racks with fewer replicas of the partition, which is the rule of {@link ReplicaSlots#keepsRackSpread}.
     */
    public int leastLoadedTarget(
            int from, int partition, ReplicaSlots slots, double loadLimit, IntPredicate isEligible) {
        int fromRack = rackOf[from];
        int to = leastLoadedInRack(fromRack, loadLimit, isEligible);
        int replicasInFromRack = slots.replicasInRack(partition, fromRack);
        for (int rack = 0; rack < heapOfRack.length; rack++) {
            if (rack != fromRack && slots.replicasInRack(partition, rack) < replicasInFromRack) {
                to = lessLoaded(to, leastLoadedInRack(rack, loadLimit, isEligible));
            }
        }
        return to;
    }

    /** Returns the less loaded of two brokers, or the first if they are equal. Either may be -1 for none. */
    public int lessLoaded(int a, int b) {
        if (a < 0 || b < 0) {
            return Math.max(a, b);
        }
        return load[b] < load[a] ? b : a;
    }
}
