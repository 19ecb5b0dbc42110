// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;

/**
 * The count that is being evened out: either the brokers' replicas or their leaderships. It lets {@link Chains} use one algorithm
 * for both. A <em>unit</em> is one replica, or the leadership of one partition. A unit is identified by the slot of the broker that has it.
 *
 * <p>{@link SpreadRun} creates {@link Replicas} for the replica phase, where {@link Detours} also uses it to move replicas, and
 * {@link Leaders} for the leader phase. Both are views of the {@link Layout} and the {@link Objective}, without state of their own.
 */
interface Counted {
    /** Counts the units of a topic on each broker. The result is the layout's shared counter, which the next count overwrites. */
    TopicCounts count(ReplicaMap.Topic topic);

    /** The brokers' counts over all topics, with their bands. */
    Load totals();

    /** Whether a chain may pass a unit to this broker at all. {@link #allows} decides for a particular partition. */
    boolean isOpen(int broker);

    /** Whether it counts as uneven that this broker has more of a topic than its band allows. See {@link Layout#mustShed}. */
    boolean mustShed(int broker);

    /** The number of candidate receivers that {@link #target} lists for a slot; 0 if the slot has no unit to pass on. */
    int targets(int partition, int slot);

    /**
     * Returns the broker index of a candidate receiver, for an {@code index} below {@link #targets}. No rule has been checked yet.
     */
    int target(int partition, int index);

    /** Whether the rules let the unit in a slot pass to broker {@code to}. */
    boolean allows(int partition, int slot, int to);

    /** Passes the unit in a slot to broker {@code to}, and updates the loads. It checks no rule, and does not update the topic's counts. */
    void move(int partition, int slot, int to);

    /** Leaderships. Only the leader's slot has a unit, and the candidates are the partition's own replicas, so nothing is copied. */
    record Leaders(Layout layout, Objective objective) implements Counted {
        @Override
        public TopicCounts count(ReplicaMap.Topic topic) {
            layout.countLeaders(topic);
            return layout.leaders;
        }

        @Override
        public Load totals() {
            return objective.leaderCount;
        }

        @Override
        public boolean isOpen(int broker) {
            return layout.mayLead[broker];
        }

        @Override
        public boolean mustShed(int broker) {
            return true;
        }

        @Override
        public int targets(int partition, int slot) {
            ReplicaSlots slots = layout.slots;
            return slots.now(slot) == layout.leader[partition] ? slots.end(partition) - slots.first(partition) : 0;
        }

        @Override
        public int target(int partition, int index) {
            return layout.slots.now(layout.slots.first(partition) + index);
        }

        @Override
        public boolean allows(int partition, int slot, int to) {
            return layout.mayLead(partition, to) && !layout.keepsLeader(partition);
        }

        @Override
        public void move(int partition, int slot, int to) {
            objective.lead(partition, to);
        }
    }

    /** Replicas. Every filled slot has a unit, every broker is a candidate, and {@link MoveRules} decides which moves are allowed. */
    record Replicas(Layout layout, Objective objective, MoveRules rules) implements Counted {
        @Override
        public TopicCounts count(ReplicaMap.Topic topic) {
            layout.countReplicas(topic);
            return layout.replicas;
        }

        @Override
        public Load totals() {
            return objective.replicaCount;
        }

        @Override
        public boolean isOpen(int broker) {
            return layout.replicaFraction[broker] > 0 && layout.task.isOnline(broker);
        }

        @Override
        public boolean mustShed(int broker) {
            return layout.mustShed(broker);
        }

        @Override
        public int targets(int partition, int slot) {
            return layout.task.brokerCount();
        }

        @Override
        public int target(int partition, int index) {
            return index;
        }

        @Override
        public boolean allows(int partition, int slot, int to) {
            return rules.allow(partition, slot, to);
        }

        @Override
        public void move(int partition, int slot, int to) {
            int from = layout.slots.now(slot);
            rules.move(partition, slot, to);
            objective.moved(partition, from, to);
            // A leader must hold a replica, so the leadership moves with it.
            if (layout.leader[partition] == from) {
                objective.lead(partition, to);
            }
        }
    }
}
