// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.SizeOrder;
import java.util.Arrays;

/** Decides how many {@link Sweep}s run, and at which prices. */
public interface Search {
    /** The cost at which a topic's spread outweighs the totals. */
    double SPREAD_FIRST = 1e10;
    /** The cost at which even totals outweigh bytes and traffic. */
    double COUNTS_NEXT = 1e4;
    /** Up to this many partitions, {@link AnnealingSearch} takes about a second. */
    int MOST_FOR_ANNEALING = 50_000;

    /** Moves replicas until topics are spread and the loads are balanced. */
    void balanceReplicas();

    /** Changes leaders only, and leaves counts a little uneven where that balances the other loads. */
    void balanceLeaders();

    /** Spreads each topic's leaders, as far as single changes can. */
    void spreadLeaders();

    /** Evens out the totals that the last phase was about, as far as single changes can. */
    void evenTotals(Load count);

    static Search of(Layout layout, Objective objective, MoveRules rules, int[] order) {
        Sweep sweep = new Sweep(layout, objective, rules);
        return layout.leader.length <= MOST_FOR_ANNEALING
                ? new AnnealingSearch(layout, objective, sweep, order)
                : new PacedSearch(layout, objective, sweep, order);
    }

    /** The boost that takes a count from its own cost, at hardness 0, to {@link #COUNTS_NEXT}, at 1. */
    static double boost(Load count, double hardness) {
        return count.below[0] > 0 ? Math.pow(COUNTS_NEXT / count.below[0], hardness) : 1;
    }

    /** The partitions that may change: topic by topic, and both from large to small. */
    static int[] order(Layout layout, Objective objective) {
        ReplicaMap cluster = layout.task.cluster;
        int[] smallFirst = SizeOrder.of(cluster.partitionCount(), objective.outbound::amount);
        int[] size = new int[cluster.topics().size()];
        layout.open.stream().forEach(partition -> size[cluster.topicOf(partition)]++);
        int[] at = new int[size.length];
        Arrays.fill(at, -1);
        int[] sorted = new int[layout.open.cardinality()];
        int used = 0;
        for (int i = smallFirst.length - 1; i >= 0; i--) {
            int topic = cluster.topicOf(smallFirst[i]);
            if (layout.open.get(smallFirst[i])) {
                if (at[topic] < 0) {
                    at[topic] = used;
                    used += size[topic];
                }
                sorted[at[topic]++] = smallFirst[i];
            }
        }
        return sorted;
    }
}
