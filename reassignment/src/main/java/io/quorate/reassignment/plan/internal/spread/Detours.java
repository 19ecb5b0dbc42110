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
 * Saves copies that cancel each other out. If one partition of a topic leaves a broker and another partition of that topic arrives on it,
 * the first can stay, and the second can go where the first went. No broker's count of the topic's replicas changes, and one
 * copy is saved. The search can leave such detours, because it changes one partition at a time.
 *
 * <p>{@link SpreadRun} calls {@link #removeDetours} at the end of the replica phase. For each topic, it lists the replicas that arrive on
 * each broker. For each replica that left a broker, it then tries up to {@link #MAX_ARRIVALS_TRIED} of the arrivals on that broker. It
 * takes the first exchange in which {@link MoveRules} allows both moves, and the cost of disk usage and traffic rises by less than the
 * saved copy is worth. This is one greedy pass over the slots, so detours may remain.
 *
 * <h2>Example</h2>
 *
 * <p>Both partitions have one replica of 10 GiB:
 *
 * <pre>{@code
 *   partition   with the detour   without it
 *   orders-0    broker 1 -> 2     stays on broker 1
 *   orders-1    broker 3 -> 1     broker 3 -> 2
 *   copied      20 GiB            10 GiB
 * }</pre>
 *
 * <p>Suppose instead that {@code orders-1} has only 1 GiB, and that with the detour every broker stores 10 GiB in total. The exchange would
 * leave 19 GiB on broker 1 and 1 GiB on broker 2, so the detour stays. {@code SpreadExamplesTest} runs both cases.
 */
final class Detours {
    private static final int NONE = ReplicaSlots.NONE;

    /** The most arrivals that are tried for one replica that left. */
    private static final int MAX_ARRIVALS_TRIED = 16;

    /** The price at which a saved copy is valued, in the unit of {@link Sweep#copyPrice}. */
    private static final double COPY_PRICE = 0.02;

    private final Layout layout;
    private final ReplicaSlots slots;
    private final Objective objective;
    private final BalancedCount replicas;

    /** By broker index: the partitions of the current topic that are copied to that broker. An entry may be stale after an exchange. */
    private final Map<Integer, Deque<Integer>> arrivalsByBroker = new HashMap<>();

    Detours(Layout layout, Objective objective, BalancedCount replicas) {
        this.layout = layout;
        this.slots = layout.slots;
        this.objective = objective;
        this.replicas = replicas;
    }

    /** Removes the detours of all topics. Does nothing unless the movement policy is {@code FULL_BALANCE}. */
    void removeDetours() {
        if (layout.task.request.movement() != MovementPolicy.FULL_BALANCE) {
            return;
        }
        for (ReplicaMap.Topic topic : layout.task.cluster.topics()) {
            int end = topic.firstPartition() + topic.partitionCount();
            arrivalsByBroker.clear();
            for (int partition = topic.firstPartition(); partition < end; partition++) {
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    if (slots.currentBroker(slot) != slots.originalBroker(slot) && slots.currentBroker(slot) != NONE) {
                        arrivalsByBroker
                                .computeIfAbsent(slots.currentBroker(slot), broker -> new ArrayDeque<>())
                                .add(partition);
                    }
                }
            }
            for (int partition = topic.firstPartition(); partition < end && !arrivalsByBroker.isEmpty(); partition++) {
                for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                    if (slots.currentBroker(slot) != slots.originalBroker(slot) && slots.currentBroker(slot) != NONE) {
                        tryToUndoMove(partition, slot);
                    }
                }
            }
        }
    }

    /** Tries to return a moved replica to its original broker, in exchange for a replica that arrives on that broker. */
    private void tryToUndoMove(int partition, int slot) {
        int originalBroker = slots.originalBroker(slot);
        int receiver = slots.currentBroker(slot);
        Deque<Integer> arrivals = arrivalsByBroker.get(originalBroker);
        if (arrivals == null || !replicas.allowsTransfer(partition, slot, originalBroker)) {
            return;
        }
        for (int triesLeft = Math.min(MAX_ARRIVALS_TRIED, arrivals.size()); triesLeft > 0; triesLeft--) {
            int arrival = arrivals.remove();
            int arrivalSlot = findSlotOnBroker(arrival, originalBroker);
            // An earlier exchange has taken this arrival off the broker, so it is dropped from the queue.
            if (arrivalSlot == NONE) {
                continue;
            }
            if (replicas.allowsTransfer(arrival, arrivalSlot, receiver)
                    && isExchangeWorthwhile(partition, arrival, originalBroker, receiver)) {
                replicas.transfer(partition, slot, originalBroker);
                replicas.transfer(arrival, arrivalSlot, receiver);
                return;
            }
            // Back to the end of the queue: it may suit another replica that left this broker.
            arrivals.add(arrival);
        }
    }

    private int findSlotOnBroker(int partition, int broker) {
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) == broker) {
                return slot;
            }
        }
        return NONE;
    }

    /**
     * Whether the exchange raises the cost of the loads by less than the price of the saved copy. A leadership moves with its replica. Of
     * the leader loads, only traffic is counted; the leader phase evens out the leader counts afterwards.
     *
     * @param returning the partition that goes back from {@code receiver} to {@code originalBroker}
     * @param redirected the partition that goes to {@code receiver} instead of {@code originalBroker}
     */
    private boolean isExchangeWorthwhile(int returning, int redirected, int originalBroker, int receiver) {
        double cost = 0;
        for (Load load : objective.replicaLoads) {
            cost += load.costOfShift(receiver, originalBroker, load.amount(returning) - load.amount(redirected));
        }
        for (Load load : objective.leaderLoads) {
            double amount = (layout.leader[returning] == receiver ? load.amount(returning) : 0)
                    - (layout.leader[redirected] == originalBroker ? load.amount(redirected) : 0);
            cost += objective.trafficLoads.contains(load) ? load.costOfShift(receiver, originalBroker, amount) : 0;
        }
        return cost < COPY_PRICE * (slots.size(returning) * objective.scalePerByte + Sweep.COPY_OVERHEAD);
    }
}
