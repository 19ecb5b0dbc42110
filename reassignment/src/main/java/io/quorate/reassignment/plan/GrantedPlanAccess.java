// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.reassignment.plan.internal.access.SlotArrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Lets the module's other packages store and rebuild plans, by forwarding to code that is package-private here. {@link PlanAccess}
 * describes each method, and {@link ReassignmentPlan} registers the only instance.
 */
final class GrantedPlanAccess extends PlanAccess {
    @Override
    public ReplicaMap newReplicaMap(
            List<PlacementBroker> brokers,
            List<ReplicaMap.Topic> topics,
            SlotArrays slots,
            long[] sizes,
            BitSet ledByLeavingReplica) {
        return new ReplicaMap(brokers, topics, slots, sizes, ledByLeavingReplica);
    }

    @Override
    public String forJournal(ReassignmentPlan plan, Map<String, String> additionalFields) {
        return StoredPlan.forJournal(plan, additionalFields);
    }

    @Override
    public ReassignmentPlan restore(
            String json,
            ClusterState state,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        return StoredPlan.restore(json, state, oldestRecords);
    }

    @Override
    public ReassignmentPlan resume(
            String json, List<PartitionMove> moves, Map<String, Uuid> topicIds, ClusterState state) {
        return StoredPlan.resume(json, moves, topicIds, state);
    }

    @Override
    public List<LogDirMove> logDirMoves(String json) {
        return StoredPlan.logDirMoves(json);
    }

    @Override
    public String goalName(ReassignmentPlan plan) {
        return StoredPlan.goalName(plan);
    }

    @Override
    public Set<Integer> brokers(ReassignmentPlan plan) {
        return StoredPlan.brokers(plan);
    }
}
