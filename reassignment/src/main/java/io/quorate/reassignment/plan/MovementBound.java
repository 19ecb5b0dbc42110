// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.List;

/**
 * How much a plan moves, and the least that any plan with the same balance could move.
 *
 * <p>The request's {@link PlacementStrategy} defines the balance. By default, the balance covers the spread of each topic and the replica
 * count of each broker; the bound on bytes also covers the brokers' disk usage. No plan can move less than this bound, but even the best
 * plan may have to move more. With {@link PlacementStrategy#TOTALS_ONLY}, the balance covers only each broker's total. A plan that balances
 * these totals by replica count reaches the bound, unless a warning says otherwise.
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
        /**
         * The excess or deficit is counted per rack if the rack rule fixes each rack's replica count, or per topic if topics are spread.
         */
        POOLS,
        /** The bound is the exact optimum of the placement as a network flow problem. The dual solution proves it. */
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
