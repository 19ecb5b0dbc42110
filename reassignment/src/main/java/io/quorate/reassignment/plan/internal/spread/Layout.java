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

/** The placement during the search: the replicas and the leader of each partition, and their counts for one topic at a time. */
final class Layout {
    final ReplicaSlots slots;
    final PlacementTask task;
    final int[] leader;
    /** The partitions that the search may change. */
    final BitSet open = new BitSet();

    /** The topics whose spread gives way to their traffic. */
    final BitSet hotTopics = new BitSet();

    final boolean[] mayLead;
    /** Each broker's part of a topic's replicas, and of all leaders. */
    final double[] replicaFraction;

    final double[] leaderFraction;
    final TopicCounts replicas;
    final TopicCounts leaders;
    private final TopicTolerance tolerance;
    /** The partitions that have a replica in a failed log dir, and those that an excluded broker leads. */
    private final BitSet damaged = new BitSet();

    private final BitSet ledByExcluded = new BitSet();

    /** Starts from slots without holes. */
    Layout(ReplicaSlots slots) {
        this.slots = slots;
        this.task = slots.task;
        this.leader = new int[task.cluster.partitionCount()];
        this.mayLead = new boolean[task.brokerCount()];
        ReassignmentGoal goal = task.request.goal();
        Set<Integer> evacuated =
                goal instanceof ReassignmentGoal.EvacuateLeadership evacuate ? evacuate.brokers() : Set.of();
        IntPredicate hosts = broker -> task.keeps[broker] && (task.receives[broker] || slots.count(broker) > 0);
        for (int broker = 0; broker < mayLead.length; broker++) {
            mayLead[broker] = hosts.test(broker)
                    && (task.copies() || slots.count(broker) > 0)
                    && task.mayLead(broker)
                    && !evacuated.contains(task.cluster.brokers().get(broker).id());
        }
        for (int partition = 0; partition < leader.length; partition++) {
            leader[partition] = firstLeader(partition);
            int former = formerLeader(partition);
            if (!mayLead[former] && task.isOnline(former)) {
                int node = task.cluster.brokers().get(former).id();
                ledByExcluded.set(partition, task.request.excluded().contains(node) && !evacuated.contains(node));
            }
            boolean isAsked = evacuated.isEmpty()
                    ? mayChange(partition)
                    : evacuated.contains(
                            task.cluster.brokers().get(leader[partition]).id());
            open.set(partition, isAsked && !task.frozen.get(partition));
        }
        IntStream.range(0, task.cluster.slotCount())
                .filter(task.cluster::isInFailedLogDir)
                .forEach(slot -> damaged.set(PlacementTask.partitionAt(task.cluster, slot)));
        // A broker in a large rack has a smaller part of each topic. Frozen partitions would distort that.
        boolean byRacks = task.rackCount > 1 && task.copies() && task.frozen.isEmpty() && !task.changesFactor;
        this.replicaFraction = fractions(hosts, byRacks ? FairShares.of(slots).share : task.capacity);
        this.leaderFraction = fractions(broker -> mayLead[broker], task.capacity);
        this.replicas = new TopicCounts(replicaFraction);
        this.leaders = new TopicCounts(leaderFraction);
        this.tolerance = new TopicTolerance(slots, replicaFraction);
    }

    private int firstLeader(int partition) {
        int slot = slots.first(partition);
        while (slots.now(slot) == ReplicaSlots.NONE) {
            slot++;
        }
        return slots.now(slot);
    }

    private boolean mayChange(int partition) {
        if (isChanged(partition)) {
            return true;
        }
        boolean balances = !task.copies() || task.request.movement() != MovementPolicy.FORCED_ONLY;
        // A preferred leader that is offline may come back.
        return balances && task.isOnline(leader[partition]);
    }

    /** Whether the partition has other replicas than before. */
    boolean isChanged(int partition) {
        for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
            if (slots.now(slot) != slots.origin(slot)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a broker's surplus of a topic comes before the totals. It does not where only new brokers receive: they would have to take
     * all that was uneven among the old ones, and end far above their share.
     */
    boolean mustShed(int broker) {
        return task.receives[broker] || task.request.movement() != MovementPolicy.NEW_BROKERS_ONLY;
    }

    /** An excluded broker leads what it led for as long as it has the replica. That is outside of all shares. */
    boolean keepsLeader(int partition) {
        return ledByExcluded.get(partition) && slots.holds(partition, formerLeader(partition));
    }

    /** Neither an excluded broker nor a replica in a failed log dir becomes the preferred leader. */
    boolean mayLead(int partition, int broker) {
        if (!mayLead[broker]) {
            return ledByExcluded.get(partition) && broker == formerLeader(partition);
        }
        return !damaged.get(partition)
                || broker == formerLeader(partition)
                || !PlacementTask.hasFailed(task.cluster, partition, broker);
    }

    int formerLeader(int partition) {
        return slots.origin(slots.first(partition));
    }

    private double[] fractions(IntPredicate counts, double[] weight) {
        double sum = IntStream.range(0, mayLead.length)
                .filter(counts)
                .mapToDouble(broker -> weight[broker])
                .sum();
        double[] fractions = new double[mayLead.length];
        Arrays.setAll(fractions, broker -> counts.test(broker) && sum > 0 ? weight[broker] / sum : 0);
        return fractions;
    }

    /** Makes {@link #replicas} count a topic. */
    void countReplicas(ReplicaMap.Topic topic) {
        int size = replicas.openReplicas(slots, topic);
        tolerance.widen(replicas, topic, size);
    }

    /** Makes {@link #leaders} count a topic. */
    void countLeaders(ReplicaMap.Topic topic) {
        int end = topic.firstPartition() + topic.partitionCount();
        int size = 0;
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            size += keepsLeader(partition) ? 0 : 1;
        }
        leaders.open(size);
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            leaders.add(leader[partition], keepsLeader(partition) ? 0 : 1);
        }
    }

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
