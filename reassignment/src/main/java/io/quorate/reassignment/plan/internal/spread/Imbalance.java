// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.BalanceWeight;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of how uneven a placement is. {@link SpreadPlacement} and {@link SpreadRun} take one before and one after a search, and
 * discard the result unless it {@linkplain #isClearlyLessThan is clearly better}. This keeps the planner from changing a cluster for a gain
 * that is too small to matter. Forced moves and evacuations are kept without this comparison.
 *
 * <p>A broker's <em>share</em> of a {@link Load} is what it should have, and its <em>band</em> is the range around the share that counts as
 * even. A <em>penalty</em> is a cost of uneven counts that is 0 if all are within their bands; see {@link Load#penalty()}.
 */
final class Imbalance {
    /** The smallest change in the distance from a band that matters, as a fraction of a broker's share. */
    private static final double NOTICEABLE_DISTANCE = 0.02;

    /**
     * A plan is worthwhile if it lowers {@link #largestReplicaDeficit} by more than this fraction of a share, even if something else gets a
     * little worse.
     */
    private static final double DECISIVE_DEFICIT_REDUCTION = 0.25;

    /** The number of {@link ConcentratedTopics}. */
    final int concentratedTopics;

    /** The sum of the topics' penalties; 0 if the strategy does not spread topics. */
    private final long topicPenalty;

    /** The penalty of the brokers' totals; 0 if they need not be exact. */
    private final double totalsPenalty;

    /** The load whose peak must not rise: bytes out with rates, and disk usage without. Leaders without rates have none. */
    private final Optional<Distances> mainLoad;

    /** Every load that need not be exact, including the main one. */
    private final List<Distances> loads;

    /** How far the emptiest broker is below its band of replicas, as a fraction of its share; 0 if the strategy does not spread topics. */
    private final double largestReplicaDeficit;

    /** How far the fullest broker is above its band of disk usage, as a fraction of its share; 0 unless the request balances bytes. */
    private final double largestDiskSurplus;

    /** How far each broker is from its band in one load, as a fraction of its share: positive above the band, and negative below it. */
    private static final class Distances {
        private final double[] byBroker;

        Distances(Load load) {
            this.byBroker = load.relativeDistances();
        }

        double highest() {
            return Arrays.stream(byBroker).max().orElse(0);
        }

        double lowest() {
            return Arrays.stream(byBroker).min().orElse(0);
        }

        double euclideanNorm() {
            return Math.sqrt(
                    Arrays.stream(byBroker).map(distance -> distance * distance).sum());
        }
    }

    private Imbalance(
            long topicPenalty,
            double totalsPenalty,
            Optional<Load> mainLoad,
            List<Load> loads,
            double largestReplicaDeficit,
            double largestDiskSurplus,
            int concentratedTopics) {
        this.concentratedTopics = concentratedTopics;
        this.largestDiskSurplus = largestDiskSurplus;
        this.largestReplicaDeficit = largestReplicaDeficit;
        this.topicPenalty = topicPenalty;
        this.totalsPenalty = totalsPenalty;
        this.mainLoad = mainLoad.map(Distances::new);
        this.loads = loads.stream().map(Distances::new).toList();
    }

    /** Measures what copies can improve. With rates, the leaders should be balanced first, so that their gain is not credited to copies. */
    static Imbalance ofReplicas(Layout layout, Objective objective) {
        List<Load> loads = new ArrayList<>(objective.trafficLoads);
        loads.add(objective.disk);
        if (!objective.needsExactReplicaCounts) {
            loads.add(objective.replicaCount);
        }
        return new Imbalance(
                objective.spreadsTopics ? layout.sumTopicReplicaPenalties() : 0,
                objective.needsExactReplicaCounts ? objective.replicaCount.penalty() : 0,
                Optional.of(bytesOut(objective).orElse(objective.disk)),
                loads,
                objective.spreadsTopics ? -new Distances(objective.replicaCount).lowest() : 0,
                layout.task.request.weight() == BalanceWeight.BYTES ? new Distances(objective.disk).highest() : 0,
                ConcentratedTopics.findNames(layout, objective).size());
    }

    /** Measures what leader changes can improve. Sizes do not count: they are only a hint of traffic, and they change all the time. */
    static Imbalance ofLeaders(Layout layout, Objective objective) {
        return new Imbalance(
                objective.spreadsTopics ? layout.sumTopicLeaderPenalties() : 0,
                objective.needsExactLeaderCounts ? objective.leaderCount.penalty() : 0,
                bytesOut(objective),
                objective.trafficLoads,
                /* largestReplicaDeficit= */ 0,
                /* largestDiskSurplus= */ 0,
                /* concentratedTopics= */ 0);
    }

    /** The load of bytes out, if the request has rates. */
    private static Optional<Load> bytesOut(Objective objective) {
        return objective.trafficLoads.isEmpty() ? Optional.empty() : Optional.of(objective.outbound);
    }

    /**
     * Whether this placement is enough of an improvement to justify a plan. The criteria are in order of priority, and the first that applies
     * decides. The two penalties decide in both directions. The largest deficit and the concentrated topics can only accept, and the peaks
     * of the disks and of the main load can only reject.
     *
     * @param partitions the number of changeable partitions
     */
    boolean isClearlyLessThan(Imbalance before, int partitions) {
        if (before.largestReplicaDeficit - largestReplicaDeficit > DECISIVE_DEFICIT_REDUCTION) {
            return true;
        }
        if (largestDiskSurplus > before.largestDiskSurplus + NOTICEABLE_DISTANCE) {
            return false;
        }
        if (concentratedTopics < before.concentratedTopics) {
            return true;
        }
        // The search is not exact, and in a large cluster it may find a few more improvements each time that it runs.
        // So ignore a change in a penalty of up to 1 for every 500 partitions.
        int noise = partitions / 500;
        if (Math.abs(topicPenalty - before.topicPenalty) > noise) {
            return topicPenalty < before.topicPenalty;
        }
        if (Math.abs(totalsPenalty - before.totalsPenalty) > noise) {
            return totalsPenalty < before.totalsPenalty;
        }
        // The broker that is highest in the main load must not get noticeably higher.
        if (mainLoad.isPresent()
                && mainLoad.get().highest() > before.mainLoad.orElseThrow().highest() + NOTICEABLE_DISTANCE) {
            return false;
        }
        double gain = 0;
        for (int load = 0; load < loads.size(); load++) {
            gain += before.loads.get(load).euclideanNorm() - loads.get(load).euclideanNorm();
        }
        return gain > NOTICEABLE_DISTANCE;
    }

    /** Whether evening out this load alone could justify a plan. */
    static boolean isNoticeablyUneven(Load load) {
        return new Distances(load).euclideanNorm() > NOTICEABLE_DISTANCE;
    }
}
