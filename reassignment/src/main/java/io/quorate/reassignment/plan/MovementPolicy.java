// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** Determines which replicas a reassignment plan may move to reach its goal (the requested outcome, such as an empty broker). */
public enum MovementPolicy {
    /**
     * The plan makes only the moves that the goal requires, such as moving replicas off removed brokers or adding new replicas. An offline
     * broker keeps its replicas unless the goal names it. The plan also repairs violations of the {@link RackRule} (the rule for spreading
     * a partition's replicas over racks), with these exceptions:
     *
     * <ul>
     *   <li>{@code Decommission}, {@code ReplaceBroker} and {@code RepairLogDirs} repair violations only with {@link RackRule#STRICT}.
     *   <li>{@code ChangeReplicationFactor}, {@code RelieveBrokers} and {@code RelieveDisks} make no extra moves to repair violations.
     * </ul>
     *
     * <p>To repair the remaining violations, use {@link ReassignmentGoal.RepairRacks}.
     */
    FORCED_ONLY,
    /**
     * Replicas move onto the new brokers only. Existing brokers receive no replicas. Any existing broker may give up replicas, even one
     * that is offline. The plan then warns, because that broker may only be restarting.
     */
    NEW_BROKERS_ONLY,
    /** Replicas move until every broker holds its fair share of the load, with as few moves as possible. */
    FULL_BALANCE
}
