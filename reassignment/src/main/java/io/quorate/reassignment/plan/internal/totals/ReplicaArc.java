// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * One step of a path or a cycle in the {@link ResidualGraph}: a replica that one broker gives to another, or an arc into or out of the
 * slack node. {@link FlowRepair} builds these from the result of a search, and applies them.
 *
 * @param from the broker that gives the replica, or the slack node
 * @param slot the slot of the replica; -1 if either end is the slack node
 * @param to the broker that receives the replica, or the slack node
 */
record ReplicaArc(int from, int slot, int to) {
    boolean isSlackArc() {
        return slot < 0;
    }

    /** The change in the number of moves if this arc is applied to the current slots: -1, 0 or 1. */
    int cost(ReplicaSlots slots, BrokerSlotLists lists) {
        if (isSlackArc()) {
            return 0;
        }
        int costOfLeaving = slots.originalBroker(slot) == from ? 0 : -1;
        return slots.originalSlot(lists.partitionOf(slot), to) == ReplicaSlots.NONE ? costOfLeaving + 1 : costOfLeaving;
    }

    private boolean changesRack(ReplicaSlots slots) {
        return slots.task.rackOf[from] != slots.task.rackOf[to];
    }

    /**
     * Returns a path or a cycle without detours. A detour is a pair of arcs that both move the same partition between racks. The search
     * checked each arc by itself, but together they can crowd a rack.
     *
     * <p>If the first arc's replica may go directly to the last arc's receiver, the arcs split into an outer part with that shortcut, and
     * an inner cycle. A shortest path keeps the outer part: the inner cycle has no negative cost, so nothing is lost. Of a negative cycle,
     * at least one part has a negative cost, and that part is kept.
     */
    static List<ReplicaArc> removeDetours(
            List<ReplicaArc> arcs, boolean isCycle, ReplicaSlots slots, BrokerSlotLists lists) {
        for (int i = 0; i < arcs.size(); i++) {
            for (int j = i + 1; j < arcs.size(); j++) {
                ReplicaArc first = arcs.get(i);
                ReplicaArc last = arcs.get(j);
                if (formDetour(first, last, slots, lists)) {
                    List<ReplicaArc> outer = new ArrayList<>(arcs.subList(0, i));
                    outer.add(new ReplicaArc(first.from, first.slot, last.to));
                    outer.addAll(arcs.subList(j + 1, arcs.size()));
                    List<ReplicaArc> inner = new ArrayList<>(arcs.subList(i + 1, j));
                    inner.add(new ReplicaArc(last.from, last.slot, first.to));
                    boolean useOuter = !isCycle || totalCost(outer, slots, lists) < 0;
                    return removeDetours(useOuter ? outer : inner, isCycle, slots, lists);
                }
            }
        }
        return arcs;
    }

    private static boolean formDetour(ReplicaArc first, ReplicaArc last, ReplicaSlots slots, BrokerSlotLists lists) {
        return !first.isSlackArc()
                && !last.isSlackArc()
                && lists.partitionOf(first.slot) == lists.partitionOf(last.slot)
                && first.changesRack(slots)
                && last.changesRack(slots)
                && slots.mayMove(lists.partitionOf(first.slot), first.slot, last.to);
    }

    private static int totalCost(List<ReplicaArc> arcs, ReplicaSlots slots, BrokerSlotLists lists) {
        return arcs.stream().mapToInt(arc -> arc.cost(slots, lists)).sum();
    }
}
