// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One search from one valid placement: it builds the search's state, and runs the replica phase and the leader phase.
 * {@link SpreadPlacement} creates a new run for each attempt, because a run changes its slots and loads in place. It has nothing to do with
 * the run that executes a plan.
 */
final class SpreadRun {
    final Layout layout;
    final Objective objective;
    final Search search;

    /** The indexes of the changeable partitions, in the order that {@link Search#order} gives them. */
    final int[] order;
    private final MoveRules rules;

    /**
     * Starts from slots in which every partition has all its replicas.
     *
     * @param roomBytes for goals that relieve brokers or disks, the bytes that each broker may still receive; otherwise null
     */
    SpreadRun(ReplicaSlots slots, long @Nullable [] roomBytes) {
        this.layout = new Layout(slots);
        this.objective = new Objective(layout);
        this.order = Search.order(layout, objective);
        this.rules = new MoveRules(slots, roomBytes);
        this.search = Search.of(layout, objective, rules, order);
    }

    /**
     * Changes leaders only. Returns empty if the gain is too small for a plan; the loads of this run then describe a discarded placement.
     * The result of {@code EvacuateLeadership} is always kept, because its purpose is not a better balance.
     */
    Optional<ReplicaMap> reorder() {
        Imbalance imbalanceBefore = Imbalance.ofLeaders(layout, objective);
        search.balanceLeaders();
        ReplicaMap after = finish();
        boolean isEvacuation = layout.task.request.goal() instanceof ReassignmentGoal.EvacuateLeadership;
        return isEvacuation || Imbalance.ofLeaders(layout, objective).isClearlyLessThan(imbalanceBefore, order.length)
                ? Optional.of(after)
                : Optional.empty();
    }

    /** The replica phase: single moves, then chains of moves, then the removal of detours. Leaders may change as well. */
    void moveReplicas() {
        search.balanceReplicas();
        Counted replicas = new Counted.Replicas(layout, objective, rules);
        balanceByChains(replicas, objective.evenReplicas);
        new Detours(layout, objective, replicas).remove();
    }

    /**
     * Spreads each topic by chains, if the strategy asks for it. Then evens out exact totals, by single changes first and by chains after.
     */
    private void balanceByChains(Counted balancedCount, boolean needsExactTotals) {
        Chains chainBalancer = new Chains(layout, balancedCount);
        if (objective.spreadsTopics) {
            chainBalancer.spreadTopics(order);
        }
        if (needsExactTotals) {
            search.evenTotals(balancedCount.totals());
            chainBalancer.evenTotals(order);
        }
    }

    /**
     * The leader phase: spreads the leaders, puts each at the front of its replica list, and orders the followers. Returns the resulting
     * cluster. For a goal that keeps the order of replicas, it returns the slots as they are.
     */
    ReplicaMap finish() {
        ReplicaMap placed = layout.slots.result();
        if (layout.task.keepsOrder()) {
            return placed;
        }
        search.spreadLeaders();
        balanceByChains(new Counted.Leaders(layout, objective), objective.evenLeaders);
        ReplicaOrder replicaLists = ReplicaOrder.of(placed);
        for (int partition : order) {
            replicaLists.bringToFront(partition, layout.leader[partition]);
        }
        new FailoverOrder(layout, objective, replicaLists).run(order);
        return layout.task.with(replicaLists.firstSlot, replicaLists.slots);
    }
}
