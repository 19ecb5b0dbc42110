// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** Determines which replicas a reassignment plan may move to reach its goal (the requested outcome, such as an empty broker). */
public enum MovementPolicy {
    /**
     * The plan only moves replicas off removed brokers, adds new replicas, and repairs violations of the {@link RackRule} (the rule for
     * spreading a partition's replicas over racks). The goals {@code Decommission}, {@code ReplaceBroker} and {@code RepairLogDirs} repair
     * rack violations only with {@link RackRule#STRICT}. The goal {@code ChangeReplicationFactor} never repairs them. If one of these goals
     * leaves a violation, its plan recommends {@link ReassignmentGoal.RepairRacks}. An offline broker keeps its replicas unless the goal
     * names it.
     */
    FORCED_ONLY,
    /** Replicas move onto the new brokers only. Existing brokers receive no replicas. */
    NEW_BROKERS_ONLY,
    /** Replicas move until every broker holds its fair share of the load, with as few moves as possible. */
    FULL_BALANCE
}
