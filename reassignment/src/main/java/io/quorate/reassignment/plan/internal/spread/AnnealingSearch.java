// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;

/** Runs {@link Sweep}s with a falling price of copies, and then with a rising cost of uneven counts. */
final class AnnealingSearch implements Search {
    private static final double LOW_PRICE = 0.02;
    private static final double LAST_PRICE = 0.002;
    private static final double FIRST_PRICE = 20;
    /** A small and busy partition is worth a far higher price per byte. */
    private static final double FIRST_PRICE_WITH_RATES = 100;

    private final int[] order;
    private final Layout layout;
    private final Objective objective;
    private final Sweep sweep;
    /** How many passes each phase may take: fewer in a large cluster, where single partitions matter less. */
    private final int passes;

    AnnealingSearch(Layout layout, Objective objective, Sweep sweep, int[] order) {
        this.layout = layout;
        this.objective = objective;
        this.sweep = sweep;
        this.order = order;
        int effort = objective.traffic.isEmpty() ? 1 : 3;
        this.passes = Math.max(10, Math.min(30, 200_000 * effort / Math.max(1, order.length)));
    }

    /** Moves replicas and leaders, those first that gain most for each byte copied. */
    @Override
    public void balanceReplicas() {
        double first = objective.traffic.isEmpty() ? FIRST_PRICE : FIRST_PRICE_WITH_RATES;
        relax();
        for (int pass = 0; pass < passes; pass++) {
            sweep.price = pass + 1 == passes ? LAST_PRICE : first * Math.pow(LOW_PRICE / first, (pass + 1.0) / passes);
            sweep.run(order, 0, order.length);
        }
        spreadReplicas();
        if (objective.evenReplicas
                && layout.task.request.movement() == MovementPolicy.FULL_BALANCE
                && Imbalance.isNoticeable(objective.disk)) {
            // Exact counts may have unbalanced the disks, which a second plan would otherwise repair.
            relax();
            repeat(passes / 5);
            spreadReplicas();
        }
    }

    private void spreadReplicas() {
        Load count = objective.replicaCount;
        objective.capNewBrokers();
        sweep.surplusSpread = 2;
        tighten(
                () -> (objective.spreadsTopics && layout.replicaPenalty() > 0)
                        || (objective.evenReplicas && count.penalty() > 0),
                hardness -> {
                    sweep.replicaSpread = Math.pow(SPREAD_FIRST, hardness);
                    count.boost = objective.evenReplicas ? Search.boost(count, hardness) : 1;
                });
    }

    @Override
    public void balanceLeaders() {
        relax();
        sweep.price = Sweep.NEVER;
        repeat(Math.min(passes, 6));
    }

    @Override
    public void spreadLeaders() {
        Load count = objective.leaderCount;
        sweep.price = Sweep.NEVER;
        tighten(
                () -> (objective.spreadsTopics && layout.leaderPenalty() > 0)
                        || (objective.evenLeaders && count.penalty() > 0),
                hardness -> {
                    sweep.leaderSpread = Math.pow(SPREAD_FIRST, hardness);
                    count.boost = objective.evenLeaders ? Search.boost(count, hardness) : 1;
                });
    }

    @Override
    public void evenTotals(Load count) {
        repeat(count.penalty() > 0 ? 2 : 0);
    }

    private void relax() {
        sweep.replicaSpread = 1;
        sweep.surplusSpread = 0.2;
        sweep.leaderSpread = 1;
        // Or small partitions would fill a broker before the large ones are affordable.
        objective.replicaCount.boost = objective.evenReplicas ? 0.1 : 1;
        objective.leaderCount.boost = 1;
    }

    /** Raises the cost of uneven counts step by step, so that the changes that harm the other loads least are made first. */
    private void tighten(BooleanSupplier isUneven, DoubleConsumer setHardness) {
        int steps = passes / 3;
        for (int step = 1; step <= steps && isUneven.getAsBoolean(); step++) {
            setHardness.accept(0.4 * step / steps);
            sweep.run(order, 0, order.length);
        }
        setHardness.accept(1);
        repeat(passes / 3);
    }

    private void repeat(int most) {
        int changes = 1;
        for (int pass = 0; pass < most && changes > 0; pass++) {
            changes = sweep.run(order, 0, order.length);
        }
    }
}
