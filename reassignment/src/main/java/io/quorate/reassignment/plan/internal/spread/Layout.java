// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.GoalBrokers;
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
 * <p>Each {@link SpreadRun} has one layout, which all its algorithms share. They move replicas through {@link MoveRules#moveReplica}, and
 * change leaders through {@link Objective#changeLeader}. The slots do not reflect leader changes: replica lists are reordered only at the
 * end of the run.
 */
final class Layout {
    final ReplicaSlots slots;
    final PlacementTask task;

    /** By partition index: the broker index of its leader at this point of the search. */
    final int[] leader;

    /** By partition index: whether the search may change the partition's replicas or leader. */
    final BitSet changeablePartitions = new BitSet();

    /**
     * By topic index: whether the topic has a partition so busy that balancing traffic matters more than spreading the topic. The
     * constructor of {@link Objective} sets these bits, and only with rates.
     */
    final BitSet hotTopics = new BitSet();

    /**
     * By broker index: whether the broker may become a leader. {@link #mayLead(int, int)} adds the exceptions for single partitions.
     */
    final boolean[] eligibleToLead;

    /**
     * By broker index: the fraction of any topic's replicas that the broker should hold. It is 0 for a broker that does not keep its
     * replicas, and for one that has none and receives none.
     */
    final double[] replicaFraction;

    /** By broker index: the fraction of the leaders that the broker should have, in proportion to capacity; 0 if it may not lead. */
    final double[] leaderFraction;

    /** The replica counts of the topic that was last passed to {@link #countTopicReplicas}. */
    final TopicCounts topicReplicas;

    /** The leader counts of the topic that was last passed to {@link #countTopicLeaders}. */
    final TopicCounts topicLeaders;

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
        this.eligibleToLead = new boolean[task.brokerCount()];
        Set<Integer> evacuated = GoalBrokers.of(task.request.goal()).evacuated();
        IntPredicate hostsReplicas =
                broker -> task.keeps[broker] && (task.receives[broker] || slots.replicaCount(broker) > 0);
        for (int broker = 0; broker < eligibleToLead.length; broker++) {
            // A receiver without replicas is eligible only if the goal may copy some to it.
            eligibleToLead[broker] = hostsReplicas.test(broker)
                    && (task.mayCopyReplicas() || slots.replicaCount(broker) > 0)
                    && task.mayLead(broker)
                    && !evacuated.contains(task.cluster.brokers().get(broker).id());
        }
        for (int partition = 0; partition < leader.length; partition++) {
            leader[partition] = firstReplica(partition);
            int originalLeader = originalLeader(partition);
            if (!eligibleToLead[originalLeader] && task.isOnline(originalLeader)) {
                int nodeId = task.cluster.brokers().get(originalLeader).id();
                ledByExcluded.set(partition, task.request.excluded().contains(nodeId) && !evacuated.contains(nodeId));
            }
            // An evacuation changes only the partitions that the evacuated brokers lead.
            boolean goalAllowsChange = evacuated.isEmpty()
                    ? mayChange(partition)
                    : evacuated.contains(
                            task.cluster.brokers().get(leader[partition]).id());
            changeablePartitions.set(partition, goalAllowsChange && !task.frozen.get(partition));
        }
        IntStream.range(0, task.cluster.slotCount())
                .filter(task.cluster::isInFailedLogDir)
                .forEach(slot -> hasFailedReplica.set(PlacementTask.partitionOfSlot(task.cluster, slot)));
        // The fair shares reflect that a broker in a large rack gets a smaller part of each topic. The capacities are
        // used instead with one rack, for a goal that copies nothing or changes factors, and with frozen partitions,
        // which would distort the shares.
        boolean usesFairShares =
                task.rackCount > 1 && task.mayCopyReplicas() && task.frozen.isEmpty() && !task.changesFactor;
        this.replicaFraction = normalizeWeights(
                hostsReplicas, usesFairShares ? FairShares.replicaCountBands(slots).share : task.capacity);
        this.leaderFraction = normalizeWeights(broker -> eligibleToLead[broker], task.capacity);
        this.topicReplicas = new TopicCounts(replicaFraction);
        this.topicLeaders = new TopicCounts(leaderFraction);
        this.tolerance = new TopicTolerance(slots, replicaFraction);
    }

    private int firstReplica(int partition) {
        int slot = slots.firstSlot(partition);
        while (slots.currentBroker(slot) == ReplicaSlots.NONE) {
            slot++;
        }
        return slots.currentBroker(slot);
    }

    /**
     * A partition with a forced move may always change. Any other may change only if the goal balances leaders or allows optional moves.
     */
    private boolean mayChange(int partition) {
        if (hasChangedReplicas(partition)) {
            return true;
        }
        boolean allowsOptionalChanges =
                !task.mayCopyReplicas() || task.request.movement() != MovementPolicy.FORCED_ONLY;
        // A preferred leader that is offline may come back, so its partition is left alone.
        return allowsOptionalChanges && task.isOnline(leader[partition]);
    }

    /** Whether the partition has other replicas than before the plan. A leader change does not count. */
    boolean hasChangedReplicas(int partition) {
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            if (slots.currentBroker(slot) != slots.originalBroker(slot)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a broker's surplus of a topic must go even if that makes the totals uneven. This is false only for the old brokers when only
     * new brokers receive. The new ones would otherwise take every surplus of the old ones, and end far above their share.
     */
    boolean mustShedSurplus(int broker) {
        return task.receives[broker] || task.request.movement() != MovementPolicy.NEW_BROKERS_ONLY;
    }

    /**
     * Whether the partition stays with an excluded leader. An excluded broker leads what it led for as long as it holds the replica, and
     * these leaderships are left out of all shares.
     */
    boolean keepsExcludedLeader(int partition) {
        return ledByExcluded.get(partition) && slots.holds(partition, originalLeader(partition));
    }

    /**
     * Whether a broker may lead a partition, provided that it holds a replica. Neither an excluded broker nor a replica in a failed log dir
     * becomes the leader, but either may remain the leader.
     */
    boolean mayLead(int partition, int broker) {
        if (!eligibleToLead[broker]) {
            return ledByExcluded.get(partition) && broker == originalLeader(partition);
        }
        return !hasFailedReplica.get(partition)
                || broker == originalLeader(partition)
                || !PlacementTask.isInFailedLogDir(task.cluster, partition, broker);
    }

    /** The broker index of the partition's leader before the plan. */
    int originalLeader(int partition) {
        return slots.originalBroker(slots.firstSlot(partition));
    }

    /** Returns each included broker's weight as a fraction of the sum of their weights, and 0 for the others; by broker index. */
    private double[] normalizeWeights(IntPredicate isIncluded, double[] weight) {
        double sum = IntStream.range(0, eligibleToLead.length)
                .filter(isIncluded)
                .mapToDouble(broker -> weight[broker])
                .sum();
        double[] fractions = new double[eligibleToLead.length];
        Arrays.setAll(fractions, broker -> isIncluded.test(broker) && sum > 0 ? weight[broker] / sum : 0);
        return fractions;
    }

    /** Fills {@link #topicReplicas} with the counts of a topic, and widens its bands as far as {@link TopicTolerance} allows. */
    void countTopicReplicas(ReplicaMap.Topic topic) {
        int replicaCount = topicReplicas.countReplicasOf(slots, topic);
        tolerance.widenBands(topicReplicas, topic, replicaCount);
    }

    /** Fills {@link #topicLeaders} with the counts of a topic, without the partitions that stay with an excluded leader. */
    void countTopicLeaders(ReplicaMap.Topic topic) {
        int end = topic.firstPartition() + topic.partitionCount();
        int leaderCount = 0;
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            leaderCount += keepsExcludedLeader(partition) ? 0 : 1;
        }
        topicLeaders.startTopic(leaderCount);
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            topicLeaders.add(leader[partition], keepsExcludedLeader(partition) ? 0 : 1);
        }
    }

    /** The sum of the replica penalties of all topics that are not hot; 0 if they are all spread. Overwrites {@link #topicReplicas}. */
    long sumTopicReplicaPenalties() {
        long sum = 0;
        for (int topic = hotTopics.nextClearBit(0);
                topic < task.cluster.topics().size();
                topic = hotTopics.nextClearBit(topic + 1)) {
            countTopicReplicas(task.cluster.topics().get(topic));
            sum += topicReplicas.penalty(this::mustShedSurplus);
        }
        return sum;
    }

    /** The sum of the leader penalties of all topics that are not hot; 0 if they are all spread. Overwrites {@link #topicLeaders}. */
    long sumTopicLeaderPenalties() {
        long sum = 0;
        for (int topic = hotTopics.nextClearBit(0);
                topic < task.cluster.topics().size();
                topic = hotTopics.nextClearBit(topic + 1)) {
            countTopicLeaders(task.cluster.topics().get(topic));
            sum += topicLeaders.penalty();
        }
        return sum;
    }
}
