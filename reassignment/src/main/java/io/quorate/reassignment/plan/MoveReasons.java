// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;

/**
 * Finds why each changed partition of a plan changes: the first {@link MoveReason} that applies. It compares the placements before and
 * after, so it works for every algorithm and for stored plans. {@link PlanAssembly} and {@link StoredPlan} call it.
 */
final class MoveReasons {
    private static final List<MoveReason> ALL = List.of(MoveReason.values());

    private final ReplicaMap before;
    private final ReplicaMap after;
    private final ReassignmentRequest request;
    private final Set<Integer> leaving;
    private final Set<Integer> arriving;

    private MoveReasons(ReplicaMap before, ReplicaMap after, ReassignmentRequest request) {
        this.before = before;
        this.after = after;
        this.request = request;
        this.leaving = BrokerRoles.leavingNodeIds(before, request.goal());
        this.arriving = request.goal() instanceof ReassignmentGoal.AddBrokers add ? add.brokers() : Set.of();
    }

    @SuppressWarnings("EnumOrdinal") // one byte for each partition, and never stored
    static List<MoveReason> forChangedPartitions(
            ReplicaMap before, ReplicaMap after, int[] changed, ReassignmentRequest request) {
        MoveReasons reasons = new MoveReasons(before, after, request);
        byte[] reasonIndexes = new byte[changed.length];
        for (int i = 0; i < reasonIndexes.length; i++) {
            reasonIndexes[i] = (byte) ALL.indexOf(reasons.reasonFor(changed[i]));
        }
        return new Reasons(reasonIndexes);
    }

    /** A list of reasons that takes one byte for each partition. */
    private static final class Reasons extends AbstractList<MoveReason> implements RandomAccess {
        /** By position in the plan's moves: the index of the reason in {@code ALL}. */
        private final byte[] indexes;

        Reasons(byte[] indexes) {
            this.indexes = indexes;
        }

        @Override
        public MoveReason get(int index) {
            return ALL.get(indexes[index]);
        }

        @Override
        public int size() {
            return indexes.length;
        }
    }

    private MoveReason reasonFor(int partition) {
        if (request.goal() instanceof ReassignmentGoal.ExplicitTarget) {
            return MoveReason.EXPLICIT;
        }
        if (losesReplicaOnLeavingOrOfflineBroker(partition)) {
            return MoveReason.BROKER_LEAVES;
        }
        int factorChange = after.replicationFactor(partition) - before.replicationFactor(partition);
        if (factorChange != 0) {
            return factorChange > 0 ? MoveReason.REPLICATION_FACTOR_RAISED : MoveReason.REPLICATION_FACTOR_LOWERED;
        }
        if (request.racks() != RackRule.IGNORE
                && countPairsInSameRack(before, partition) > countPairsInSameRack(after, partition)) {
            return MoveReason.RACKS;
        }
        MoveReason reason = MoveReason.LEADERSHIP;
        for (int slot = after.firstSlot(partition); slot < after.firstSlot(partition + 1); slot++) {
            if (!ReplicaHealth.holdsReplica(before, partition, after.brokerAt(slot))) {
                if (arriving.contains(after.brokers().get(after.brokerAt(slot)).id())) {
                    return MoveReason.NEW_BROKER;
                }
                reason = MoveReason.BALANCE;
            }
        }
        return reason;
    }

    /** Whether a replica is gone from a broker that the goal empties, or that is offline. */
    private boolean losesReplicaOnLeavingOrOfflineBroker(int partition) {
        for (int slot = before.firstSlot(partition); slot < before.firstSlot(partition + 1); slot++) {
            PlacementBroker broker = before.brokers().get(before.brokerAt(slot));
            if ((broker.status() == PlacementBroker.Status.OFFLINE || leaving.contains(broker.id()))
                    && !ReplicaHealth.holdsReplica(after, partition, before.brokerAt(slot))) {
                return true;
            }
        }
        return false;
    }

    /** Counts the pairs of a partition's replicas that share a rack. Brokers without a rack count as one rack. */
    private static int countPairsInSameRack(ReplicaMap map, int partition) {
        int pairs = 0;
        for (int slot = map.firstSlot(partition) + 1; slot < map.firstSlot(partition + 1); slot++) {
            for (int other = map.firstSlot(partition); other < slot; other++) {
                String rack = map.brokers().get(map.brokerAt(slot)).rack();
                String otherRack = map.brokers().get(map.brokerAt(other)).rack();
                pairs += rack == null ? (otherRack == null ? 1 : 0) : (rack.equals(otherRack) ? 1 : 0);
            }
        }
        return pairs;
    }
}
