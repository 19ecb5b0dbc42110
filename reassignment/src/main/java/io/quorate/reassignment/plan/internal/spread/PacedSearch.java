// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The search for a cluster that is too large for many passes: one with more than {@link Search#MAX_PARTITIONS_FOR_MANY_PASSES} partitions.
 * It makes one pass for the replicas and one for the leaders, with strict spreading of topics from the start. Balancing them one after the
 * other loses little where a broker has thousands of partitions. With rates, further leader passes before and after the replica pass show
 * what the copies gain.
 *
 * <p>With fixed bands, the first topics of a single pass would have to make up for the whole imbalance. So each band starts around what its
 * broker has, and moves to its final place as the pass advances ({@link MovingBands}). Every part of the pass then corrects its own part of
 * the imbalance.
 */
final class PacedSearch implements Search {
    /** The fixed {@link Sweep#copyPrice} of the replica pass. It is also the multiplier for a surplus that may stay. */
    private static final double COPY_PRICE = 0.04;

    /** The number of batches into which a pass is divided, at most. The bands move before each batch. */
    private static final int BATCHES_PER_PASS = 200;

    /**
     * The extra width of the replica count's bands at the start of the pass, as a fraction of the share. Counts may stray this far early
     * on, because the moves that spread later topics may make up for it.
     */
    private static final double COUNT_SLACK = 0.1;

    private final Layout layout;
    private final Objective objective;
    private final Sweep sweep;

    /** The indexes of the changeable partitions: topics in the order of {@link Search#visitOrder}, and each topic's partitions shuffled. */
    private final int[] order;

    /**
     * Whether {@link #balanceLeaders} has run, so that {@link #spreadLeaders} need not repeat it. {@link #balanceReplicas} always clears
     * it, even after its own leader pass. Chains and detours may still move replicas after that method.
     */
    private boolean leadersAreBalanced;

    PacedSearch(Layout layout, Objective objective, Sweep sweep, int[] order) {
        this.layout = layout;
        this.objective = objective;
        this.sweep = sweep;
        this.order = shuffleWithinTopics(order);
    }

    /**
     * Shuffles the partitions within each topic (inside-out Fisher-Yates). The partitions that are visited first are those that move, so
     * they must not always be the topic's largest. The seed is fixed, so that plans are reproducible.
     */
    private int[] shuffleWithinTopics(int[] largeFirst) {
        ReplicaMap cluster = layout.task.cluster;
        int[] shuffled = largeFirst.clone();
        SplittableRandom random = new SplittableRandom(0);
        for (int i = 0, topicStart = 0; i < shuffled.length; i++) {
            topicStart = cluster.topicOf(shuffled[i]) == cluster.topicOf(shuffled[topicStart]) ? topicStart : i;
            int other = random.nextInt(topicStart, i + 1);
            shuffled[i] = shuffled[other];
            shuffled[other] = largeFirst[i];
        }
        return shuffled;
    }

    @Override
    public void balanceReplicas() {
        sweep.copyPrice = COPY_PRICE;
        sweep.balancesLeaders = false;
        sweep.replicaSpreadMultiplier = STRICT_SPREAD_MULTIPLIER;
        sweep.allowedSurplusMultiplier = COPY_PRICE;
        sweepWithMovingBands(objective.replicaLoads);
        objective.penalizeSurplusOnNewBrokers();
        // The copies are judged by the traffic that they lead to, which depends on the leaders.
        if (!objective.trafficLoads.isEmpty()) {
            balanceLeaders();
        }
        leadersAreBalanced = false;
    }

    @Override
    public void balanceLeaders() {
        sweep.copyPrice = Sweep.FORBIDDEN;
        sweep.balancesLeaders = true;
        sweep.leaderSpreadMultiplier = STRICT_SPREAD_MULTIPLIER;
        sweepWithMovingBands(objective.leaderLoads);
        leadersAreBalanced = true;
    }

    @Override
    public void spreadLeaders() {
        if (!leadersAreBalanced) {
            balanceLeaders();
        }
    }

    /** Makes one pass in batches while the bands of these loads move, and then puts the final bands back. */
    private void sweepWithMovingBands(Load[] loads) {
        List<MovingBands> movingBands = Arrays.stream(loads)
                .map(load -> new MovingBands(load, order, load == objective.replicaCount ? COUNT_SLACK : 0))
                .toList();
        for (int from = 0, to; from < order.length; from = to) {
            to = Math.min(order.length, from + order.length / BATCHES_PER_PASS + 1);
            for (MovingBands bands : movingBands) {
                bands.advance(from, to);
            }
            sweep.improvePartitions(order, from, to);
        }
        movingBands.forEach(MovingBands::restoreFinalBands);
    }

    /**
     * Sweeps batches from the end of the order until the totals are even. The smallest topics are there, and disturb the other loads least.
     */
    @Override
    public void evenOutTotals(Load count) {
        count.costMultiplier = Search.countMultiplier(count, 1);
        for (int to = order.length, from; to > 0 && count.penalty() > 0; to = from) {
            from = Math.max(0, to - order.length / BATCHES_PER_PASS - 1);
            sweep.improvePartitions(order, from, to);
        }
    }

    /**
     * Moves the bands of one load during a pass, from each broker's initial total to its share. Progress is measured in the load's own
     * unit: it is the amount of the visited partitions over the amount of all partitions of the pass.
     */
    private static final class MovingBands {
        private final Load load;
        private final int[] order;

        /** The extra width on each side of a band at the start, as a fraction of the share. It shrinks to 0 as the band moves. */
        private final double slack;

        /** By broker index: the total at the start of the pass. */
        private final double[] initialTotal;

        /** By broker index: the lower end of the final band. */
        private final double[] finalLow;

        /** By broker index: the upper end of the final band. */
        private final double[] finalHigh;

        private double amountOfPass;
        private double amountVisited;

        MovingBands(Load load, int[] order, double slack) {
            this.load = load;
            this.order = order;
            this.slack = slack;
            this.initialTotal = load.total.clone();
            this.finalLow = load.low.clone();
            this.finalHigh = load.high.clone();
            for (int partition : order) {
                amountOfPass += load.amount(partition);
            }
        }

        /** Moves the bands to where the brokers should be after the batch between these positions of the order. */
        void advance(int from, int to) {
            for (int i = from; i < to; i++) {
                amountVisited += load.amount(order[i]);
            }
            double fractionLeft = amountOfPass > 0 ? Math.max(0, 1 - amountVisited / amountOfPass) : 0;
            // The bands move 10 % faster than the pass, so that the last partitions can make up for any lag.
            double fractionLeftAhead = amountOfPass > 0 ? Math.max(0, 1 - 1.1 * amountVisited / amountOfPass) : 0;
            for (int broker = 0; broker < initialTotal.length; broker++) {
                double offset = fractionLeftAhead * (initialTotal[broker] - load.share[broker]);
                double extraWidth = fractionLeftAhead * slack * load.share[broker];
                load.low[broker] = finalLow[broker] + offset - extraWidth;
                // For a broker that is being filled, the upper end does not run ahead. Otherwise the last topics would
                // take the broker beyond its share.
                double upperOffset = Math.min(offset, fractionLeft * (initialTotal[broker] - load.share[broker]));
                load.high[broker] = Math.max(load.low[broker], finalHigh[broker] + upperOffset + extraWidth);
            }
        }

        void restoreFinalBands() {
            System.arraycopy(finalLow, 0, load.low, 0, finalLow.length);
            System.arraycopy(finalHigh, 0, load.high, 0, finalHigh.length);
        }
    }
}
