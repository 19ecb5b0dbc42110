// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.BitSet;
import java.util.List;

/**
 * Translates a request into the input of {@link LeaderBalance}: which brokers may lead, and which partitions may be reordered.
 * {@code ReassignmentPlanner} calls it when it plans by totals: {@link #place} for the goals that only reorder replicas, and {@link #balanceAfterMoves}
 * for those that move them. Frozen partitions are never reordered.
 */
public final class LeaderGoals {
    private LeaderGoals() {}

    /**
     * Plans {@code BalanceLeaders} or {@code EvacuateLeadership}. An evacuation reorders only the partitions whose preferred leader is one
     * of the named brokers, and gives those brokers no leadership.
     */
    public static Placement place(PlacementTask task) {
        ReplicaOrder order = ReplicaOrder.of(task.cluster);
        boolean[] mayLead = brokersThatMayLead(task);
        if (task.request.goal() instanceof ReassignmentGoal.EvacuateLeadership evacuate) {
            BitSet notToReorder = (BitSet) task.frozen.clone();
            evacuate.brokers().forEach(node -> mayLead[task.cluster.brokerIndex(node)] = false);
            for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
                int leader = task.cluster.brokers().get(order.leader(partition)).id();
                if (!evacuate.brokers().contains(leader)) {
                    notToReorder.set(partition);
                }
            }
            LeaderBalance.evacuate(order, mayLead, task.capacity, notToReorder);
        } else {
            LeaderBalance.balance(order, mayLead, task.capacity, task.frozen);
        }
        return new Placement(
                task.clusterWithReplicas(order.firstSlot, order.brokerAt), Placement.NO_MOVES, List.of(), List.of());
    }

    /**
     * Balances the leaders of a placement whose replicas have been moved. The movement policy decides which partitions may be reordered:
     *
     * <ul>
     *   <li>{@link MovementPolicy#FULL_BALANCE}: all of them;
     *   <li>{@link MovementPolicy#NEW_BROKERS_ONLY}: those that got a new replica;
     *   <li>{@link MovementPolicy#FORCED_ONLY}: those whose preferred leader the moves have changed.
     * </ul>
     *
     * <p>Returns the placement unchanged if it has problems, or if the goal keeps the order: the replacement of a broker leads what that
     * broker led, and a change of the replication factor leaves the leaders alone.
     */
    public static Placement balanceAfterMoves(PlacementTask task, Placement placement) {
        if (task.keepsReplicaOrder() || !placement.problems().isEmpty()) {
            return placement;
        }
        ReplicaOrder order = ReplicaOrder.afterMoves(task.cluster, placement.after());
        LeaderBalance.balance(
                order, brokersThatMayLead(task), task.capacity, partitionsNotToReorder(task, placement.after()));
        return new Placement(
                task.clusterWithReplicas(order.firstSlot, order.brokerAt),
                placement.bound(),
                placement.warnings(),
                List.of());
    }

    private static boolean[] brokersThatMayLead(PlacementTask task) {
        boolean[] mayLead = new boolean[task.brokerCount()];
        for (int broker = 0; broker < mayLead.length; broker++) {
            mayLead[broker] = task.mayLead(broker);
        }
        return mayLead;
    }

    /** The frozen partitions, and those that the movement policy does not allow to be reordered after the moves. */
    private static BitSet partitionsNotToReorder(PlacementTask task, ReplicaMap after) {
        BitSet notToReorder = (BitSet) task.frozen.clone();
        MovementPolicy movement = task.request.movement();
        for (int partition = 0; partition < after.partitionCount(); partition++) {
            int leader = after.brokerAt(after.firstSlot(partition));
            boolean affectedByMoves = movement == MovementPolicy.FORCED_ONLY
                    ? leader != task.cluster.brokerAt(task.cluster.firstSlot(partition))
                    : ReplicaHealth.hasNewReplica(task.cluster, after, partition);
            if (!affectedByMoves && movement != MovementPolicy.FULL_BALANCE) {
                notToReorder.set(partition);
            }
        }
        return notToReorder;
    }
}
