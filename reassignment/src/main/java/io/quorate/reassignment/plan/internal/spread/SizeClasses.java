// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;

/**
 * Discourages a broker from collecting the replicas that are cheap to copy. A topic with a short retention or tiered storage is small and
 * may still be busy, which only rates would show. So without rates, topics are put into classes by the average size of their partitions,
 * and it costs to give a broker more than its share of a class. What the broker had before the plan is free, and having too few costs
 * nothing.
 *
 * <p>{@link Objective} creates the classes and reports every move to them. {@link Sweep} adds their cost to that of each replica.
 */
final class SizeClasses {
    /**
     * The number of classes. Each holds partitions twice as large as the one before, and the first and the last also take all sizes beyond
     * them.
     */
    private static final int CLASS_COUNT = 12;

    /** The class of the topics whose replicas have a size from 1 to 2 on the scale of {@link Objective#scalePerByte}. */
    private static final int UNIT_SIZE_CLASS = 8;

    /** How far a broker may exceed its share of a class at no cost, as a fraction of that share. */
    private static final double BAND = 0.05;

    /** The weight of each class's load, before it is scaled by the class's replicas per broker. */
    private static final double WEIGHT = 10;

    private final ReplicaMap cluster;

    /** By topic index: the topic's size class. */
    private final int[] classOf;

    /** By size class: the brokers' replica counts in that class. Empty with rates, and for a goal that copies no replicas. */
    private final Load[] loads;

    SizeClasses(Layout layout, Load replicaCount, double scalePerByte) {
        this.cluster = layout.task.cluster;
        this.classOf = new int[cluster.topics().size()];
        this.loads =
                new Load[layout.task.request.traffic().isEmpty() && layout.task.mayCopyReplicas() ? CLASS_COUNT : 0];
        if (loads.length == 0) {
            return;
        }
        ReplicaSlots slots = layout.slots;
        // By size class and broker index: the replicas after the forced moves, and those before the plan.
        double[][] currentCounts = new double[CLASS_COUNT][layout.task.brokerCount()];
        double[][] originalCounts = new double[CLASS_COUNT][layout.task.brokerCount()];
        for (int index = 0; index < classOf.length; index++) {
            ReplicaMap.Topic topic = cluster.topics().get(index);
            int end = topic.firstPartition() + topic.partitionCount();
            double bytes = 0;
            for (int partition = topic.firstPartition(); partition < end; partition++) {
                bytes += slots.size(partition);
            }
            int exponent = Math.getExponent(bytes * scalePerByte / topic.partitionCount());
            classOf[index] = Math.max(0, Math.min(CLASS_COUNT - 1, UNIT_SIZE_CLASS + exponent));
            for (int slot = slots.firstSlot(topic.firstPartition()); slot < slots.firstSlot(end); slot++) {
                countReplica(currentCounts[classOf[index]], slots.currentBroker(slot));
                countReplica(originalCounts[classOf[index]], slots.originalBroker(slot));
            }
        }
        Arrays.setAll(
                loads, i -> newClassLoad(currentCounts[i], originalCounts[i], replicaCount, layout.task.capacity));
    }

    private static void countReplica(double[] counts, int broker) {
        if (broker != ReplicaSlots.NONE) {
            counts[broker]++;
        }
    }

    /** Creates the load of one class. A broker's share of the class is in proportion to its share of all replicas. */
    private static Load newClassLoad(
            double[] currentCounts, double[] originalCounts, Load allReplicas, double[] capacity) {
        double replicasInClass = Arrays.stream(currentCounts).sum();
        double classFraction =
                replicasInClass / Math.max(1, Arrays.stream(allReplicas.total).sum());
        double[] shares = Arrays.stream(allReplicas.share)
                .map(share -> share * classFraction)
                .toArray();
        Load load = new Load(null, shares, capacity, WEIGHT * replicasInClass / currentCounts.length);
        System.arraycopy(currentCounts, 0, load.total, 0, currentCounts.length);
        Arrays.fill(load.low, 0);
        for (int broker = 0; broker < originalCounts.length; broker++) {
            double freeLimit = Math.max(originalCounts[broker], Load.roundShareUp((1 + BAND) * shares[broker]));
            // A broker with over 80 % of its share of replicas gets 10 % more room, because it evens out its disk usage
            // by exchanging large replicas for small ones.
            load.high[broker] = allReplicas.total[broker] > 0.8 * allReplicas.share[broker]
                    ? Math.ceil(1.1 * freeLimit)
                    : freeLimit;
        }
        return load;
    }

    /**
     * The marginal cost of a replica of a partition on a broker, in the partition's size class.
     *
     * @param alreadyCounted whether the broker holds the replica already
     */
    double marginalCost(int partition, int broker, boolean alreadyCounted) {
        return loads.length == 0
                ? 0
                : loads[classOf[cluster.topicOf(partition)]].marginalCost(broker, 1, alreadyCounted);
    }

    void recordReplicaMove(int partition, int from, int to) {
        if (loads.length > 0) {
            loads[classOf[cluster.topicOf(partition)]].move(partition, from, to);
        }
    }
}
