// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The brokers that are offered a replica. In a small cluster that is every receiver. In a large one it is a few at a time, in rotation:
 * those that lack the topic, those that are lowest in each load, and any. So a partition takes the same time in a cluster of any size.
 */
final class Candidates {
    private static final int ALL_UP_TO = 16;
    private static final int PER_POOL = 2;

    final int[] receivers;
    private final Layout layout;
    private final Load[] loads;
    private final Load[] surveyed;
    /** One pool for each load, then the topic's, then all receivers. */
    private final int[][] pools;

    private final int[] sizes;
    private final int[] cursors;
    private final int[] offered;
    private int movesUntilSurvey;
    private int movesUntilTopicSurvey;
    /** The least that one more replica, and one more leader, of the topic costs on any receiver. */
    int leastReplicaCost;

    int leastLeaderCost;

    Candidates(Layout layout, Objective objective) {
        this.layout = layout;
        this.loads = objective.ofReplicas;
        this.surveyed =
                Stream.of(loads, objective.ofLeaders).flatMap(Arrays::stream).toArray(Load[]::new);
        this.receivers = IntStream.range(0, layout.task.brokerCount())
                .filter(broker -> layout.task.receives[broker])
                .toArray();
        this.pools = new int[loads.length + 2][];
        Arrays.setAll(pools, pool -> receivers.clone());
        this.sizes = new int[pools.length];
        sizes[pools.length - 1] = receivers.length;
        this.cursors = new int[pools.length];
        this.offered = Arrays.copyOf(receivers, Math.max(ALL_UP_TO, pools.length * PER_POOL));
    }

    /** Finds the brokers that are low now. */
    void survey() {
        for (Load load : surveyed) {
            load.survey(receivers);
        }
        for (int pool = 0; pool < loads.length; pool++) {
            Load load = loads[pool];
            if (!fill(pool, broker -> load.total[broker] < load.low[broker])) {
                fill(pool, broker -> load.total[broker] < load.share[broker]);
            }
        }
        movesUntilSurvey = 1 + receivers.length / 4;
    }

    /** Finds the brokers that lack the topic that was counted last. */
    void surveyTopic() {
        TopicCounts replicas = layout.replicas;
        sizes[loads.length] = 0;
        leastReplicaCost = leastCost(replicas);
        leastLeaderCost = leastCost(layout.leaders);
        if (replicas.isWide()) {
            int limit = leastReplicaCost < 0 ? -1 : leastReplicaCost;
            fill(loads.length, broker -> replicas.cost(broker, false) <= limit);
        }
        movesUntilTopicSurvey = 1 + sizes[loads.length] / 2;
    }

    private int leastCost(TopicCounts counts) {
        if (!counts.isWide()) {
            return 0;
        }
        int least = Integer.MAX_VALUE;
        for (int broker : receivers) {
            least = Math.min(least, counts.cost(broker, false));
        }
        return least;
    }

    private boolean fill(int pool, IntPredicate belongs) {
        int size = 0;
        for (int broker : receivers) {
            if (belongs.test(broker)) {
                pools[pool][size++] = broker;
            }
        }
        sizes[pool] = size;
        return size > 0;
    }

    /** Notes a move, and surveys again after enough of them. */
    void moved() {
        if (--movesUntilSurvey <= 0) {
            survey();
        }
        if (--movesUntilTopicSurvey <= 0) {
            surveyTopic();
        }
    }

    /** Picks the next brokers, and returns how many {@link #get} has. */
    int next() {
        if (receivers.length <= ALL_UP_TO) {
            return receivers.length;
        }
        int count = 0;
        for (int pool = 0; pool < pools.length; pool++) {
            for (int i = 0; i < Math.min(PER_POOL, sizes[pool]); i++) {
                cursors[pool] = cursors[pool] + 1 < sizes[pool] ? cursors[pool] + 1 : 0;
                offered[count++] = pools[pool][cursors[pool]];
            }
        }
        return count;
    }

    int get(int index) {
        return offered[index];
    }
}
