// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;

/** Finds the broker that should get the next replica: for each rack a heap of the brokers that receive. */
public final class BrokerHeaps {
    private final int[] rackOf;
    private final double[] load;
    private final LoadHeap[] racks;
    private final IntToDoubleFunction loadOf;

    public BrokerHeaps(PlacementTask task, IntToDoubleFunction loadOf) {
        this.rackOf = task.rackOf;
        this.loadOf = loadOf;
        this.load = new double[task.brokerCount()];
        for (int broker = 0; broker < load.length; broker++) {
            load[broker] = loadOf.applyAsDouble(broker);
        }
        this.racks = new LoadHeap[task.rackCount];
        for (int rack = 0; rack < racks.length; rack++) {
            racks[rack] = new LoadHeap(load, task.receives, rackOf, rack);
        }
    }

    /** Must be told of every broker whose load has changed. */
    public void changed(int broker) {
        load[broker] = loadOf.applyAsDouble(broker);
        racks[rackOf[broker]].changed(broker);
    }

    /** The least loaded broker of a rack whose load is below a limit and that will do, or -1. */
    public int least(int rack, double below, IntPredicate willDo) {
        return racks[rack].least(below, willDo);
    }

    /**
     * The least loaded broker that may take a replica from another one, or -1: in the same rack, or in one that holds fewer of the
     * partition, so that no rack gets further from its even share.
     */
    public int inPlaceOf(int from, int partition, ReplicaSlots slots, double below, IntPredicate willDo) {
        int own = rackOf[from];
        int to = least(own, below, willDo);
        int held = slots.inRack(partition, own);
        for (int rack = 0; rack < racks.length; rack++) {
            if (rack != own && slots.inRack(partition, rack) < held) {
                to = lesser(to, least(rack, below, willDo));
            }
        }
        return to;
    }

    /** The less loaded of two brokers, where -1 stands for none. */
    public int lesser(int a, int b) {
        if (a < 0 || b < 0) {
            return Math.max(a, b);
        }
        return load[b] < load[a] ? b : a;
    }
}
