// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * An indexed binary min-heap of the receiving brokers of one rack, ordered by load and then by broker index. {@link BrokerHeaps} has one
 * for each rack. Its members never change, only their loads.
 */
final class LoadHeap {
    private static final int ABSENT = -1;

    /** Indexed by broker: its load. {@link BrokerHeaps} owns and updates the array. */
    private final double[] load;

    /** Indexed by heap position: a broker. The children of position p are at 2p + 1 and 2p + 2. */
    private final int[] heap;

    /** Indexed by broker: its heap position, or {@code ABSENT} if it is in another rack or does not receive. */
    private final int[] positionOf;

    private int size;

    LoadHeap(double[] load, boolean[] receives, int[] rackOf, int rack) {
        this.load = load;
        this.positionOf = new int[load.length];
        Arrays.fill(positionOf, ABSENT);
        int members = 0;
        for (int broker = 0; broker < load.length; broker++) {
            members += receives[broker] && rackOf[broker] == rack ? 1 : 0;
        }
        this.heap = new int[members];
        for (int broker = 0; broker < load.length; broker++) {
            if (receives[broker] && rackOf[broker] == rack) {
                heap[size] = broker;
                positionOf[broker] = size++;
                siftUp(size - 1);
            }
        }
    }

    /** Restores the heap order after a broker's load has changed. */
    void reposition(int broker) {
        if (positionOf[broker] != ABSENT) {
            siftUp(positionOf[broker]);
            siftDown(positionOf[broker]);
        }
    }

    /**
     * Returns the least loaded eligible broker whose load is below the limit, or -1. The search descends only below brokers that are not
     * eligible, so it takes constant time if the least loaded broker is eligible.
     */
    int leastLoaded(double loadLimit, IntPredicate isEligible) {
        return leastLoadedInSubtree(0, -1, loadLimit, isEligible);
    }

    /** Returns the better of {@code best} and the best eligible broker at or below a position. */
    private int leastLoadedInSubtree(int position, int best, double loadLimit, IntPredicate isEligible) {
        if (position >= size || !(load[heap[position]] < loadLimit) || (best >= 0 && !precedes(heap[position], best))) {
            return best;
        }
        if (isEligible.test(heap[position])) {
            return heap[position];
        }
        int bestAfterLeft = leastLoadedInSubtree(2 * position + 1, best, loadLimit, isEligible);
        return leastLoadedInSubtree(2 * position + 2, bestAfterLeft, loadLimit, isEligible);
    }

    private boolean precedes(int a, int b) {
        return load[a] < load[b] || (load[a] == load[b] && a < b);
    }

    private void siftUp(int startPosition) {
        int position = startPosition;
        int broker = heap[position];
        while (position > 0 && precedes(broker, heap[(position - 1) >>> 1])) {
            set(position, heap[(position - 1) >>> 1]);
            position = (position - 1) >>> 1;
        }
        set(position, broker);
    }

    private void siftDown(int startPosition) {
        int position = startPosition;
        int broker = heap[position];
        while (2 * position + 1 < size) {
            int child = 2 * position + 1;
            if (child + 1 < size && precedes(heap[child + 1], heap[child])) {
                child++;
            }
            if (!precedes(heap[child], broker)) {
                break;
            }
            set(position, heap[child]);
            position = child;
        }
        set(position, broker);
    }

    private void set(int position, int broker) {
        heap[position] = broker;
        positionOf[broker] = position;
    }
}
