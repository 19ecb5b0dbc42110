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

    /** The indexes of the changeable partitions, in the order that {@link Search#visitOrder} gives them. */
    final int[] visitOrder;

    private final MoveRules rules;

    /**
     * Starts from slots in which every partition has all its replicas.
     *
     * @param roomBytes for goals that relieve brokers or disks, the bytes that each broker may still receive; otherwise null
     */
    SpreadRun(ReplicaSlots slots, long @Nullable [] roomBytes) {
        this.layout = new Layout(slots);
        this.objective = new Objective(layout);
        this.visitOrder = Search.visitOrder(layout, objective);
        this.rules = new MoveRules(slots, roomBytes);
        this.search = Search.forClusterSize(layout, objective, rules, visitOrder);
    }

    /**
     * Changes leaders only. Returns empty if the gain is too small for a plan; the loads of this run then describe a discarded placement.
     * The result of {@code EvacuateLeadership} is always kept, because its purpose is not a better balance.
     */
    Optional<ReplicaMap> balanceLeadersOnly() {
        Imbalance imbalanceBefore = Imbalance.ofLeaders(layout, objective);
        search.balanceLeaders();
        ReplicaMap after = chooseLeadersAndFinish();
        boolean isEvacuation = layout.task.request.goal() instanceof ReassignmentGoal.EvacuateLeadership;
        return isEvacuation
                        || Imbalance.ofLeaders(layout, objective).isClearlyLessThan(imbalanceBefore, visitOrder.length)
                ? Optional.of(after)
                : Optional.empty();
    }

    /** The replica phase: single moves, then chains of moves, then the removal of detours. Leaders may change as well. */
    void moveReplicas() {
        search.balanceReplicas();
        BalancedCount replicas = new BalancedCount.Replicas(layout, objective, rules);
        balanceByChains(replicas, objective.needsExactReplicaCounts);
        new Detours(layout, objective, replicas).removeDetours();
    }

    /**
     * Spreads each topic by chains, if the strategy asks for it. Then evens out exact totals, by single changes first and by chains after.
     */
    private void balanceByChains(BalancedCount balancedCount, boolean needsExactTotals) {
        ChainBalancer chainBalancer = new ChainBalancer(layout, balancedCount);
        if (objective.spreadsTopics) {
            chainBalancer.spreadTopics(visitOrder);
        }
        if (needsExactTotals) {
            search.evenOutTotals(balancedCount.totals());
            chainBalancer.evenOutTotals(visitOrder);
        }
    }

    /**
     * The leader phase: spreads the leaders, puts each at the front of its replica list, and orders the followers. Returns the resulting
     * cluster. For a goal that keeps the order of replicas, it returns the slots as they are.
     */
    ReplicaMap chooseLeadersAndFinish() {
        ReplicaMap placed = layout.slots.toReplicaMap();
        if (layout.task.keepsReplicaOrder()) {
            return placed;
        }
        search.spreadLeaders();
        balanceByChains(new BalancedCount.Leaders(layout, objective), objective.needsExactLeaderCounts);
        ReplicaOrder replicaLists = ReplicaOrder.of(placed);
        for (int partition : visitOrder) {
            replicaLists.bringToFront(partition, layout.leader[partition]);
        }
        new FailoverOrder(layout, objective, replicaLists).reorderFollowers(visitOrder);
        return layout.task.clusterWithReplicas(replicaLists.firstSlot, replicaLists.brokerAt);
    }
}
