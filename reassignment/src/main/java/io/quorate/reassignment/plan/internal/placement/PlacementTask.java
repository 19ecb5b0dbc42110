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
 * What a request means for one cluster, in arrays: which brokers may keep and receive replicas, how many replicas each
 * partition should have, and what must hold. It is what every placement algorithm starts from.
 *
 * <p>Who may do what:
 *
 * <ul>
 *   <li>A broker <em>keeps</em> what it has unless it leaves ({@code Decommission}, the old one of {@code ReplaceBroker})
 *       or is offline. Replicas on a broker that does not keep are holes to be filled elsewhere. An offline broker may only
 *       be restarting, so it loses replicas only with {@link MovementPolicy#FULL_BALANCE}, and even then not to
 *       {@code ChangeReplicationFactor}, which only adds or only drops.
 *   <li>A broker <em>receives</em> if it keeps, is {@code AVAILABLE}, and is not excluded; with
 *       {@link MovementPolicy#NEW_BROKERS_ONLY} only if it is also one of the new ones.
 *   <li>A <em>frozen</em> partition (out of scope, pinned, or not named by the goal) stays as it is, and is load.
 *   <li>A <em>locked</em> first replica (the live preferred leader where the factor changes) stays.
 * </ul>
 */
public final class PlacementTask {
    /** Stands for "no limit" in {@link #topicCap} and {@link #brokerCap}. */
    public static final int NO_CAP = Integer.MAX_VALUE;

    public final ReplicaMap cluster;
    public final ReassignmentRequest request;

    /** The rack of each broker, from 0; all are in rack 0 where racks do not matter. */
    public final int[] rackOf;

    public final int rackCount;
    public final boolean[] keeps;
    public final boolean[] receives;
    public final double[] capacity;

    /** The broker whose place another one takes, by index: -1 if there is none. */
    public final int[] substitute;

    public final BitSet frozen;

    /** How many replicas each partition should have; what it has where it is frozen. */
    public final int[] factor;

    /** Whether the goal changes replication factors: existing replicas are then kept, or only dropped. */
    public final boolean changesFactor;

    /** The most replicas of one topic on one broker. */
    public final int topicCap;

    /** The most replicas on one broker. */
    public final int brokerCap;

    /** The slots of the cluster whose replicas are replaced because their log dir has failed. */
    final BitSet lost = new BitSet();

    private final BiFunction<int[], int[], ReplicaMap> rearranged;

    /** {@code rearranged} makes the cluster with other first slots and brokers, which only {@link ReplicaMap}'s package can. */
    public PlacementTask(
            ReplicaMap cluster, ReassignmentRequest request, BiFunction<int[], int[], ReplicaMap> rearranged) {
        this.rearranged = rearranged;
        this.cluster = cluster;
        this.request = request;
        BrokerRoles roles = BrokerRoles.of(cluster, request);
        this.rackOf = roles.rackOf();
        this.rackCount = roles.rackCount();
        this.keeps = roles.keeps();
        this.receives = roles.receives();
        this.capacity = roles.capacity();
        this.substitute = roles.substitute();
        this.changesFactor = request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor;
        this.frozen = new BitSet(cluster.partitionCount());
        this.factor = new int[cluster.partitionCount()];
        scope();
        this.topicCap = request.limits().replicasPerTopicAndBroker().orElse(NO_CAP);
        this.brokerCap = request.limits().replicasPerBroker().orElse(NO_CAP);
    }

    private void scope() {
        boolean repairs = repairsLogDirs()
                || (request.goal() instanceof ReassignmentGoal.Rebalance
                        && request.movement() == MovementPolicy.FULL_BALANCE
                        && request.strategy() != PlacementStrategy.TOTALS_ONLY);
        for (ReplicaMap.Topic topic : cluster.topics()) {
            int from = topic.firstPartition();
            int to = from + topic.partitionCount();
            int wanted = request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change
                    ? change.factorOf(topic.name())
                    : 0;
            boolean out = !request.inScope(topic.name()) || (changesFactor && wanted == 0);
            for (int partition = from; partition < to; partition++) {
                int has = cluster.replicationFactor(partition);
                // A change of the factor alone leaves partitions alone that have it already.
                boolean stays = out
                        || (changesFactor && wanted == has && request.movement() == MovementPolicy.FORCED_ONLY)
                        || request.isPinned(topic.name(), partition - from);
                boolean repaired = repairs && !stays && markLost(partition);
                frozen.set(partition, stays || (repairsLogDirs() && !repaired));
                factor[partition] = stays || wanted == 0 ? has : wanted;
            }
        }
    }

    /** Whether replicas in failed log dirs must move. */
    public boolean repairsLogDirs() {
        return request.goal() instanceof ReassignmentGoal.RepairLogDirs;
    }

    /** Whether replicas move only to spread a partition over racks. A strict rack rule asks for that, except of a new factor. */
    public boolean repairsRacks() {
        ReassignmentGoal goal = request.goal();
        boolean replaces = goal instanceof ReassignmentGoal.Decommission
                || goal instanceof ReassignmentGoal.ReplaceBroker
                || repairsLogDirs();
        boolean onlyOwnMoves = changesFactor || (replaces && request.racks() != RackRule.STRICT);
        return !goal.relieves() && !(onlyOwnMoves && request.movement() == MovementPolicy.FORCED_ONLY);
    }

    /** Whether any replica in a failed log dir is replaced. */
    public boolean replacesFailedReplicas() {
        return !lost.isEmpty();
    }

    /** Marks as many failed replicas of a partition as other brokers can take, if there is one to copy from. */
    private boolean markLost(int partition) {
        int first = cluster.firstSlot(partition);
        int end = cluster.firstSlot(partition + 1);
        boolean failed = false;
        boolean source = false;
        int spare = 0;
        for (int slot = first; slot < end; slot++) {
            int broker = cluster.brokerAt(slot);
            failed |= cluster.isInFailedLogDir(slot);
            source |= !cluster.isInFailedLogDir(slot) && cluster.isInSync(slot) && isOnline(broker);
            spare -= receives[broker] || !keeps[broker] ? 1 : 0;
        }
        if (!failed || !source) {
            return false;
        }
        for (boolean receiver : receives) {
            spare += receiver ? 1 : 0;
        }
        for (int slot = first; slot < end; slot++) {
            lost.set(slot, cluster.isInFailedLogDir(slot) && spare-- > 0);
        }
        return lost.nextSetBit(first) >= 0;
    }

    /** Whether a broker has its replica of a partition in a failed log dir. */
    public static boolean hasFailed(ReplicaMap cluster, int partition, int broker) {
        for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
            if (cluster.isInFailedLogDir(slot) && cluster.brokerAt(slot) == broker) {
                return true;
            }
        }
        return false;
    }

    /** Whether a broker may become a preferred leader. */
    public boolean mayLead(int broker) {
        return keeps[broker]
                && isOnline(broker)
                && !request.excluded().contains(cluster.brokers().get(broker).id());
    }

    /** Whether the goal may copy replicas, and not only reorder them. */
    public boolean copies() {
        return !(request.goal() instanceof ReassignmentGoal.BalanceLeaders
                || request.goal() instanceof ReassignmentGoal.EvacuateLeadership);
    }

    /** Whether leaders stay: a replacement leads what it replaces, and a new replication factor changes none. */
    public boolean keepsOrder() {
        return changesFactor || request.goal() instanceof ReassignmentGoal.ReplaceBroker;
    }

    /** The same cluster with other replicas. The arrays become the map's own. */
    public ReplicaMap with(int[] firstSlot, int[] brokers) {
        return rearranged.apply(firstSlot, brokers);
    }

    /** The partition that a slot of a cluster belongs to. */
    public static int partitionAt(ReplicaMap cluster, int slot) {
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

    /** Whether the first replica must stay: it leads, and the factor is what changes. */
    boolean locksLeader(int partition) {
        return changesFactor
                && factor[partition] != cluster.replicationFactor(partition)
                && keeps[cluster.brokerAt(cluster.firstSlot(partition))];
    }
}
