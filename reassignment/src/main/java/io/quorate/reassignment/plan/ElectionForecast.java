// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Predicts the elections of a plan's run from the current leaders, which a {@link ReplicaMap} does not have. {@link ClusterReading} adds
 * them to a finished plan, with warnings about preferred leaders that will not lead. The run decides again which elections it needs.
 */
final class ElectionForecast {
    private final ReassignmentPlan plan;
    private final ReassignmentGoal goal;
    private final IntStream.Builder partitionsToElect = IntStream.builder();
    /** The partitions whose preferred leader should be elected, but is out of sync. */
    private int outOfSyncCount;
    /** The partitions that keep their current leader although the preferred one is in sync, because the plan asks for no election. */
    private int unelectedCount;

    private ElectionForecast(ReassignmentPlan plan) {
        this.plan = plan;
        this.goal = plan.request().goal();
    }

    static ReassignmentPlan addTo(ReassignmentPlan plan, ClusterState state) {
        if (!plan.isExecutable()) {
            return plan;
        }
        ElectionForecast elections = new ElectionForecast(plan);
        for (ReplicaMap.Topic topic : plan.before().topics()) {
            if (plan.request().inScope(topic.name())) {
                Topic observed = state.topic(topic.name()).orElseThrow();
                for (int partitionNumber = 0; partitionNumber < topic.partitionCount(); partitionNumber++) {
                    elections.classifyPartition(observed, partitionNumber, topic.firstPartition() + partitionNumber);
                }
            }
        }
        return plan.withElections(elections.partitionsToElect.build().toArray())
                .withWarningsFirst(elections.warnings());
    }

    /**
     * Decides whether a partition gets an election. It needs one if its preferred leader does not lead, and either the plan changes the
     * preferred leader, the goal is {@code BalanceLeaders}, or the goal evacuates the current leader. A pinned partition gets none.
     *
     * @param partitionNumber the partition's number within its topic
     * @param partition its index in the replica map
     */
    private void classifyPartition(Topic topic, int partitionNumber, int partition) {
        int leader = topic.leader(partitionNumber);
        int preferred = preferredLeader(plan.after(), partition);
        if (leader == preferred || plan.request().isPinned(topic.name(), partitionNumber)) {
            return;
        }
        boolean wantsElection = preferred != preferredLeader(plan.before(), partition)
                || goal instanceof ReassignmentGoal.BalanceLeaders
                || (goal instanceof ReassignmentGoal.EvacuateLeadership evacuate
                        && evacuate.brokers().contains(leader));
        // A new replica is in sync when its move ends.
        boolean inSync = topic.isInSync(partitionNumber, preferred)
                || !plan.before().replicas(partition).contains(preferred);
        if (wantsElection && inSync) {
            partitionsToElect.add(partition);
        } else if (wantsElection) {
            outOfSyncCount++;
        } else if (inSync && plan.after().replicas(partition).contains(leader)) {
            unelectedCount++;
        }
    }

    private static int preferredLeader(ReplicaMap map, int partition) {
        return map.brokers().get(map.brokerAt(map.firstSlot(partition))).id();
    }

    private List<PlanWarning> warnings() {
        List<PlanWarning> warnings = new ArrayList<>();
        if (outOfSyncCount > 0 && !PlacementTask.mayCopyReplicas(plan.request())) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.OFFLINE,
                    "The preferred leader of " + Text.count(outOfSyncCount, "partition")
                            + " is out of sync, and cannot be elected. Let it catch up, and plan again."));
        }
        if (unelectedCount > 0 && goal instanceof ReassignmentGoal.Rebalance) {
            warnings.add(
                    new PlanWarning(
                            PlanWarning.Kind.BALANCE,
                            Text.count(unelectedCount, "partition keeps", "partitions keep")
                                    + " a leader other than the preferred one. Elect the preferred leaders with the goal BalanceLeaders."));
        }
        return warnings;
    }
}
