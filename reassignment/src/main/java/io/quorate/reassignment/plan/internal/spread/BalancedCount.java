// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;

/**
 * The count that is being evened out: either the brokers' replicas or their leaderships. It lets {@link ChainBalancer} use one algorithm
 * for both. A <em>unit</em> is one replica, or the leadership of one partition. A unit is identified by the slot of the broker that has it.
 *
 * <p>{@link SpreadRun} creates {@link Replicas} for the replica phase, where {@link Detours} also uses it to move replicas, and
 * {@link Leaders} for the leader phase. Both are views of the {@link Layout} and the {@link Objective}, without state of their own.
 */
interface BalancedCount {
    /** Counts the units of a topic on each broker. The result is the layout's shared counter, which the next count overwrites. */
    TopicCounts countTopic(ReplicaMap.Topic topic);

    /** The brokers' counts over all topics, with their bands. */
    Load totals();

    /** Whether a chain may pass a unit to this broker at all. {@link #allowsTransfer} decides for a particular partition. */
    boolean isEligibleBroker(int broker);

    /** Whether it counts as uneven that this broker has more of a topic than its band allows. See {@link Layout#mustShedSurplus}. */
    boolean mustShedSurplus(int broker);

    /** The number of candidate receivers that {@link #candidateAt} lists for a slot; 0 if the slot has no unit to pass on. */
    int candidateCount(int partition, int slot);

    /**
     * Returns the broker index of a candidate receiver, for an {@code index} below {@link #candidateCount}. No rule has been checked yet.
     */
    int candidateAt(int partition, int index);

    /** Whether the rules let the unit in a slot pass to broker {@code to}. */
    boolean allowsTransfer(int partition, int slot, int to);

    /** Passes the unit in a slot to broker {@code to}, and updates the loads. It checks no rule, and does not update the topic's counts. */
    void transfer(int partition, int slot, int to);

    /** Leaderships. Only the leader's slot has a unit, and the candidates are the partition's own replicas, so nothing is copied. */
    record Leaders(Layout layout, Objective objective) implements BalancedCount {
        @Override
        public TopicCounts countTopic(ReplicaMap.Topic topic) {
            layout.countTopicLeaders(topic);
            return layout.topicLeaders;
        }

        @Override
        public Load totals() {
            return objective.leaderCount;
        }

        @Override
        public boolean isEligibleBroker(int broker) {
            return layout.eligibleToLead[broker];
        }

        @Override
        public boolean mustShedSurplus(int broker) {
            return true;
        }

        @Override
        public int candidateCount(int partition, int slot) {
            ReplicaSlots slots = layout.slots;
            return slots.currentBroker(slot) == layout.leader[partition]
                    ? slots.endSlot(partition) - slots.firstSlot(partition)
                    : 0;
        }

        @Override
        public int candidateAt(int partition, int index) {
            return layout.slots.currentBroker(layout.slots.firstSlot(partition) + index);
        }

        @Override
        public boolean allowsTransfer(int partition, int slot, int to) {
            return layout.mayLead(partition, to) && !layout.keepsExcludedLeader(partition);
        }

        @Override
        public void transfer(int partition, int slot, int to) {
            objective.changeLeader(partition, to);
        }
    }

    /** Replicas. Every filled slot has a unit, every broker is a candidate, and {@link MoveRules} decides which moves are allowed. */
    record Replicas(Layout layout, Objective objective, MoveRules rules) implements BalancedCount {
        @Override
        public TopicCounts countTopic(ReplicaMap.Topic topic) {
            layout.countTopicReplicas(topic);
            return layout.topicReplicas;
        }

        @Override
        public Load totals() {
            return objective.replicaCount;
        }

        @Override
        public boolean isEligibleBroker(int broker) {
            return layout.replicaFraction[broker] > 0 && layout.task.isOnline(broker);
        }

        @Override
        public boolean mustShedSurplus(int broker) {
            return layout.mustShedSurplus(broker);
        }

        @Override
        public int candidateCount(int partition, int slot) {
            return layout.task.brokerCount();
        }

        @Override
        public int candidateAt(int partition, int index) {
            return index;
        }

        @Override
        public boolean allowsTransfer(int partition, int slot, int to) {
            return rules.allowsMove(partition, slot, to);
        }

        @Override
        public void transfer(int partition, int slot, int to) {
            int from = layout.slots.currentBroker(slot);
            rules.moveReplica(partition, slot, to);
            objective.recordReplicaMove(partition, from, to);
            // A leader must hold a replica, so the leadership moves with it.
            if (layout.leader[partition] == from) {
                objective.changeLeader(partition, to);
            }
        }
    }
}
