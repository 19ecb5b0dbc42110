// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;

/**
 * The search for clusters of up to {@link Search#MAX_PARTITIONS_FOR_MANY_PASSES} partitions. It makes many passes of {@link Sweep}, and
 * changes the costs between them. It is deterministic: unlike simulated annealing, it never accepts a change that raises the cost.
 *
 * <p>{@link #balanceReplicas} has three steps:
 *
 * <ol>
 *   <li>Uneven counts cost little, and the price of copies falls geometrically from pass to pass. Leader changes therefore come first, and
 *       then the copies that gain most per byte.
 *   <li>The cost of uneven counts rises until spreading each topic comes first, and exact totals second.
 *   <li>If exact counts have left the disks noticeably uneven, and any replica may move, counts are relaxed for a few passes, and step 2 is
 *       repeated once. A second plan would otherwise have to repair the disks.
 * </ol>
 *
 * <p>{@link #spreadLeaders} is step 2 for leaders, without copies. Each step ends after a limited number of passes, even if counts are
 * still uneven; {@link ChainBalancer} continues from there.
 */
final class FallingPriceSearch implements Search {
    /** The {@link Sweep#copyPrice} towards which the geometric series falls. */
    private static final double LOW_PRICE = 0.02;

    /** The price of the last pass of step 1, which takes the place of {@link #LOW_PRICE}. It stays in force for steps 2 and 3. */
    private static final double LAST_PRICE = 0.002;

    /** The price from which the series starts without rates. The first pass is already one step below it. */
    private static final double FIRST_PRICE = 20;

    /** The same with rates. Copying a small and busy partition is worth a far higher price per byte. */
    private static final double FIRST_PRICE_WITH_RATES = 100;

    /** The indexes of the changeable partitions, in the order of {@link Search#visitOrder}. */
    private final int[] order;

    private final Layout layout;
    private final Objective objective;
    private final Sweep sweep;

    /**
     * The number of passes of step 1, from which the limits of the other steps are derived. It is 10 to 30: enough for about 200,000 visits
     * of a partition, or three times as many with rates. A large cluster gets fewer passes, because single partitions matter less there.
     */
    private final int passes;

    FallingPriceSearch(Layout layout, Objective objective, Sweep sweep, int[] order) {
        this.layout = layout;
        this.objective = objective;
        this.sweep = sweep;
        this.order = order;
        int effort = objective.trafficLoads.isEmpty() ? 1 : 3;
        this.passes = Math.max(10, Math.min(30, 200_000 * effort / Math.max(1, order.length)));
    }

    @Override
    public void balanceReplicas() {
        double firstPrice = objective.trafficLoads.isEmpty() ? FIRST_PRICE : FIRST_PRICE_WITH_RATES;
        relaxCounts();
        for (int pass = 0; pass < passes; pass++) {
            sweep.copyPrice = pass + 1 == passes
                    ? LAST_PRICE
                    : firstPrice * Math.pow(LOW_PRICE / firstPrice, (pass + 1.0) / passes);
            sweep.improvePartitions(order, 0, order.length);
        }
        spreadReplicas();
        if (objective.needsExactReplicaCounts
                && layout.task.request.movement() == MovementPolicy.FULL_BALANCE
                && Imbalance.isNoticeablyUneven(objective.disk)) {
            relaxCounts();
            sweepUntilStable(passes / 5);
            spreadReplicas();
        }
    }

    /** Step 2: makes the spread of each topic's replicas strict, and also the replica totals if they must be exact. */
    private void spreadReplicas() {
        Load count = objective.replicaCount;
        objective.penalizeSurplusOnNewBrokers();
        sweep.allowedSurplusMultiplier = 2;
        tightenCounts(
                () -> (objective.spreadsTopics && layout.sumTopicReplicaPenalties() > 0)
                        || (objective.needsExactReplicaCounts && count.penalty() > 0),
                strictness -> {
                    sweep.replicaSpreadMultiplier = Math.pow(STRICT_SPREAD_MULTIPLIER, strictness);
                    count.costMultiplier =
                            objective.needsExactReplicaCounts ? Search.countMultiplier(count, strictness) : 1;
                });
    }

    @Override
    public void balanceLeaders() {
        relaxCounts();
        sweep.copyPrice = Sweep.FORBIDDEN;
        sweepUntilStable(Math.min(passes, 6));
    }

    @Override
    public void spreadLeaders() {
        Load count = objective.leaderCount;
        sweep.copyPrice = Sweep.FORBIDDEN;
        tightenCounts(
                () -> (objective.spreadsTopics && layout.sumTopicLeaderPenalties() > 0)
                        || (objective.needsExactLeaderCounts && count.penalty() > 0),
                strictness -> {
                    sweep.leaderSpreadMultiplier = Math.pow(STRICT_SPREAD_MULTIPLIER, strictness);
                    count.costMultiplier =
                            objective.needsExactLeaderCounts ? Search.countMultiplier(count, strictness) : 1;
                });
    }

    @Override
    public void evenOutTotals(Load count) {
        sweepUntilStable(count.penalty() > 0 ? 2 : 0);
    }

    /** Gives uneven counts their lowest cost, so that they may give way to disk usage and traffic. */
    private void relaxCounts() {
        sweep.replicaSpreadMultiplier = 1;
        sweep.allowedSurplusMultiplier = 0.2;
        sweep.leaderSpreadMultiplier = 1;
        // At the full weight of exact counts, small partitions would fill a broker before large ones are affordable.
        objective.replicaCount.costMultiplier = objective.needsExactReplicaCounts ? 0.1 : 1;
        objective.leaderCount.costMultiplier = 1;
    }

    /**
     * Raises the cost of uneven counts step by step, so that the changes that harm the other loads least are made first. Strictness rises
     * to 0.4 while counts are uneven, and then jumps to 1.
     *
     * @param setStrictness sets the multipliers for a strictness from 0 (relaxed) to 1 (counts come first)
     */
    private void tightenCounts(BooleanSupplier isUneven, DoubleConsumer setStrictness) {
        int steps = passes / 3;
        for (int step = 1; step <= steps && isUneven.getAsBoolean(); step++) {
            setStrictness.accept(0.4 * step / steps);
            sweep.improvePartitions(order, 0, order.length);
        }
        setStrictness.accept(1);
        sweepUntilStable(passes / 3);
    }

    /** Sweeps until a pass changes nothing, but at most {@code maxPasses} times. */
    private void sweepUntilStable(int maxPasses) {
        int changes = 1;
        for (int pass = 0; pass < maxPasses && changes > 0; pass++) {
            changes = sweep.improvePartitions(order, 0, order.length);
        }
    }
}
