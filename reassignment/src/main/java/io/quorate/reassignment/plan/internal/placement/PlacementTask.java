// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.BitSet;
import java.util.function.BiFunction;

/**
 * A request applied to one cluster, as arrays: which brokers keep and receive replicas, which partitions are frozen, how many replicas each
 * should have, and which caps apply. The package description defines these terms, and {@link BrokerRoles} has the rules for brokers.
 *
 * <p>The planner creates one task for a plan, except for an explicit target and for moves between log dirs. The algorithms only read it:
 * everything that changes is in {@link ReplicaSlots}.
 */
public final class PlacementTask {
    /** Stands for "no limit" in {@link #topicCap} and {@link #brokerCap}. */
    public static final int NO_CAP = Integer.MAX_VALUE;

    /** The cluster before any move. */
    public final ReplicaMap cluster;

    public final ReassignmentRequest request;

    /** Indexed by broker: its rack. All brokers are in rack 0 if the request ignores racks, or no broker has one. */
    public final int[] rackOf;

    public final int rackCount;

    /** Indexed by broker: whether its replicas may stay. If not, all but its frozen replicas become holes. */
    public final boolean[] keeps;

    /** Indexed by broker: whether it may get new replicas. A broker that receives also keeps. */
    public final boolean[] receives;

    /** Indexed by broker: its relative size, which is 1 for a standard broker. */
    public final double[] capacity;

    /** Indexed by broker: the broker that replaces it, or -1 if there is none. */
    public final int[] substituteOf;

    /** Indexed by partition: whether it must stay as it is. */
    public final BitSet frozen;

    /** Indexed by partition: how many replicas it should have. A frozen partition keeps its current number. */
    public final int[] targetFactor;

    /** Whether the goal is {@code ChangeReplicationFactor}. */
    public final boolean changesFactor;

    /** The most replicas of one topic that a broker may hold. */
    public final int topicCap;

    /** The most replicas that a broker may hold in total. */
    public final int brokerCap;

    /** Indexed by the slots of {@link #cluster}: whether the replica is replaced because its log dir has failed. */
    final BitSet lostSlots = new BitSet();

    private final BiFunction<int[], int[], ReplicaMap> mapFactory;

    /**
     * Translates the request.
     *
     * @param mapFactory builds the same cluster with other replicas, for {@link #clusterWithReplicas}. It is passed in because only the package of
     *     {@link ReplicaMap} can do that
     */
    public PlacementTask(
            ReplicaMap cluster, ReassignmentRequest request, BiFunction<int[], int[], ReplicaMap> mapFactory) {
        this.mapFactory = mapFactory;
        this.cluster = cluster;
        this.request = request;
        BrokerRoles roles = BrokerRoles.of(cluster, request);
        this.rackOf = roles.rackOf();
        this.rackCount = roles.rackCount();
        this.keeps = roles.keeps();
        this.receives = roles.receives();
        this.capacity = roles.capacity();
        this.substituteOf = roles.substituteOf();
        this.changesFactor = request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor;
        this.frozen = new BitSet(cluster.partitionCount());
        this.targetFactor = new int[cluster.partitionCount()];
        markFrozenAndSetFactors();
        this.topicCap = request.limits().replicasPerTopicAndBroker().orElse(NO_CAP);
        this.brokerCap = request.limits().replicasPerBroker().orElse(NO_CAP);
    }

    /**
     * Sets each partition's target factor, marks the lost replicas, and freezes a partition in these cases:
     *
     * <ul>
     *   <li>It is pinned, or its topic is out of scope.
     *   <li>The goal changes factors but names none for its topic, or the partition has that factor already and only forced moves are
     *       allowed.
     *   <li>The goal is {@code RepairLogDirs}, and the partition has no lost replica.
     * </ul>
     */
    private void markFrozenAndSetFactors() {
        boolean replacesFailed = repairsLogDirs()
                || (request.goal() instanceof ReassignmentGoal.Rebalance
                        && request.movement() == MovementPolicy.FULL_BALANCE
                        && request.strategy() != PlacementStrategy.TOTALS_ONLY);
        for (ReplicaMap.Topic topic : cluster.topics()) {
            int from = topic.firstPartition();
            int to = from + topic.partitionCount();
            // 0 means that the goal names no factor for this topic.
            int requestedFactor = request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change
                    ? change.factorOf(topic.name())
                    : 0;
            boolean outOfScope = !request.inScope(topic.name()) || (changesFactor && requestedFactor == 0);
            for (int partition = from; partition < to; partition++) {
                int currentFactor = cluster.replicationFactor(partition);
                boolean stays = outOfScope
                        || (changesFactor
                                && requestedFactor == currentFactor
                                && request.movement() == MovementPolicy.FORCED_ONLY)
                        || request.isPinned(topic.name(), partition - from);
                boolean hasLostReplica = replacesFailed && !stays && markLostReplicas(partition);
                frozen.set(partition, stays || (repairsLogDirs() && !hasLostReplica));
                targetFactor[partition] = stays || requestedFactor == 0 ? currentFactor : requestedFactor;
            }
        }
    }

    /**
     * Returns whether the goal is {@code RepairLogDirs}. A rebalance can also replace failed replicas: see {@link #replacesFailedReplicas}.
     */
    public boolean repairsLogDirs() {
        return request.goal() instanceof ReassignmentGoal.RepairLogDirs;
    }

    /**
     * Returns whether a replica is moved for the sole purpose of spreading its partition over racks. A relief never does that. With
     * {@code FORCED_ONLY}, neither does a change of the factor, and {@code Decommission}, {@code ReplaceBroker} and {@code RepairLogDirs}
     * do it only with a strict rack rule.
     */
    public boolean repairsRacks() {
        boolean forcedOnly = request.movement() == MovementPolicy.FORCED_ONLY;
        boolean strict = request.racks() == RackRule.STRICT;
        return switch (GoalKind.of(request.goal())) {
            case RELIEF, LOG_DIRS -> false;
            case FACTOR -> !forcedOnly;
            case REMOVAL -> !forcedOnly || strict;
            case REPAIR -> !forcedOnly || strict || !repairsLogDirs();
            case BALANCE, LEADERS, EXPLICIT -> true;
        };
    }

    /** Returns whether any replica is lost, that is, replaced because its log dir has failed. */
    public boolean replacesFailedReplicas() {
        return !lostSlots.isEmpty();
    }

    /**
     * Marks a partition's replicas in failed log dirs as lost, but only as many as other brokers can take, and only if an online in-sync
     * replica exists to copy from. Returns whether it marked any.
     */
    private boolean markLostReplicas(int partition) {
        int first = cluster.firstSlot(partition);
        int end = cluster.firstSlot(partition + 1);
        boolean anyFailed = false;
        boolean hasCopySource = false;
        int freeReceivers = 0;
        for (int slot = first; slot < end; slot++) {
            int broker = cluster.brokerAt(slot);
            anyFailed |= cluster.isInFailedLogDir(slot);
            hasCopySource |= !cluster.isInFailedLogDir(slot) && cluster.isInSync(slot) && isOnline(broker);
            // A receiver that holds the partition is not free, and a replica on a leaving broker needs a receiver too.
            freeReceivers -= receives[broker] || !keeps[broker] ? 1 : 0;
        }
        if (!anyFailed || !hasCopySource) {
            return false;
        }
        for (boolean receiver : receives) {
            freeReceivers += receiver ? 1 : 0;
        }
        for (int slot = first; slot < end; slot++) {
            lostSlots.set(slot, cluster.isInFailedLogDir(slot) && freeReceivers-- > 0);
        }
        // Partitions are marked in ascending order, so a bit from here on belongs to this partition.
        return lostSlots.nextSetBit(first) >= 0;
    }

    /** Returns whether a broker has its replica of a partition in a failed log dir. */
    public static boolean isInFailedLogDir(ReplicaMap cluster, int partition, int broker) {
        int slot = ReplicaHealth.slotOf(cluster, partition, broker);
        return slot != ReplicaSlots.NONE && cluster.isInFailedLogDir(slot);
    }

    /** Returns whether a broker may become a preferred leader. */
    public boolean mayLead(int broker) {
        return keeps[broker]
                && isOnline(broker)
                && !request.excluded().contains(cluster.brokers().get(broker).id());
    }

    public boolean mayCopyReplicas() {
        return mayCopyReplicas(request);
    }

    /** Returns whether the goal may copy replicas. The leader goals only reorder them. */
    public static boolean mayCopyReplicas(ReassignmentRequest request) {
        return GoalKind.of(request.goal()) != GoalKind.LEADERS;
    }

    /**
     * Returns whether the replica lists must not be reordered. A substitute leads what the replaced broker led, and a change of the factor
     * leaves the preferred leaders alone.
     */
    public boolean keepsReplicaOrder() {
        return changesFactor || request.goal() instanceof ReassignmentGoal.ReplaceBroker;
    }

    /**
     * Returns the same cluster with other replicas. The map takes ownership of both arrays.
     *
     * @param firstSlot indexed by partition: its first slot, with one more element for the end of the last partition
     * @param brokers indexed by slot: the broker that holds the replica
     */
    public ReplicaMap clusterWithReplicas(int[] firstSlot, int[] brokers) {
        return mapFactory.apply(firstSlot, brokers);
    }

    /** Returns the partition that a slot of the cluster belongs to, by binary search. */
    public static int partitionOfSlot(ReplicaMap cluster, int slot) {
        int low = 0;
        int high = cluster.partitionCount() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (cluster.firstSlot(middle) <= slot) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    public int brokerCount() {
        return rackOf.length;
    }

    public boolean isOnline(int broker) {
        return cluster.brokers().get(broker).status() != PlacementBroker.Status.OFFLINE;
    }

    /**
     * Returns whether the preferred leader's slot is locked: the partition's factor changes, and that broker keeps its replicas.
     * {@link Drops} can still drop the preferred leader when the factor falls, if it is offline or the partition is.
     */
    boolean locksLeader(int partition) {
        return changesFactor
                && targetFactor[partition] != cluster.replicationFactor(partition)
                && keeps[cluster.brokerAt(cluster.firstSlot(partition))];
    }
}
