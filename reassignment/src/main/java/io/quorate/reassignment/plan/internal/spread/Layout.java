// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The placement during the search: the replicas and the leader of each partition, and their counts for one topic at a time. It also decides
 * which partitions may change, and which brokers may lead them.
 *
 * <p>Each {@link SpreadRun} has one layout, which all its algorithms share. They move replicas through {@link MoveRules#move}, and
 * change leaders through {@link Objective#lead}. The slots do not reflect leader changes: replica lists are reordered only at the
 * end of the run.
 */
final class Layout {
    final ReplicaSlots slots;
    final PlacementTask task;

    /** By partition index: the broker index of its leader at this point of the search. */
    final int[] leader;

    /** By partition index: whether the search may change the partition's replicas or leader. */
    final BitSet open = new BitSet();

    /**
     * By topic index: whether the topic has a partition so busy that balancing traffic matters more than spreading the topic. The
     * constructor of {@link Objective} sets these bits, and only with rates.
     */
    final BitSet hotTopics = new BitSet();

    /**
     * By broker index: whether the broker may become a leader. {@link #mayLead(int, int)} adds the exceptions for single partitions.
     */
    final boolean[] mayLead;

    /**
     * By broker index: the fraction of any topic's replicas that the broker should hold. It is 0 for a broker that does not keep its
     * replicas, and for one that has none and receives none.
     */
    final double[] replicaFraction;

    /** By broker index: the fraction of the leaders that the broker should have, in proportion to capacity; 0 if it may not lead. */
    final double[] leaderFraction;

    /** The replica counts of the topic that was last passed to {@link #countReplicas}. */
    final TopicCounts replicas;

    /** The leader counts of the topic that was last passed to {@link #countLeaders}. */
    final TopicCounts leaders;
    private final TopicTolerance tolerance;

    /** By partition index: whether the partition has a replica in a failed log dir. */
    private final BitSet hasFailedReplica = new BitSet();

    /** By partition index: whether the original leader is online and excluded by the request, and is not being evacuated. */
    private final BitSet ledByExcluded = new BitSet();

    /** Starts from slots in which every partition has all its replicas. The first of them is the initial leader. */
    Layout(ReplicaSlots slots) {
        this.slots = slots;
        this.task = slots.task;
        this.leader = new int[task.cluster.partitionCount()];
        this.mayLead = new boolean[task.brokerCount()];
        ReassignmentGoal goal = task.request.goal();
        Set<Integer> evacuated =
                goal instanceof ReassignmentGoal.EvacuateLeadership evacuate ? evacuate.brokers() : Set.of();
        IntPredicate hostsReplicas = broker -> task.keeps[broker] && (task.receives[broker] || slots.count(broker) > 0);
        for (int broker = 0; broker < mayLead.length; broker++) {
            mayLead[broker] = hostsReplicas.test(broker)
                    && (task.copies() || slots.count(broker) > 0)
                    && task.mayLead(broker)
                    && !evacuated.contains(task.cluster.brokers().get(broker).id());
        }
        for (int partition = 0; partition < leader.length; partition++) {
            leader[partition] = firstReplica(partition);
            int originalLeader = formerLeader(partition);
            if (!mayLead[originalLeader] && task.isOnline(originalLeader)) {
                int nodeId = task.cluster.brokers().get(originalLeader).id();
                ledByExcluded.set(partition, task.request.excluded().contains(nodeId) && !evacuated.contains(nodeId));
            }
            // An evacuation changes only the partitions that the evacuated brokers lead.
            boolean goalAllowsChange = evacuated.isEmpty()
                    ? mayChange(partition)
                    : evacuated.contains(
                            task.cluster.brokers().get(leader[partition]).id());
            open.set(partition, goalAllowsChange && !task.frozen.get(partition));
        }
        IntStream.range(0, task.cluster.slotCount())
                .filter(task.cluster::isInFailedLogDir)
                .forEach(slot -> hasFailedReplica.set(PlacementTask.partitionAt(task.cluster, slot)));
        // The fair shares reflect that a broker in a large rack gets a smaller part of each topic. Frozen partitions
        // would distort them, so the capacities are used in that case.
        boolean usesFairShares = task.rackCount > 1 && task.copies() && task.frozen.isEmpty() && !task.changesFactor;
        this.replicaFraction = normalizeWeights(hostsReplicas, usesFairShares ? FairShares.of(slots).share : task.capacity);
        this.leaderFraction = normalizeWeights(broker -> mayLead[broker], task.capacity);
        this.replicas = new TopicCounts(replicaFraction);
        this.leaders = new TopicCounts(leaderFraction);
        this.tolerance = new TopicTolerance(slots, replicaFraction);
    }

    private int firstReplica(int partition) {
        int slot = slots.first(partition);
        while (slots.now(slot) == ReplicaSlots.NONE) {
            slot++;
        }
        return slots.now(slot);
    }

    /**
     * A partition with a forced move may always change. Any other may change only if the goal balances leaders or allows optional moves.
     */
    private boolean mayChange(int partition) {
        if (isChanged(partition)) {
            return true;
        }
        boolean allowsOptionalChanges = !task.copies() || task.request.movement() != MovementPolicy.FORCED_ONLY;
        // A preferred leader that is offline may come back, so its partition is left alone.
        return allowsOptionalChanges && task.isOnline(leader[partition]);
    }

    /** Whether the partition has other replicas than before the plan. A leader change does not count. */
    boolean isChanged(int partition) {
        for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
            if (slots.now(slot) != slots.origin(slot)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a broker's surplus of a topic must go even if that makes the totals uneven. This is false only for the old brokers when only
     * new brokers receive. The new ones would otherwise take every surplus of the old ones, and end far above their share.
     */
    boolean mustShed(int broker) {
        return task.receives[broker] || task.request.movement() != MovementPolicy.NEW_BROKERS_ONLY;
    }

    /**
     * Whether the partition stays with an excluded leader. An excluded broker leads what it led for as long as it holds the replica, and
     * these leaderships are left out of all shares.
     */
    boolean keepsLeader(int partition) {
        return ledByExcluded.get(partition) && slots.holds(partition, formerLeader(partition));
    }

    /**
     * Whether a broker may lead a partition, provided that it holds a replica. Neither an excluded broker nor a replica in a failed log dir
     * becomes the leader, but either may remain the leader.
     */
    boolean mayLead(int partition, int broker) {
        if (!mayLead[broker]) {
            return ledByExcluded.get(partition) && broker == formerLeader(partition);
        }
        return !hasFailedReplica.get(partition)
                || broker == formerLeader(partition)
                || !PlacementTask.hasFailed(task.cluster, partition, broker);
    }

    /** The broker index of the partition's leader before the plan. */
    int formerLeader(int partition) {
        return slots.origin(slots.first(partition));
    }

    /** Returns each included broker's weight as a fraction of the sum of their weights, and 0 for the others; by broker index. */
    private double[] normalizeWeights(IntPredicate isIncluded, double[] weight) {
        double sum = IntStream.range(0, mayLead.length)
                .filter(isIncluded)
                .mapToDouble(broker -> weight[broker])
                .sum();
        double[] fractions = new double[mayLead.length];
        Arrays.setAll(fractions, broker -> isIncluded.test(broker) && sum > 0 ? weight[broker] / sum : 0);
        return fractions;
    }

    /** Fills {@link #replicas} with the counts of a topic, and widens its bands as far as {@link TopicTolerance} allows. */
    void countReplicas(ReplicaMap.Topic topic) {
        int replicaCount = replicas.openReplicas(slots, topic);
        tolerance.widen(replicas, topic, replicaCount);
    }

    /** Fills {@link #leaders} with the counts of a topic, without the partitions that stay with an excluded leader. */
    void countLeaders(ReplicaMap.Topic topic) {
        int end = topic.firstPartition() + topic.partitionCount();
        int leaderCount = 0;
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            leaderCount += keepsLeader(partition) ? 0 : 1;
        }
        leaders.open(leaderCount);
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            leaders.add(leader[partition], keepsLeader(partition) ? 0 : 1);
        }
    }

    /** The sum of the replica penalties of all topics that are not hot; 0 if they are all spread. Overwrites {@link #replicas}. */
    long replicaPenalty() {
        long sum = 0;
        for (int topic = hotTopics.nextClearBit(0);
                topic < task.cluster.topics().size();
                topic = hotTopics.nextClearBit(topic + 1)) {
            countReplicas(task.cluster.topics().get(topic));
            sum += replicas.penalty(this::mustShed);
        }
        return sum;
    }

    /** The sum of the leader penalties of all topics that are not hot; 0 if they are all spread. Overwrites {@link #leaders}. */
    long leaderPenalty() {
        long sum = 0;
        for (int topic = hotTopics.nextClearBit(0);
                topic < task.cluster.topics().size();
                topic = hotTopics.nextClearBit(topic + 1)) {
            countLeaders(task.cluster.topics().get(topic));
            sum += leaders.penalty();
        }
        return sum;
    }
}
