// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes a complete placement into one with the fewest moves among all placements within the bands. This is a minimum-cost flow problem,
 * whose graph {@link ResidualGraph} describes. {@link CountPlacement} calls {@link #repairToOptimum} if the greedy placement misses a band or exceeds
 * the closed-form bound. It may call {@link #augmentAlongFreePaths} earlier, on another instance.
 *
 * <p>A broker's <em>surplus</em> is what it holds above its high, and its <em>deficit</em> is what it lacks below its low. Along a path,
 * each broker gives one replica to the next, so only the counts of the first and the last broker change. The cost of a path is the change
 * in the number of moves. Beside the brokers, the graph has a <em>slack node</em>, which stands for the room within the bands. A
 * <em>slack arc</em> moves no replica: it lets a broker end with one replica more (an arc to that node) or one fewer (an arc from it).
 *
 * <ol>
 *   <li><em>Cycle cancelling</em>: while the graph has a cycle of negative cost, replicas move along it. Afterwards, no placement with the
 *       same replica counts has fewer moves.
 *   <li><em>Successive shortest paths</em>: while a broker is outside its band, replicas move along a cheapest path from a surplus to a
 *       deficit. If the two do not add up, brokers within their bands give or take the difference. Shortest paths create no negative cycle.
 *   <li>If no path is left and a broker is still outside its band, the bands are widened to what can be reached, and the result is optimal
 *       for those.
 * </ol>
 *
 * <p>When no negative cycle is left, the distances are a dual solution of the same value, which proves the optimum. This does not hold if
 * the topic cap or a disk has blocked a move, which the caller checks.
 *
 * <p>One search of the graph examines about as many replicas as the cluster has, and finds one cycle or several paths. The repair gives up
 * when it has exceeded its step budget, which is checked between searches, or when it cannot apply what a search has found. The changes
 * made until then remain.
 *
 * <p>Example, from {@code TotalsExamplesTest}: broker 3 leaves, and brokers 0 to 2 have the band [2, 2]. The two holes were filled so that
 * broker 0 has a surplus and broker 2 a deficit. A star marks a replica that must be copied.
 *
 * <pre>{@code
 * partition       A      B      C      replicas on brokers 0 to 2   moves
 * original        0,3    2,3    0,1    2 1 1
 * holes filled    0,1*   2,0*   0,1    3 2 1                        2
 * direct move     0,1*   2,0*   2*,1   2 2 2                        3
 * repaired        0,2*   2,1*   0,1    2 2 2                        2
 * }</pre>
 *
 * <p>Broker 2 already has B, so a direct move from broker 0 must take A or C, and costs 1. Step 2 finds a path of cost 0 instead: broker 0
 * gives B to broker 1, which gives A to broker 2. Both replicas had to be copied anyway. If the direct move of C has already been made,
 * step 1 reaches the same result: that path and the return of C to broker 0 form a cycle of cost -1.
 */
final class FlowRepair {
    private final ReplicaSlots slots;
    private final BrokerSlotLists lists;
    private final Bands bands;
    private final ResidualGraph graph;

    /** The number of replicas that all searches of this instance may examine together. */
    private final long stepBudget;

    /** Becomes false when the repair gives up, which ends all its loops. */
    private boolean canProveOptimum = true;

    private boolean widenedBands;

    FlowRepair(ReplicaSlots slots, Bands bands, long stepBudget) {
        this.slots = slots;
        this.bands = bands;
        this.lists = new BrokerSlotLists(slots);
        this.graph = new ResidualGraph(slots, lists, bands);
        this.stepBudget = stepBudget;
    }

    /**
     * Runs the steps that the class comment lists. Changes the slots, and widens the bands if they cannot be reached.
     *
     * @return whether the repair finished without giving up
     */
    boolean repairToOptimum() {
        cancelNegativeCycles();
        augmentAlongShortestPaths();
        if (canProveOptimum && !bands.areMetBy(slots)) {
            // Not every band can be reached. Get as close as possible, and prove the optimum for that balance.
            widenStuckSideOfBands();
            augmentAlongShortestPaths();
            bands.widenToCurrentCounts(slots);
            widenedBands = true;
            cancelNegativeCycles();
        }
        return canProveOptimum;
    }

    /**
     * Gives up on either the surpluses or the deficits, so that the other side can still be repaired. Paths match surpluses with deficits
     * first. A surplus that can go nowhere would therefore keep an empty broker from getting its share from other brokers, and the reverse.
     *
     * <p>This reads the distances of the search that has just failed. If that search did not reach the slack node, the surpluses are stuck,
     * and the highs are raised. Otherwise the deficits are stuck, and the lows are lowered.
     */
    private void widenStuckSideOfBands() {
        if (graph.distance(graph.slackNode()) == ResidualGraph.UNREACHED) {
            bands.raiseHighsToCurrentCounts(slots);
        } else {
            bands.lowerLowsToCurrentCounts(slots);
        }
    }

    /**
     * Moves replicas along paths of cost 0 until the bands are reached, no such path can be applied, or the budget is exceeded. Call it
     * only while all moves are forced. No path then has a negative cost, so the first path of cost 0 is a shortest one and each search can
     * stop there.
     */
    void augmentAlongFreePaths() {
        while (!bands.areMetBy(slots) && !isOutOfBudget()) {
            long netSurplus = netSurplus();
            resetSourcesToSurpluses(netSurplus);
            int target = graph.findTargetWithin(0, node -> node < graph.slackNode() && isTarget(node, netSurplus));
            if (target < 0 || !tryMoveAlong(pathTo(target), false)) {
                return;
            }
        }
    }

    /** Whether {@link #repairToOptimum} widened the bands because some could not be reached. */
    boolean hasWidenedBands() {
        return widenedBands;
    }

    long stepsTaken() {
        return graph.stepsTaken();
    }

    boolean isOutOfBudget() {
        return graph.stepsTaken() > stepBudget;
    }

    /** Cancels cycles until none is left. Every node is a source, so the search finds a negative cycle anywhere in the graph. */
    private void cancelNegativeCycles() {
        while (canProveOptimum) {
            graph.clear();
            for (int node = 0; node <= graph.slackNode(); node++) {
                graph.addSource(node);
            }
            graph.findShortestPaths();
            if (graph.nodeOnCycle() < 0) {
                return;
            }
            cancelFoundCycle();
        }
    }

    private void cancelFoundCycle() {
        canProveOptimum = !isOutOfBudget() && tryMoveAlong(arcsOfFoundCycle(), true);
    }

    /** Moves replicas along shortest paths until the bands are reached, no target is reachable, or the repair gives up. */
    private void augmentAlongShortestPaths() {
        while (canProveOptimum && !bands.areMetBy(slots)) {
            long netSurplus = netSurplus();
            resetSourcesToSurpluses(netSurplus);
            graph.findShortestPaths();
            if (graph.nodeOnCycle() >= 0) {
                cancelFoundCycle();
                continue;
            }
            int nearestDistance = distanceToNearestTarget(netSurplus);
            if (nearestDistance == ResidualGraph.UNREACHED) {
                return;
            }
            canProveOptimum = !isOutOfBudget() && augmentToTargetsAt(nearestDistance);
        }
    }

    /**
     * Prepares a search from all brokers with a surplus. If the deficits exceed the surpluses, the slack node is a source too, so that any
     * broker above its low can give.
     */
    private void resetSourcesToSurpluses(long netSurplus) {
        graph.clear();
        for (int broker = 0; broker < graph.slackNode(); broker++) {
            if (slots.replicaCount(broker) > bands.high[broker]) {
                graph.addSource(broker);
            }
        }
        if (netSurplus < 0) {
            graph.addSource(graph.slackNode());
        }
    }

    /** The sum of all surpluses minus the sum of all deficits, in replicas. Brokers within their bands must make up this difference. */
    private long netSurplus() {
        long netSurplus = 0;
        for (int broker = 0; broker < graph.slackNode(); broker++) {
            netSurplus += Math.max(0, slots.replicaCount(broker) - bands.high[broker]);
            netSurplus -= Math.max(0, bands.low[broker] - slots.replicaCount(broker));
        }
        return netSurplus;
    }

    /** Whether a path may end at a broker: it has a deficit, or the surpluses exceed the deficits and it is below its high. */
    private boolean isTarget(int broker, long netSurplus) {
        return slots.replicaCount(broker) < bands.low[broker]
                || (netSurplus > 0 && slots.replicaCount(broker) < bands.high[broker]);
    }

    private int distanceToNearestTarget(long netSurplus) {
        int nearestDistance = ResidualGraph.UNREACHED;
        for (int broker = 0; broker < graph.slackNode(); broker++) {
            if (isTarget(broker, netSurplus)) {
                nearestDistance = Math.min(nearestDistance, graph.distance(broker));
            }
        }
        return nearestDistance;
    }

    /**
     * Moves replicas to the targets at the given distance for as long as their paths stay usable, and returns whether any path was applied.
     * The distances stay valid while only shortest paths are used, so one search serves many targets.
     */
    private boolean augmentToTargetsAt(int nearestDistance) {
        boolean augmented = false;
        for (int target = 0; target < graph.slackNode(); target++) {
            while (graph.distance(target) == nearestDistance && isTarget(target, netSurplus())) {
                List<ReplicaArc> path = pathTo(target);
                if (path.isEmpty() || !hasSurplus(path.getFirst().from()) || !tryMoveAlong(path, false)) {
                    break;
                }
                augmented = true;
            }
        }
        return augmented;
    }

    private boolean hasSurplus(int source) {
        return source == graph.slackNode() ? netSurplus() < 0 : slots.replicaCount(source) > bands.high[source];
    }

    /**
     * Returns the path that the last search found to a node, with slots that are usable now. It is empty if earlier moves have used up one
     * of its arcs.
     */
    private List<ReplicaArc> pathTo(int target) {
        List<ReplicaArc> arcs = new ArrayList<>();
        for (int node = target; graph.parent(node) >= 0; node = graph.parent(node)) {
            ReplicaArc arc = new ReplicaArc(graph.parent(node), graph.reachedThroughSlot(node), node);
            int slot = arc.isSlackArc()
                    ? ReplicaSlots.NONE
                    : findUsableSlot(arc, graph.distance(node) - graph.distance(graph.parent(node)));
            if (!arc.isSlackArc() && slot == ReplicaSlots.NONE) {
                return List.of();
            }
            arcs.add(0, new ReplicaArc(arc.from(), slot, node));
        }
        return arcs;
    }

    private List<ReplicaArc> arcsOfFoundCycle() {
        List<ReplicaArc> arcs = new ArrayList<>();
        int node = graph.nodeOnCycle();
        do {
            arcs.add(0, new ReplicaArc(graph.parent(node), graph.reachedThroughSlot(node), node));
            node = graph.parent(node);
        } while (node != graph.nodeOnCycle());
        return arcs;
    }

    /**
     * Moves replicas along a path or a cycle, after removing its detours. If one arc is no longer usable, undoes the moves of the earlier
     * arcs and returns false.
     */
    private boolean tryMoveAlong(List<ReplicaArc> foundArcs, boolean isCycle) {
        // Two arcs that move the same partition between racks can crowd a rack together, so such pairs are removed.
        List<ReplicaArc> arcs = ReplicaArc.removeDetours(foundArcs, isCycle, slots, lists);
        int[] costs = arcs.stream().mapToInt(arc -> arc.cost(slots, lists)).toArray();
        List<ReplicaArc> applied = new ArrayList<>();
        for (int next = 0; next < arcs.size(); next++) {
            ReplicaArc arc = arcs.get(next);
            int slot = arc.isSlackArc() ? ReplicaSlots.NONE : findUsableSlot(arc, costs[next]);
            // A cycle comes straight from the search, and takes from the slack node what it gives to it. So only the
            // slack arcs of a path need a check.
            if (arc.isSlackArc() ? !isCycle && !isSlackArcUsable(arc) : slot == ReplicaSlots.NONE) {
                for (int i = applied.size() - 1; i >= 0; i--) {
                    lists.move(applied.get(i).slot(), applied.get(i).from());
                }
                return false;
            }
            if (!arc.isSlackArc()) {
                applied.add(new ReplicaArc(arc.from(), lists.move(slot, arc.to()), arc.to()));
            }
        }
        return true;
    }

    /**
     * Whether the band of the broker on a slack arc still allows the change. On an arc into the slack node, the broker has already received
     * its replica, so it may be at its high. On an arc out of it, the broker is about to give a replica, so it must be above its low.
     */
    private boolean isSlackArcUsable(ReplicaArc arc) {
        return arc.to() == graph.slackNode()
                ? slots.replicaCount(arc.from()) <= bands.high[arc.from()]
                : slots.replicaCount(arc.to()) > bands.low[arc.to()];
    }

    /**
     * Returns the arc's own slot if it is still usable, or else another slot that can move between the same brokers for at most
     * {@code maxCost}, or else {@code NONE}.
     */
    private int findUsableSlot(ReplicaArc arc, int maxCost) {
        if (isUsableSlot(arc.slot(), arc, maxCost)) {
            return arc.slot();
        }
        for (int slot = lists.firstSlotOn(arc.from()); slot != ReplicaSlots.NONE; slot = lists.nextSlot(slot)) {
            if (isUsableSlot(slot, arc, maxCost)) {
                return slot;
            }
        }
        return ReplicaSlots.NONE;
    }

    private boolean isUsableSlot(int slot, ReplicaArc arc, int maxCost) {
        return slots.currentBroker(slot) == arc.from()
                && slots.mayMove(lists.partitionOf(slot), slot, arc.to())
                && new ReplicaArc(arc.from(), slot, arc.to()).cost(slots, lists) <= maxCost;
    }
}
