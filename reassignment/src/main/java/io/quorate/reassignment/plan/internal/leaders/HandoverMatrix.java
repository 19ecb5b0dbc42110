// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.Arrays;

/**
 * Keeps track of the partitions that each broker can hand over to each other broker. These are the arcs of {@link LeaderFlow}, which asks
 * for them and makes the handovers. {@link LeaderBalance} creates the matrix, and calls {@link #applyToReplicaOrder} at the end. Until then, the
 * replica order does not change.
 *
 * <p>The <em>cost</em> of a handover is its effect on the number of partitions whose preferred leader differs from the one before the plan:
 * {@link #ADDS_CHANGE}, {@link #UNDOES_CHANGE}, or 0 if the partition differs both before and after the handover.
 *
 * <p>For each pair of brokers and each of the three costs, there is a doubly linked list of slots. A movable partition has a slot in a list
 * for each follower that may lead it: the list from its current leader to that follower. The links are arrays that are indexed by slot, so
 * a million partitions need no objects. Not thread-safe.
 */
final class HandoverMatrix {
    /** The cost of a handover that returns a partition to its original preferred leader. */
    static final int UNDOES_CHANGE = -1;

    /** The cost of a handover that takes a partition from its original preferred leader. */
    static final int ADDS_CHANGE = 1;

    private static final int NONE = -1;

    /** The number of different costs: -1, 0 and 1. */
    private static final int COST_COUNT = 3;

    private final int brokerCount;
    private final ReplicaOrder order;

    /** By broker index: the weight. Here it matters only whether it is above 0, which means that the broker may lead. */
    private final double[] weight;

    /** By partition: the index of the broker that leads it after the handovers so far. */
    private final int[] leader;

    /** By slot: its partition. Filled only for movable partitions. */
    private final int[] partitionOfSlot;

    /** By {@link #listIndex}: the first slot of that list, or {@link #NONE} if the list is empty. */
    private final int[] head;

    /** By slot: the next slot in its list, or {@link #NONE}. */
    private final int[] next;

    /** By slot: the previous slot in its list, or {@link #NONE}. */
    private final int[] previous;

    /**
     * Lists the handovers that are possible from the current order.
     *
     * @param movable the partitions that may be handed over; earlier ones come first in their lists
     * @param weight by broker index; 0 for a broker that may not lead
     */
    HandoverMatrix(ReplicaOrder order, int[] movable, double[] weight) {
        this.brokerCount = weight.length;
        this.order = order;
        this.weight = weight;
        this.leader = new int[order.partitionCount()];
        this.partitionOfSlot = new int[order.brokerAt.length];
        this.head = new int[brokerCount * brokerCount * COST_COUNT];
        this.next = new int[order.brokerAt.length];
        this.previous = new int[order.brokerAt.length];
        Arrays.setAll(leader, order::leader);
        Arrays.fill(head, NONE);
        // Backwards, because each partition is inserted at the front of its lists.
        for (int i = movable.length - 1; i >= 0; i--) {
            Arrays.fill(partitionOfSlot, order.firstSlot[movable[i]], order.firstSlot[movable[i] + 1], movable[i]);
            linkPartition(movable[i]);
        }
    }

    /** Whether {@code from} leads a partition that it can hand over to {@code to} at exactly this cost. */
    boolean canHandOver(int from, int to, int cost) {
        return head[listIndex(from, to, cost)] != NONE;
    }

    /** Whether {@code from} leads a partition that it can hand over to {@code to} at any cost. */
    boolean canHandOver(int from, int to) {
        return canHandOver(from, to, ADDS_CHANGE) || canHandOver(from, to, 0) || canHandOver(from, to, UNDOES_CHANGE);
    }

    /** Hands over the first partition of the list for these brokers and this cost. The list must not be empty. */
    void handOver(int from, int to, int cost) {
        int partition = partitionOfSlot[head[listIndex(from, to, cost)]];
        unlinkPartition(partition);
        leader[partition] = to;
        linkPartition(partition);
    }

    /** Swaps each partition's chosen leader to the front of its replicas, and returns how many partitions that changed. */
    int applyToReplicaOrder() {
        int changed = 0;
        for (int partition = 0; partition < leader.length; partition++) {
            if (order.leader(partition) != leader[partition]) {
                order.bringToFront(partition, leader[partition]);
                changed++;
            }
        }
        return changed;
    }

    /** Inserts the slot of each follower that may lead the partition at the front of its list. */
    private void linkPartition(int partition) {
        int from = leader[partition];
        for (int slot = order.firstSlot[partition]; slot < order.firstSlot[partition + 1]; slot++) {
            int to = order.brokerAt[slot];
            if (to != from && weight[to] > 0 && order.mayLead(partition, to)) {
                int list = listIndex(from, to, order.leaderChangeCost(partition, from, to));
                int oldHead = head[list];
                next[slot] = oldHead;
                previous[slot] = NONE;
                head[list] = slot;
                if (oldHead != NONE) {
                    previous[oldHead] = slot;
                }
            }
        }
    }

    /** Undoes {@link #linkPartition}. It must test the same condition, and must run before the leader changes. */
    private void unlinkPartition(int partition) {
        int from = leader[partition];
        for (int slot = order.firstSlot[partition]; slot < order.firstSlot[partition + 1]; slot++) {
            int to = order.brokerAt[slot];
            if (to != from && weight[to] > 0 && order.mayLead(partition, to)) {
                if (previous[slot] == NONE) {
                    head[listIndex(from, to, order.leaderChangeCost(partition, from, to))] = next[slot];
                } else {
                    next[previous[slot]] = next[slot];
                }
                if (next[slot] != NONE) {
                    previous[next[slot]] = previous[slot];
                }
            }
        }
    }

    private int listIndex(int from, int to, int cost) {
        return (from * brokerCount + to) * COST_COUNT + cost + 1;
    }
}
