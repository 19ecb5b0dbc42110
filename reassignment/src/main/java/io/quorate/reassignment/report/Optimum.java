// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.internal.placement.GoalKind;

/**
 * Compares the amount that a plan copies with the lower bound, in the unit that the plan balances: replicas or bytes. Used by
 * {@link PlanSummary}, {@link PlanPage} and {@link PlanText}.
 *
 * @param inBytes whether the amounts are bytes rather than replicas
 * @param moved what the plan copies
 * @param least the lower bound for any equally balanced plan
 * @param strategy which balance the bound is for
 */
record Optimum(boolean inBytes, long moved, long least, PlacementStrategy strategy) {
    /** Sums of bytes are rounded, and partitions are not divisible: less than this is no difference. */
    private static final double NEGLIGIBLE = 1e-4;

    static Optimum of(ReassignmentPlan plan) {
        MovementBound bound = plan.bound();
        PlacementStrategy strategy = GoalKind.of(plan.request().goal()).usesStrategy()
                ? plan.request().strategy()
                : PlacementStrategy.TOTALS_ONLY;
        boolean inBytes = plan.request().weight() == BalanceWeight.BYTES
                || (strategy == PlacementStrategy.TRAFFIC_ONLY && bound.bytes() > 0);
        return inBytes
                ? new Optimum(true, bound.bytes(), bound.bytesLowerBound(), strategy)
                : new Optimum(false, bound.moves(), bound.movesLowerBound(), strategy);
    }

    /**
     * Whether the plan exceeds the lower bound in a way that deserves attention. Only {@code TOTALS_ONLY} counts: the bounds of the other
     * strategies are sums, and there may be no plan that reaches them.
     */
    boolean fallsShort() {
        return strategy == PlacementStrategy.TOTALS_ONLY && !isReached();
    }

    long gap() {
        return moved - least;
    }

    boolean isReached() {
        return gap() == 0 || (inBytes && gap() <= least * NEGLIGIBLE);
    }

    String words(long amount) {
        return inBytes ? Text.bytes(amount) : Numbers.count(amount);
    }

    /** How little the plan copies, in a sentence. */
    String describe() {
        String thing = inBytes ? "bytes" : "replicas";
        String under = "with the same rules and the same "
                + switch (strategy) {
                    case SPREAD_TOPICS -> "spread of topics and load";
                    case TOTALS_ONLY -> "balance of " + thing;
                    case TRAFFIC_ONLY -> "balance of traffic, replica counts and disks";
                };
        if (isReached()) {
            return "Proven minimal" + (gap() == 0 ? "" : " to within 0.01 %") + ": no plan " + under + " moves fewer "
                    + thing + ".";
        }
        return least == 0
                ? "No lower bound is known for the " + thing + " that a plan " + under + " moves."
                : "No plan " + under + " moves fewer than " + words(least) + "; this one moves " + words(gap())
                        + " more (" + Numbers.percent((double) gap() / least) + ").";
    }
}
