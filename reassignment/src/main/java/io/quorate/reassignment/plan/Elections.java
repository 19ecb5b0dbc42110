// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Predicts the elections of a plan's run from the current leaders, which a {@link ReplicaMap} does not have. */
final class Elections {
    private final ReassignmentPlan plan;
    private final ReassignmentGoal goal;
    private final IntStream.Builder due = IntStream.builder();
    private int outOfSync;
    private int unelected;

    private Elections(ReassignmentPlan plan) {
        this.plan = plan;
        this.goal = plan.request().goal();
    }

    static ReassignmentPlan addTo(ReassignmentPlan plan, ClusterState state) {
        if (!plan.isExecutable()) {
            return plan;
        }
        Elections elections = new Elections(plan);
        for (ReplicaMap.Topic topic : plan.before().topics()) {
            if (plan.request().inScope(topic.name())) {
                Topic observed = state.topic(topic.name()).orElseThrow();
                for (int index = 0; index < topic.partitionCount(); index++) {
                    elections.add(observed, index, topic.firstPartition() + index);
                }
            }
        }
        return plan.withElections(elections.due.build().toArray()).withWarnings(elections.warnings());
    }

    private void add(Topic topic, int index, int partition) {
        int leader = topic.leader(index);
        int preferred = preferred(plan.after(), partition);
        if (leader == preferred || plan.request().isPinned(topic.name(), index)) {
            return;
        }
        boolean wanted = preferred != preferred(plan.before(), partition)
                || goal instanceof ReassignmentGoal.BalanceLeaders
                || (goal instanceof ReassignmentGoal.EvacuateLeadership evacuate
                        && evacuate.brokers().contains(leader));
        // A new replica is in sync when its move ends.
        boolean inSync = topic.isInSync(index, preferred)
                || !plan.before().replicas(partition).contains(preferred);
        if (wanted && inSync) {
            due.add(partition);
        } else if (wanted) {
            outOfSync++;
        } else if (inSync && plan.after().replicas(partition).contains(leader)) {
            unelected++;
        }
    }

    private static int preferred(ReplicaMap map, int partition) {
        return map.brokers().get(map.brokerAt(map.firstSlot(partition))).id();
    }

    private List<PlanWarning> warnings() {
        List<PlanWarning> warnings = new ArrayList<>();
        if (outOfSync > 0 && !ClusterReading.copies(plan.request())) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.OFFLINE,
                    "The preferred leader of " + Text.count(outOfSync, "partition")
                            + " is out of sync, and cannot be elected. Let it catch up, and plan again."));
        }
        if (unelected > 0 && goal instanceof ReassignmentGoal.Rebalance) {
            warnings.add(
                    new PlanWarning(
                            PlanWarning.Kind.BALANCE,
                            Text.count(unelected, "partition keeps", "partitions keep")
                                    + " a leader other than the preferred one. Elect the preferred leaders with the goal BalanceLeaders."));
        }
        return warnings;
    }
}
