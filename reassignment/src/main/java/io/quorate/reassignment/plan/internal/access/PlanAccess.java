// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.access;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.lang.invoke.MethodHandles;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Gives the other packages of this module what is package-private in {@code plan}: {@code StoredPlan}, and the constructor of maps. */
public abstract class PlanAccess {
    private static volatile @Nullable PlanAccess registered;

    /** Called once, when {@link ReassignmentPlan} is initialized. */
    public static void register(PlanAccess access) {
        registered = access;
    }

    public static PlanAccess get() {
        try {
            var _ = MethodHandles.lookup().ensureInitialized(ReassignmentPlan.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("ReassignmentPlan is not public", e);
        }
        return Objects.requireNonNull(registered);
    }

    /** Returns a map that owns the given arrays; for {@link ReplicaMapBuilder}. */
    public abstract ReplicaMap newReplicaMap(
            List<PlacementBroker> brokers,
            List<ReplicaMap.Topic> topics,
            SlotArrays slots,
            long[] sizes,
            BitSet ledByLeavingReplica);

    /** Returns the JSON that a journal stores beside the plan's moves, with the given additional fields. */
    public abstract String forJournal(ReassignmentPlan plan, Map<String, String> additionalFields);

    /** Rebuilds a plan from its ticket, and checks it against the cluster. */
    public abstract ReassignmentPlan restore(
            String json,
            ClusterState state,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords);

    /** Rebuilds the plan of a run that has started, from its moves and the JSON of {@link #forJournal}. */
    public abstract ReassignmentPlan resume(
            String json, List<PartitionMove> moves, Map<String, Uuid> topicIds, ClusterState state);

    /** Returns the moves between log dirs in the JSON of {@link #forJournal}. */
    public abstract List<LogDirMove> logDirMoves(String json);

    /** Returns the name of the plan's goal in tickets, journals and claims. */
    public abstract String goalName(ReassignmentPlan plan);

    /** Returns the ids of all brokers that appear in the plan's moves or in its goal. */
    public abstract Set<Integer> brokers(ReassignmentPlan plan);
}
