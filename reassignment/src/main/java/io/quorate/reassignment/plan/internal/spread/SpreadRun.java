// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The steps of a search from one valid placement. */
final class SpreadRun {
    final Layout layout;
    final Objective objective;
    final Search search;
    final int[] order;
    private final MoveRules rules;

    /** {@code room} is for goals that relieve brokers: see {@link MoveRules}. */
    SpreadRun(ReplicaSlots slots, long @Nullable [] room) {
        this.layout = new Layout(slots);
        this.objective = new Objective(layout);
        this.order = Search.order(layout, objective);
        this.rules = new MoveRules(slots, room);
        this.search = Search.of(layout, objective, rules, order);
    }

    /** Changes leaders only. Empty if that is not worth it: the loads of this run are then those of a discarded placement. */
    Optional<ReplicaMap> reorder() {
        Imbalance before = Imbalance.ofLeaders(layout, objective);
        search.balanceLeaders();
        ReplicaMap after = finish();
        boolean isAsked = layout.task.request.goal() instanceof ReassignmentGoal.EvacuateLeadership;
        return isAsked || Imbalance.ofLeaders(layout, objective).isClearlyLessThan(before, order.length)
                ? Optional.of(after)
                : Optional.empty();
    }

    void moveReplicas() {
        search.balanceReplicas();
        Counted replicas = new Counted.Replicas(layout, objective, rules);
        chain(replicas, objective.evenReplicas);
        new Detours(layout, objective, replicas).remove();
    }

    private void chain(Counted counted, boolean evensTotals) {
        Chains chains = new Chains(layout, counted);
        if (objective.spreadsTopics) {
            chains.spreadTopics(order);
        }
        if (evensTotals) {
            search.evenTotals(counted.totals());
            chains.evenTotals(order);
        }
    }

    ReplicaMap finish() {
        ReplicaMap placed = layout.slots.result();
        if (layout.task.keepsOrder()) {
            return placed;
        }
        search.spreadLeaders();
        chain(new Counted.Leaders(layout, objective), objective.evenLeaders);
        ReplicaOrder lists = ReplicaOrder.of(placed);
        for (int partition : order) {
            lists.bringToFront(partition, layout.leader[partition]);
        }
        new FailoverOrder(layout, objective, lists).run(order);
        return layout.task.with(lists.firstSlot, lists.slots);
    }
}
