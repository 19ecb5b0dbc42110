// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Finds shortest paths and negative cycles among the possible moves of replicas, for {@link FlowRepair}. It does not change the placement.
 *
 * <p>Placing replicas is a minimum-cost flow. Each partition supplies one unit for each replica, and sends at most one unit to each broker.
 * That costs 1 if the broker did not have the partition originally. Each broker passes between its low and its high to a sink.
 *
 * <p>The residual graph is not stored; its arcs are derived from the slots during a search. Its nodes are the brokers and one slack node:
 *
 * <ul>
 *   <li>An arc from broker a to broker b stands for any replica on a that {@link ReplicaSlots#mayMove} allows to go to b. Its cost is the
 *       change in the number of moves: plus 1 if b is new to the partition, and minus 1 if a was new to it.
 *   <li>The <em>slack node</em> is the sink, and stands for the room within the bands. A broker below its high has an arc to it, which
 *       means that the broker ends with one more replica. A broker above its low has an arc from it, which means one fewer. These arcs cost
 *       0.
 * </ul>
 *
 * <p>Costs can be negative, so the search is Bellman-Ford with a {@link NodeQueue}: a node is queued again whenever its distance falls. A
 * node that would become its own ancestor reveals a negative cycle, which ends the search.
 *
 * <p>A replica has arcs to nearly all brokers of a rack. The search skips a rack if none of its brokers is far enough away to gain from
 * such an arc. So it takes about as many steps as there are replicas, not replicas times brokers.
 */
final class ResidualGraph {
    /** The distance of a node that the search has not reached. */
    static final int UNREACHED = Integer.MAX_VALUE / 2;

    private static final int NONE = -1;

    private final ReplicaSlots slots;
    private final BrokerSlotLists lists;
    private final PlacementTask task;
    private final Bands bands;

    /** By rack: the brokers in it that receive replicas. */
    private final int[][] receiversByRack;

    /** By node: the cost, in moves, of the cheapest known path from a source. */
    private final int[] distance;

    /** By node: the node before it on that path, or {@code NONE} if the path starts here or there is none. */
    private final int[] parent;

    /** By node: the slot whose replica the parent gives to it, or {@code NONE} if there is no parent or either node is the slack node. */
    private final int[] reachedThroughSlot;

    /** By rack: at least the largest distance of its receivers. A path that costs this much or more improves none of them. */
    private final int[] maxDistanceInRack;

    private final NodeQueue queue;
    private int nodeOnCycle = NONE;
    private int foundTarget = NONE;
    private int acceptableCost = UNREACHED;
    private IntPredicate isTarget = node -> false;
    private long steps;

    ResidualGraph(ReplicaSlots slots, BrokerSlotLists lists, Bands bands) {
        this.slots = slots;
        this.lists = lists;
        this.task = slots.task;
        this.bands = bands;
        int nodes = task.brokerCount() + 1;
        this.distance = new int[nodes];
        this.parent = new int[nodes];
        this.reachedThroughSlot = new int[nodes];
        this.maxDistanceInRack = new int[task.rackCount];
        this.queue = new NodeQueue(nodes, nodes + 1);
        this.receiversByRack = new int[task.rackCount][0];
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            if (task.receives[broker]) {
                int rack = task.rackOf[broker];
                receiversByRack[rack] = Arrays.copyOf(receiversByRack[rack], receiversByRack[rack].length + 1);
                receiversByRack[rack][receiversByRack[rack].length - 1] = broker;
            }
        }
    }

    /** The index of the slack node. It follows the brokers' indexes, so it also equals the number of brokers. */
    int slackNode() {
        return task.brokerCount();
    }

    int distance(int node) {
        return distance[node];
    }

    int parent(int node) {
        return parent[node];
    }

    /** The slot whose replica a node gets from its parent, or -1 if either of the two is the slack node. */
    int reachedThroughSlot(int node) {
        return reachedThroughSlot[node];
    }

    /** A node on the negative cycle that the search found, or -1. Following {@link #parent} from it leads around the cycle. */
    int nodeOnCycle() {
        return nodeOnCycle;
    }

    /** The number of replicas that all searches so far have examined. */
    long stepsTaken() {
        return steps;
    }

    /** Forgets the sources, paths and cycle of the last search. The count of steps remains. */
    void clear() {
        Arrays.fill(distance, UNREACHED);
        Arrays.fill(parent, NONE);
        Arrays.fill(reachedThroughSlot, NONE);
        queue.clear();
        nodeOnCycle = NONE;
    }

    void addSource(int node) {
        distance[node] = 0;
        queue.put(node, 0);
    }

    /** Finds the shortest paths from the sources to all nodes, or stops at a negative cycle. */
    void findShortestPaths() {
        findTargetWithin(UNREACHED, node -> false);
    }

    /**
     * Searches like {@link #findShortestPaths()}, but stops as soon as a target is reached for at most {@code acceptableCost}, or the nearest queued
     * node is further away than that.
     *
     * @return the target that was reached, or -1
     */
    int findTargetWithin(int acceptableCost, IntPredicate isTarget) {
        this.acceptableCost = acceptableCost;
        this.isTarget = isTarget;
        foundTarget = NONE;
        for (int rack = 0; rack < maxDistanceInRack.length; rack++) {
            maxDistanceInRack[rack] = computeMaxDistance(rack);
        }
        for (int node = queue.poll(); node != NONE && nodeOnCycle == NONE; node = queue.poll()) {
            if (distance[node] > acceptableCost || foundTarget != NONE) {
                return foundTarget;
            }
            if (node == slackNode()) {
                for (int broker = 0; broker < slackNode(); broker++) {
                    if (slots.replicaCount(broker) > bands.low[broker]) {
                        relax(node, NONE, broker, distance[node]);
                    }
                }
            } else {
                relaxArcsFrom(node);
            }
        }
        return foundTarget;
    }

    private int computeMaxDistance(int rack) {
        int max = -UNREACHED;
        for (int broker : receiversByRack[rack]) {
            max = Math.max(max, distance[broker]);
        }
        return max;
    }

    /** Relaxes the arc from a broker to the slack node, and the arcs of each replica that the broker may give. */
    private void relaxArcsFrom(int broker) {
        if (slots.replicaCount(broker) < bands.high[broker]) {
            relax(broker, NONE, slackNode(), distance[broker]);
        }
        for (int slot = lists.firstSlotOn(broker);
                slot != NONE && nodeOnCycle == NONE && foundTarget == NONE;
                slot = lists.nextSlot(slot)) {
            steps++;
            // Giving away a replica that is new on this broker saves its move.
            int costAfterLeaving = distance[broker] - (slots.originalBroker(slot) == broker ? 0 : 1);
            relaxArcsToOriginalBrokers(broker, slot, costAfterLeaving);
            relaxArcsToNewBrokers(broker, slot, costAfterLeaving + 1);
        }
    }

    /** Relaxes the arcs that return a replica to a broker that had the partition originally and has lost it. That needs no copy. */
    private void relaxArcsToOriginalBrokers(int broker, int slot, int pathCost) {
        int partition = lists.partitionOf(slot);
        for (int other = slots.firstSlot(partition); other < slots.endSlot(partition); other++) {
            int origin = slots.originalBroker(other);
            if (origin != NONE
                    && origin != slots.currentBroker(other)
                    && pathCost < distance[origin]
                    && task.keeps[origin]
                    && slots.mayMove(partition, slot, origin)) {
                relax(broker, slot, origin, pathCost);
            }
        }
    }

    /** Relaxes the arcs that copy a replica to a receiver. {@code pathCost} already includes that move. */
    private void relaxArcsToNewBrokers(int broker, int slot, int pathCost) {
        int partition = lists.partitionOf(slot);
        for (int rack = 0; rack < maxDistanceInRack.length; rack++) {
            if (maxDistanceInRack[rack] > pathCost && keepsRackSpread(partition, task.rackOf[broker], rack)) {
                for (int to : receiversByRack[rack]) {
                    if (distance[to] > pathCost && slots.mayMove(partition, slot, to)) {
                        relax(broker, slot, to, pathCost);
                    }
                }
                maxDistanceInRack[rack] = computeMaxDistance(rack);
            }
        }
    }

    /** The rack rule of {@link ReplicaSlots#mayMove}, repeated here to skip a whole rack at once. */
    private boolean keepsRackSpread(int partition, int fromRack, int toRack) {
        return fromRack == toRack
                || slots.replicasInRack(partition, toRack) < slots.replicasInRack(partition, fromRack);
    }

    /**
     * Records a path to a node if it is cheaper than the known one. The search ends if the path closes a cycle or reaches a target at an
     * acceptable cost; otherwise the node is queued.
     */
    private void relax(int from, int slot, int to, int pathCost) {
        if (pathCost >= distance[to] || nodeOnCycle != NONE || foundTarget != NONE) {
            return;
        }
        boolean closesCycle = false;
        for (int node = from; node != NONE && !closesCycle; node = parent[node]) {
            closesCycle = node == to;
        }
        distance[to] = pathCost;
        parent[to] = from;
        reachedThroughSlot[to] = slot;
        if (closesCycle) {
            nodeOnCycle = to;
        } else if (pathCost <= acceptableCost && isTarget.test(to)) {
            foundTarget = to;
        } else {
            queue.put(to, pathCost);
        }
    }
}
