// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.SizeOrder;
import java.util.Arrays;

/**
 * The schedule of the local search: how many passes of {@link Sweep} run, at which price of copies, and with which weight on uneven counts.
 * {@link SpreadRun} creates one for the size of the cluster. Its methods change the {@link Layout} and the loads in place.
 */
public interface Search {
    /** The multiplier on the cost of an uneven topic at which spreading topics outweighs everything else, including the totals. */
    double STRICT_SPREAD_MULTIPLIER = 1e10;

    /** The cost of a total that is one replica or leader outside its band, at which even totals outweigh bytes and traffic. */
    double STRICT_COUNT_COST = 1e4;

    /** The largest cluster, in partitions, that gets a {@link FallingPriceSearch}. At this size it takes about a second. */
    int MAX_PARTITIONS_FOR_MANY_PASSES = 50_000;

    /** Moves replicas to spread the topics and to balance the loads. Leaders may change as well. */
    void balanceReplicas();

    /** Changes leaders only, to balance the leader loads. Counts may stay a little uneven where that balances the other loads. */
    void balanceLeaders();

    /** Spreads each topic's leaders, as far as single leader changes can. The leader totals and the other leader loads rank below that. */
    void spreadLeaders();

    /**
     * Evens out the replica totals or the leader totals, as far as single changes can. It reuses the settings of the sweep, so it must
     * follow {@link #balanceReplicas} for the replica count, and {@link #spreadLeaders} for the leader count.
     */
    void evenOutTotals(Load count);

    static Search forClusterSize(Layout layout, Objective objective, MoveRules rules, int[] order) {
        Sweep sweep = new Sweep(layout, objective, rules);
        return layout.leader.length <= MAX_PARTITIONS_FOR_MANY_PASSES
                ? new FallingPriceSearch(layout, objective, sweep, order)
                : new PacedSearch(layout, objective, sweep, order);
    }

    /**
     * Returns the {@link Load#costMultiplier} for a count. It goes geometrically from 1 at strictness 0 to the value at strictness 1 that
     * makes one replica or leader outside the band cost {@link #STRICT_COUNT_COST}. All brokers of a count have the same weight below their
     * bands, so the first broker stands for all.
     */
    static double countMultiplier(Load count, double strictness) {
        return count.weightBelow[0] > 0 ? Math.pow(STRICT_COUNT_COST / count.weightBelow[0], strictness) : 1;
    }

    /**
     * Returns the changeable partitions, grouped by topic. A topic's partitions go from large to small, and topics are ordered by their
     * largest changeable partition, largest first. With rates, "large" means bytes out per second; without them it means size.
     */
    static int[] visitOrder(Layout layout, Objective objective) {
        ReplicaMap cluster = layout.task.cluster;
        int[] smallFirst = SizeOrder.smallestFirst(cluster.partitionCount(), objective.outbound::amount);
        int[] partitionsOfTopic = new int[cluster.topics().size()];
        layout.changeablePartitions.stream().forEach(partition -> partitionsOfTopic[cluster.topicOf(partition)]++);
        int[] nextPositionOfTopic = new int[partitionsOfTopic.length];
        Arrays.fill(nextPositionOfTopic, -1);
        int[] sorted = new int[layout.changeablePartitions.cardinality()];
        int reservedPositions = 0;
        for (int i = smallFirst.length - 1; i >= 0; i--) {
            int topic = cluster.topicOf(smallFirst[i]);
            if (layout.changeablePartitions.get(smallFirst[i])) {
                if (nextPositionOfTopic[topic] < 0) {
                    nextPositionOfTopic[topic] = reservedPositions;
                    reservedPositions += partitionsOfTopic[topic];
                }
                sorted[nextPositionOfTopic[topic]++] = smallFirst[i];
            }
        }
        return sorted;
    }
}
