// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;

/**
 * Lists, for each broker, the slots whose replicas it holds and may give away, which excludes frozen and locked replicas. The lists are
 * doubly linked in arrays, so a move updates them in constant time.
 *
 * <p>{@link FlowRepair} builds them, and {@link ResidualGraph} walks them. While they are in use, every change of the slots must go through
 * {@link #move}.
 */
final class BrokerSlotLists {
    /** Ends a list. Callers compare it with {@link ReplicaSlots#NONE}, so the two must be equal. */
    private static final int END = -1;

    private final ReplicaSlots slots;

    /** By broker: the first slot of its list. */
    private final int[] head;

    /** By slot: the next slot of the same broker. */
    private final int[] next;

    /** By slot: the previous slot of the same broker. */
    private final int[] previous;

    /** By slot: its partition. */
    private final int[] partitionOf;

    BrokerSlotLists(ReplicaSlots slots) {
        this.slots = slots;
        this.head = new int[slots.task.brokerCount()];
        this.next = new int[slots.slotCount()];
        this.previous = new int[slots.slotCount()];
        this.partitionOf = new int[slots.slotCount()];
        Arrays.fill(head, END);
        // Backwards, so that each list begins with the first partition.
        for (int partition = slots.task.cluster.partitionCount() - 1; partition >= 0; partition--) {
            for (int slot = slots.endSlot(partition) - 1; slot >= slots.firstSlot(partition); slot--) {
                partitionOf[slot] = partition;
                if (slots.currentBroker(slot) != ReplicaSlots.NONE && !slots.isLocked(partition, slot)) {
                    link(slot, slots.currentBroker(slot));
                }
            }
        }
    }

    int firstSlotOn(int broker) {
        return head[broker];
    }

    int nextSlot(int slot) {
        return next[slot];
    }

    int partitionOf(int slot) {
        return partitionOf[slot];
    }

    /**
     * Moves the replica in a slot to another broker, both in the slots and in these lists.
     *
     * @return the slot that holds the replica now; a broker that had the partition originally returns to its original slot
     */
    int move(int slot, int to) {
        int partition = partitionOf[slot];
        unlink(slot, slots.currentBroker(slot));
        int newSlot = slots.put(partition, slot, to);
        if (newSlot != slot && slots.currentBroker(slot) != ReplicaSlots.NONE) {
            // The returning broker displaced another one from its original slot into the slot that became free.
            unlink(newSlot, slots.currentBroker(slot));
            link(slot, slots.currentBroker(slot));
        }
        link(newSlot, to);
        return newSlot;
    }

    private void link(int slot, int broker) {
        previous[slot] = END;
        next[slot] = head[broker];
        if (head[broker] != END) {
            previous[head[broker]] = slot;
        }
        head[broker] = slot;
    }

    private void unlink(int slot, int broker) {
        if (previous[slot] == END) {
            head[broker] = next[slot];
        } else {
            next[previous[slot]] = next[slot];
        }
        if (next[slot] != END) {
            previous[next[slot]] = previous[slot];
        }
    }
}
