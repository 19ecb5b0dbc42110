// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import java.util.Arrays;

/**
 * Hands leaderships over until every broker is within its band. {@link LeaderBalance} creates an instance for each attempt, and has the
 * examples.
 *
 * <p>This is a minimum-cost flow, solved by the primal-dual method. One unit of flow is one leadership.
 *
 * <ul>
 *   <li>Each broker is a node. An arc from one broker to another is a partition that can be handed over, at a cost of -1, 0 or 1 changed
 *       partitions ({@link HandoverMatrix}).
 *   <li>Each pool is a node too, because a band may allow two counts. A broker keeps the low end of its band, and may send one more
 *       leadership to its pool's node, at no cost. That node must receive exactly {@link LeaderBands#remainder} units. So the flow also decides
 *       which brokers end at the high end. An arc to or from a pool's node hands no partition over.
 * </ul>
 *
 * <p>Each phase runs Dijkstra's algorithm from all nodes with a surplus to the nearest node with a deficit, and adds the distances to the
 * nodes' potentials. The <em>reduced cost</em> of an arc is {@code cost + potential[from] - potential[to]}. It never becomes negative,
 * which Dijkstra's algorithm requires, and it is 0 along the cheapest paths. Such arcs are called <em>tight</em>. Rounds of depth-first
 * searches then send as many units as they can along tight arcs. Every unit takes a cheapest path, so the finished flow changes the fewest
 * partitions that these bands allow. With {@link PathRule#WITHIN_POOLS}, that does not hold: all arcs are free, and thus tight.
 *
 * <p>One run of Dijkstra's algorithm, and one round of searches, each examine up to all pairs of nodes.
 */
final class LeaderFlow {
    /** Which handovers a path may use, and whether their cost matters. */
    public enum PathRule {
        /** Paths may lead through any broker, and the cheapest are taken first. */
        FEWEST_CHANGES,

        /** Paths stay within a pool, and every arc counts as free. This is a maximum flow, which tests whether bands can be reached. */
        WITHIN_POOLS
    }

    /** The distance of a node that has not been reached, and the reduced cost of an arc that does not exist. */
    private static final int UNREACHABLE = Integer.MAX_VALUE / 2;

    private final HandoverMatrix handovers;
    private final LeaderBands bands;
    private final PathRule pathRule;
    private final int brokerCount;

    /**
     * The nodes are numbered with the brokers first, by broker index, and then the pools. So a node from {@code brokerCount} on is a pool.
     */
    private final int nodeCount;

    /** By node: the leaderships that it must still give away (a surplus) or, if negative, receive (a deficit). The sum is 0. */
    private final int[] excess;

    /** By broker index: the leaderships that it sends to its pool's node, from 0 to the width of its band. */
    private final int[] flowToPool;

    /**
     * By node: its potential, in changed partitions. All can start at 0, because no arc has a negative cost then: a flow for
     * {@link PathRule#FEWEST_CHANGES} starts from a matrix without handovers, and the other rule ignores costs.
     */
    private final int[] potential;

    /** By node: its distance in reduced costs from the nearest surplus, as far as the last {@link #computeDistances} got. */
    private final int[] distance;

    /** By node: the neighbor that the depth-first search tries next. Those before it have been ruled out for this round. */
    private final int[] currentArc;

    /** By node: in Dijkstra's algorithm, whether its distance is final; in the depth-first search, whether it is a dead end. */
    private final boolean[] finished;

    /** By node: whether it is on the current path, which must not visit a node twice. */
    private final boolean[] onPath;

    /** By position: the nodes of the current path, starting with the node that has the surplus. */
    private final int[] path;

    LeaderFlow(HandoverMatrix handovers, LeaderBands bands, int[] leaderCounts, PathRule pathRule) {
        this.handovers = handovers;
        this.bands = bands;
        this.pathRule = pathRule;
        this.brokerCount = leaderCounts.length;
        this.nodeCount = brokerCount + bands.poolCount();
        this.excess = new int[nodeCount];
        this.flowToPool = new int[brokerCount];
        this.potential = new int[nodeCount];
        this.distance = new int[nodeCount];
        this.currentArc = new int[nodeCount];
        this.finished = new boolean[nodeCount];
        this.onPath = new boolean[nodeCount];
        this.path = new int[nodeCount];
        // A broker starts by sending its pool what it has above the low end, as far as its band allows. Its excess is
        // then its distance from the band. A pool's excess is what it receives, minus what it must receive.
        for (int broker = 0; broker < brokerCount; broker++) {
            int aboveLow = leaderCounts[broker] - bands.low(broker);
            flowToPool[broker] = Math.max(0, Math.min(aboveLow, bands.width(broker)));
            excess[broker] = aboveLow - flowToPool[broker];
            excess[poolNodeOf(broker)] += flowToPool[broker];
        }
        for (int pool = 0; pool < bands.poolCount(); pool++) {
            excess[brokerCount + pool] -= bands.remainder(pool);
        }
    }

    /**
     * Hands leaderships over until every broker is within its band, or no surplus can reach a deficit. The handovers stay in the matrix in
     * both cases.
     *
     * @return whether all brokers are within their bands; if not, {@link #isStuck} says where the remaining surplus is confined
     */
    boolean tryReachBands() {
        while (Arrays.stream(excess).anyMatch(units -> units > 0)) {
            int distanceToDeficit = computeDistances();
            if (distanceToDeficit == UNREACHABLE) {
                return false;
            }
            for (int node = 0; node < nodeCount; node++) {
                // The search stopped at the nearest deficit, so larger distances are not final, and are capped.
                potential[node] += Math.min(distance[node], distanceToDeficit);
            }
            while (pushAlongTightPaths()) {
                // A handover opens new arcs, which the round may have passed already. So repeat until a whole round
                // finds no path.
            }
        }
        return true;
    }

    /** After {@link #tryReachBands} has failed: whether the remaining surplus can reach this broker. No deficit can be reached from such a broker. */
    boolean isStuck(int broker) {
        return distance[broker] < UNREACHABLE;
    }

    /** How many partitions a broker leads after the handovers so far. */
    int leaderCount(int broker) {
        return bands.low(broker) + flowToPool[broker] + excess[broker];
    }

    /**
     * Fills {@link #distance} by Dijkstra's algorithm, from all nodes with a surplus at once, and stops at the first node with a deficit.
     * Returns that node's distance, or {@link #UNREACHABLE} if there is no path. The graph is dense, so a scan finds the next node, not a
     * heap.
     */
    private int computeDistances() {
        Arrays.fill(finished, false);
        for (int node = 0; node < nodeCount; node++) {
            distance[node] = excess[node] > 0 ? 0 : UNREACHABLE;
        }
        while (true) {
            int node = -1;
            for (int other = 0; other < nodeCount; other++) {
                if (!finished[other]
                        && distance[other] < UNREACHABLE
                        && (node < 0 || distance[other] < distance[node])) {
                    node = other;
                }
            }
            if (node < 0) {
                return UNREACHABLE;
            }
            if (excess[node] < 0) {
                return distance[node];
            }
            finished[node] = true;
            for (int to = 0; to < nodeCount; to++) {
                // Reduced costs are never negative, so only a node that is farther than this one can get nearer.
                if (!finished[to] && distance[node] < distance[to]) {
                    int length = reducedCost(node, to);
                    if (length < UNREACHABLE) {
                        distance[to] = Math.min(distance[to], distance[node] + length);
                    }
                }
            }
        }
    }

    /** Runs one round of depth-first searches from each node with a surplus. Returns whether any unit reached a deficit. */
    private boolean pushAlongTightPaths() {
        Arrays.fill(finished, false);
        Arrays.fill(currentArc, 0);
        boolean pushed = false;
        for (int source = 0; source < nodeCount; source++) {
            while (excess[source] > 0 && !finished[source] && pushOneUnitFrom(source)) {
                pushed = true;
            }
        }
        return pushed;
    }

    /**
     * Searches depth first for a path of tight arcs to a deficit, and sends one unit along it. Returns false if it finds none. It skips the
     * arcs and dead ends that this round has ruled out, so a later round may still find a path.
     */
    private boolean pushOneUnitFrom(int source) {
        int length = 0;
        path[0] = source;
        onPath[source] = true;
        while (length >= 0) {
            int node = path[length];
            int to = nextTightNeighbor(node);
            if (to < 0) {
                // A dead end: skip this node for the rest of the round, and go back one step.
                finished[node] = true;
                onPath[node] = false;
                length--;
            } else {
                path[++length] = to;
                if (excess[to] < 0) {
                    augmentPath(length);
                    return true;
                }
                onPath[to] = true;
            }
        }
        return false;
    }

    /** Returns the next node that a tight arc leads to, and that is neither a dead end nor on the path; -1 if there is none. */
    private int nextTightNeighbor(int node) {
        for (; currentArc[node] < nodeCount; currentArc[node]++) {
            int to = currentArc[node];
            if (!finished[to] && !onPath[to] && isTight(node, to)) {
                return to;
            }
        }
        return -1;
    }

    /** Sends one unit along the first {@code length} arcs of {@link #path}. Each arc between two brokers hands over one partition. */
    private void augmentPath(int length) {
        excess[path[0]]--;
        excess[path[length]]++;
        for (int i = 0; i < length; i++) {
            int from = path[i];
            int to = path[i + 1];
            onPath[from] = false;
            if (to >= brokerCount) {
                // The broker keeps the leadership, and rises to the high end of its band.
                flowToPool[from]++;
            } else if (from >= brokerCount) {
                // The broker falls to the low end of its band, which leaves it a leadership to pass on.
                flowToPool[to]--;
            } else if (pathRule == PathRule.FEWEST_CHANGES) {
                // The arc is tight, so its cost is the difference of the potentials.
                handovers.handOver(from, to, potential[to] - potential[from]);
            } else {
                handovers.handOver(from, to, cheapestHandoverCost(from, to));
            }
        }
    }

    private int cheapestHandoverCost(int from, int to) {
        int cost = HandoverMatrix.UNDOES_CHANGE;
        while (!handovers.canHandOver(from, to, cost)) {
            cost++;
        }
        return cost;
    }

    /** Whether there is an arc between these nodes whose reduced cost is 0. */
    private boolean isTight(int from, int to) {
        if (from >= brokerCount || to >= brokerCount || pathRule == PathRule.WITHIN_POOLS) {
            return reducedCost(from, to) == 0;
        }
        // Between two brokers, only a handover of exactly this cost has the reduced cost 0.
        int cost = potential[to] - potential[from];
        return cost >= HandoverMatrix.UNDOES_CHANGE
                && cost <= HandoverMatrix.ADDS_CHANGE
                && handovers.canHandOver(from, to, cost);
    }

    /** The reduced cost of the cheapest arc between these nodes, or {@link #UNREACHABLE} if there is none. */
    private int reducedCost(int from, int to) {
        if (from >= brokerCount || to >= brokerCount) {
            return hasPoolArc(from, to) ? potential[from] - potential[to] : UNREACHABLE;
        }
        if (pathRule == PathRule.WITHIN_POOLS) {
            return poolNodeOf(from) == poolNodeOf(to) && handovers.canHandOver(from, to) ? 0 : UNREACHABLE;
        }
        for (int cost = HandoverMatrix.UNDOES_CHANGE; cost <= HandoverMatrix.ADDS_CHANGE; cost++) {
            if (handovers.canHandOver(from, to, cost)) {
                return cost + potential[from] - potential[to];
            }
        }
        return UNREACHABLE;
    }

    /**
     * Whether a unit can go from a broker to its pool's node, because its band has room, or back, because the broker has sent one there. At
     * least one of the two nodes must be a pool.
     */
    private boolean hasPoolArc(int from, int to) {
        if (to >= brokerCount) {
            return from < brokerCount && poolNodeOf(from) == to && flowToPool[from] < bands.width(from);
        }
        return poolNodeOf(to) == from && flowToPool[to] > 0;
    }

    private int poolNodeOf(int broker) {
        return brokerCount + bands.pool(broker);
    }
}
