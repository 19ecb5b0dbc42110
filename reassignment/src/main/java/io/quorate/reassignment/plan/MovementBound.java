// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.List;

/**
 * The number of replicas and bytes that a reassignment plan moves, with a lower bound for each. No plan that achieves the same balance can
 * move less than the lower bound. The bound is not always attainable, so even an optimal plan may exceed it.
 *
 * <p>The {@link PlacementStrategy} that you requested defines what "the same balance" means. By default, another plan has the same balance
 * if it spreads replicas over the brokers as evenly as this plan does, both for each topic and for all topics together. For the bound on
 * bytes, the other plan must also distribute disk usage as evenly.
 *
 * <p>{@link PlacementStrategy#TOTALS_ONLY} ignores individual topics, and compares only each broker's total replica count or total bytes,
 * depending on the {@link BalanceWeight}. With {@link BalanceWeight#COUNT}, the number of moves normally equals the lower bound. If the
 * plan still exceeds the bound at the {@linkplain ReassignmentRequest.Builder#searchSteps search limit}, the planner warns. The plan can
 * also exceed the bound without a warning, for example if free disk space or the limit of replicas per topic rules out a move.
 *
 * @param moves the number of replicas that are copied to another broker. With {@link ReassignmentGoal.EvenLogDirs}, this is the number of
 *     replicas that are copied to another log dir. A change of replica order is not counted
 * @param movesLowerBound a lower bound on the replicas moved by any plan with the same constraints and balance
 * @param bytes the bytes of the replicas that are copied, as far as sizes are known
 * @param bytesLowerBound a lower bound on the bytes moved by any plan with the same constraints and balance, or 0 if no bound was computed
 * @param proof where the bound comes from
 * @param cut the ids of the brokers that cause the bound, in ascending order, such as the overloaded brokers for {@link Proof#OVERFLOW};
 *     may be empty
 */
public record MovementBound(
        long moves, long movesLowerBound, long bytes, long bytesLowerBound, Proof proof, List<Integer> cut) {
    /** Where a lower bound comes from. */
    public enum Proof {
        /** The bound is the number of replicas that must leave their brokers, plus the number of new replicas. */
        FORCED,
        /** Brokers hold more than the balance allows: the excess must move off them. */
        OVERFLOW,
        /** Brokers hold less than the balance requires: the deficit must move to them. */
        UNDERFLOW,
        /**
         * The bound also counts the moves that are needed to balance groups of replicas (pools), not only each broker's total. A pool is a
         * rack if the {@link RackRule} determines each rack's replica count, or a topic if the plan spreads each topic evenly over the
         * brokers. For example, if one topic needs 3 moves to become even and another needs 2, the bound is at least 5 moves.
         */
        POOLS,
        /** The bound on moves is exact: a network flow algorithm has proven that no plan with the same balance needs fewer moves. */
        FLOW_DUAL
    }

    /** Copies the list of brokers. */
    public MovementBound {
        cut = List.copyOf(cut);
    }

    /** {@return the number of moves in excess of the lower bound; 0 if the plan is proven to be optimal} */
    public long gap() {
        return moves - movesLowerBound;
    }

    /** {@return the bound as one sentence} */
    public String describe() {
        return PlanDescription.describe(this);
    }
}
