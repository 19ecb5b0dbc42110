// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.GoalBrokers;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.BitSet;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * Replaces preferred leaders that cannot lead, after any algorithm has run. The algorithms balance leaders without regard to the ISR or the
 * current leaders, and a goal that keeps the order of replicas does not choose leaders at all.
 *
 * <p>It looks at the partitions whose preferred leader the plan changes, and those that an evacuated broker leads now. If another replica
 * has a better {@link Fitness}, that one comes first. Among equally fit replicas it takes the broker with the fewest leaderships for its
 * capacity. A placement for a healthy cluster without excluded brokers stays as it is.
 */
public final class LeaderCorrection {
    /** How well a replica is suited to become the preferred leader, from worst to best. */
    private enum Fitness {
        /** The replica is offline, or its broker is excluded, evacuated or leaving. */
        UNFIT,
        /** The replica cannot be elected until it catches up. That counts only for an evacuation and for a change of the factor. */
        LAGGING,
        FIT
    }

    private final PlacementTask task;
    private final ReplicaMap before;
    private final ReplicaMap after;
    private final Set<Integer> evacuatedNodeIds;

    /** Indexed by broker: whether it may become a preferred leader. */
    private final boolean[] mayLead;

    private LeaderCorrection(PlacementTask task, ReplicaMap after) {
        this.task = task;
        this.before = task.cluster;
        this.after = after;
        this.evacuatedNodeIds = GoalBrokers.of(task.request.goal()).evacuated();
        this.mayLead = new boolean[task.brokerCount()];
        for (int broker = 0; broker < mayLead.length; broker++) {
            mayLead[broker] = task.mayLead(broker)
                    && !evacuatedNodeIds.contains(before.brokers().get(broker).id());
        }
    }

    /**
     * Returns the placement with corrected leaders, or the same placement if it needs no correction or has problems.
     *
     * @param currentLeader returns the node id of a partition's current leader, or -1 if it has none
     */
    public static Placement apply(PlacementTask task, Placement placement, IntUnaryOperator currentLeader) {
        if (!placement.problems().isEmpty()) {
            return placement;
        }
        LeaderCorrection correction = new LeaderCorrection(task, placement.after());
        BitSet partitions = correction.findPartitionsToCorrect(currentLeader);
        if (partitions.isEmpty()) {
            return placement;
        }
        return new Placement(
                correction.reorder(partitions),
                placement.bound(),
                placement.warnings(),
                placement.problems(),
                placement.logDirMoves());
    }

    /** Returns the node id of the first replica that can lead, or -1. It stands for the current leader where that is not known. */
    public static int presumedLeader(ReplicaMap cluster, int partition) {
        for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
            if (ReplicaHealth.isOnlineAndInSync(cluster, slot)) {
                return cluster.brokers().get(cluster.brokerAt(slot)).id();
            }
        }
        return -1;
    }

    private BitSet findPartitionsToCorrect(IntUnaryOperator currentLeader) {
        BitSet partitions = new BitSet();
        for (int partition = 0; partition < after.partitionCount(); partition++) {
            int preferred = after.brokerAt(after.firstSlot(partition));
            if (preferred != before.brokerAt(before.firstSlot(partition))) {
                Fitness fitness = fitness(partition, preferred);
                if (fitness != Fitness.FIT && bestFitness(partition).compareTo(fitness) > 0) {
                    partitions.set(partition);
                }
            } else if (!evacuatedNodeIds.isEmpty()
                    && !task.frozen.get(partition)
                    && !ReplicaHealth.isOnlineAndInSync(before, before.firstSlot(partition))
                    && evacuatedNodeIds.contains(currentLeader.applyAsInt(partition))
                    && bestFitness(partition) == Fitness.FIT) {
                // Kafka can be asked to elect only the preferred leader, and this one cannot take over.
                partitions.set(partition);
            }
        }
        return partitions;
    }

    private ReplicaMap reorder(BitSet partitions) {
        ReplicaOrder order = ReplicaOrder.of(after);
        int[] leaderCount = new int[mayLead.length];
        for (int partition = 0; partition < order.partitionCount(); partition++) {
            leaderCount[order.leader(partition)] += partitions.get(partition) ? 0 : 1;
        }
        partitions.stream().forEach(partition -> {
            int leader = chooseLeader(partition, leaderCount);
            order.bringToFront(partition, leader);
            leaderCount[leader]++;
        });
        return task.clusterWithReplicas(order.firstSlot, order.brokerAt);
    }

    private int chooseLeader(int partition, int[] leaderCount) {
        Fitness best = bestFitness(partition);
        int leader = ReplicaSlots.NONE;
        double lowestLoad = Double.POSITIVE_INFINITY;
        for (int slot = after.firstSlot(partition); slot < after.firstSlot(partition + 1); slot++) {
            int broker = after.brokerAt(slot);
            double load = (leaderCount[broker] + 1) / task.capacity[broker];
            if (fitness(partition, broker) == best && (leader == ReplicaSlots.NONE || load < lowestLoad)) {
                leader = broker;
                lowestLoad = load;
            }
        }
        return leader;
    }

    private Fitness bestFitness(int partition) {
        Fitness best = Fitness.UNFIT;
        for (int slot = after.firstSlot(partition); slot < after.firstSlot(partition + 1); slot++) {
            Fitness fitness = fitness(partition, after.brokerAt(slot));
            best = fitness.compareTo(best) > 0 ? fitness : best;
        }
        return best;
    }

    private Fitness fitness(int partition, int broker) {
        if (!mayLead[broker]) {
            return Fitness.UNFIT;
        }
        int slot = ReplicaHealth.slotOf(before, partition, broker);
        if (slot == ReplicaSlots.NONE) {
            // A new replica is in sync when its move ends.
            return Fitness.FIT;
        }
        if (before.isInFailedLogDir(slot)) {
            return Fitness.UNFIT;
        }
        boolean prefersInSync = task.changesFactor || !evacuatedNodeIds.isEmpty();
        return prefersInSync && !before.isInSync(slot) ? Fitness.LAGGING : Fitness.FIT;
    }
}
