// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.GoalKind;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Refuses moves that could neither complete nor be cancelled. {@link ClusterReading} calls it for a finished plan.
 *
 * <p>Before Kafka 4.3, a move waits for the offline replicas that stay (KAFKA-15665), and below {@code min.insync.replicas} it cannot be
 * cancelled either (KAFKA-14424). If their broker never returns, no later plan ends the move.
 */
final class StuckMoves {
    /** The level of {@code metadata.version} 4.3-IV0. */
    private static final int METADATA_VERSION_4_3 = 30;

    private StuckMoves() {}

    /**
     * Returns one problem for each offline broker that keeps a replica in such a move. Only the goals that empty brokers, or that repair
     * log dirs or racks, are checked.
     */
    static List<PlanProblem> findProblems(ReassignmentPlan plan, ClusterState state) {
        ReplicaMap before = plan.before();
        ReassignmentGoal goal = plan.request().goal();
        boolean repairs = GoalKind.of(goal) == GoalKind.REPAIR;
        if ((!repairs && BrokerRoles.leavingNodeIds(before, goal).isEmpty())
                || BrokerRelease.finalizedMetadataVersion(state.features()) >= METADATA_VERSION_4_3) {
            return List.of();
        }
        Map<Integer, PlanProblem> problems = new TreeMap<>();
        for (int partition : before.changed(plan.after())) {
            List<Integer> to = plan.after().replicas(partition);
            long inSync = IntStream.range(before.firstSlot(partition), before.firstSlot(partition + 1))
                    .filter(slot ->
                            before.isInSync(slot) && !ReplicaHealth.isBrokerOffline(before, before.brokerAt(slot)))
                    .count();
            int minIsr = state.minInSyncReplicas(before.name(partition).topic()).orElse(to.size());
            // A move gets stuck only if it starts, which needs an in-sync replica to copy from, if the partition is
            // below min.insync.replicas, and if the move adds a replica.
            if (inSync > 0 && inSync < minIsr && !before.replicas(partition).containsAll(to)) {
                String reason = "is offline and keeps a replica of " + before.name(partition) + ", which is below"
                        + " min.insync.replicas. Before Kafka 4.3, its move could neither complete nor be cancelled. Start"
                        + " the broker, or name all lost brokers in one Decommission.";
                to.stream()
                        .filter(node -> ReplicaHealth.isBrokerOffline(before, before.brokerIndex(node)))
                        .forEach(node -> problems.putIfAbsent(node, new PlanProblem.UnusableBroker(node, reason)));
            }
        }
        return List.copyOf(problems.values());
    }
}
