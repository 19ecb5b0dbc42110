// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Saves copies that cancel each other out. If one partition of a topic leaves broker 1 for broker 2, and another arrives on broker 1, then
 * the first can stay and the second go to broker 2. No count changes, and it is done only where the other loads do not suffer.
 */
final class Detours {
    private static final int NONE = ReplicaSlots.NONE;
    private static final int TRIES = 16;
    private static final double PRICE = 0.02;

    private final Layout layout;
    private final ReplicaSlots slots;
    private final Objective objective;
    private final Counted replicas;
    /** The partitions of the topic at hand that arrive on each broker. */
    private final Map<Integer, Deque<Integer>> arrivals = new HashMap<>();

    Detours(Layout layout, Objective objective, Counted replicas) {
        this.layout = layout;
        this.slots = layout.slots;
        this.objective = objective;
        this.replicas = replicas;
    }

    void remove() {
        if (layout.task.request.movement() != MovementPolicy.FULL_BALANCE) {
            return;
        }
        for (ReplicaMap.Topic topic : layout.task.cluster.topics()) {
            int end = topic.firstPartition() + topic.partitionCount();
            arrivals.clear();
            for (int partition = topic.firstPartition(); partition < end; partition++) {
                for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
                    if (slots.now(slot) != slots.origin(slot) && slots.now(slot) != NONE) {
                        arrivals.computeIfAbsent(slots.now(slot), broker -> new ArrayDeque<>())
                                .add(partition);
                    }
                }
            }
            for (int partition = topic.firstPartition(); partition < end && !arrivals.isEmpty(); partition++) {
                for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
                    if (slots.now(slot) != slots.origin(slot) && slots.now(slot) != NONE) {
                        tryToStay(partition, slot);
                    }
                }
            }
        }
    }

    private void tryToStay(int partition, int slot) {
        int home = slots.origin(slot);
        int away = slots.now(slot);
        Deque<Integer> others = arrivals.get(home);
        if (others == null || !replicas.allows(partition, slot, home)) {
            return;
        }
        for (int tries = Math.min(TRIES, others.size()); tries > 0; tries--) {
            int other = others.remove();
            int otherSlot = slotOn(other, home);
            if (otherSlot == NONE) {
                continue;
            }
            if (replicas.allows(other, otherSlot, away) && isHarmless(partition, other, home, away)) {
                replicas.move(partition, slot, home);
                replicas.move(other, otherSlot, away);
                return;
            }
            others.add(other);
        }
    }

    private int slotOn(int partition, int broker) {
        for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
            if (slots.now(slot) == broker) {
                return slot;
            }
        }
        return NONE;
    }

    private boolean isHarmless(int returning, int leaving, int home, int away) {
        double cost = 0;
        for (Load load : objective.ofReplicas) {
            cost += load.costOfShift(away, home, load.amount(returning) - load.amount(leaving));
        }
        for (Load load : objective.ofLeaders) {
            double amount = (layout.leader[returning] == away ? load.amount(returning) : 0)
                    - (layout.leader[leaving] == home ? load.amount(leaving) : 0);
            cost += objective.traffic.contains(load) ? load.costOfShift(away, home, amount) : 0;
        }
        return cost < PRICE * (slots.size(returning) * objective.perByte + Sweep.EMPTY_COPY);
    }
}
