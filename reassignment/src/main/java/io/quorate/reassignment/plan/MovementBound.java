// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.List;

/**
 * How much a plan moves, and the least that any plan with the same balance could move.
 *
 * <p>The request's {@link PlacementStrategy} says which balance that is. By default it is each topic's spread and the brokers' replica
 * counts, and for the bytes also their disk usage. Such a bound is a sum that no plan can beat, and may be out of reach. With {@link
 * PlacementStrategy#TOTALS_ONLY} it is the brokers' totals alone, and by count the plan reaches it unless a warning says otherwise.
 *
 * @param moves replicas that are copied to a broker that had none of that partition, or, with {@link ReassignmentGoal.EvenLogDirs}, to
 *     another log dir; reordering does not count
 * @param movesLowerBound no plan that keeps the same rules and balance moves fewer replicas
 * @param bytes the bytes of the replicas that are copied, as far as sizes are known
 * @param bytesLowerBound no plan that keeps the same rules and balance moves fewer bytes; 0 where none was derived
 * @param proof where the bound comes from
 * @param cut the brokers that the proof refers to, in ascending order; may be empty
 */
public record MovementBound(
        long moves, long movesLowerBound, long bytes, long bytesLowerBound, Proof proof, List<Integer> cut) {
    /** Where a lower bound comes from. */
    public enum Proof {
        /** The sum of replicas that cannot stay where they are, and of new replicas. */
        FORCED,
        /** Brokers hold more than the balance allows: the excess must move off them. */
        OVERFLOW,
        /** Brokers hold less than the balance requires: the deficit must move to them. */
        UNDERFLOW,
        /** The same per rack, where racks force how many replicas each rack holds, or per topic, where topics are spread. */
        POOLS,
        /** The exact optimum of the flow problem; its dual is the proof. */
        FLOW_DUAL
    }

    /** Copies the cut. */
    public MovementBound {
        cut = List.copyOf(cut);
    }

    /** {@return how many more replicas are moved than the bound; 0 if the plan is proven to be optimal} */
    public long gap() {
        return moves - movesLowerBound;
    }

    /** {@return the bound as one sentence} */
    public String describe() {
        return PlanText.of(this);
    }
}
