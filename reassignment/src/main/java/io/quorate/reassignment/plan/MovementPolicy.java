// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** How much of a cluster may be moved to reach a goal. */
public enum MovementPolicy {
    /**
     * The plan only moves replicas off removed brokers, adds new replicas, and repairs violations of the rack rule. {@code Decommission},
     * {@code ReplaceBroker} and {@code RepairLogDirs} repair rack violations only with {@link RackRule#STRICT}, and
     * {@code ChangeReplicationFactor} never repairs them; their plans recommend {@code RepairRacks} instead. An offline broker keeps its
     * replicas unless the goal names it.
     */
    FORCED_ONLY,
    /** Replicas move onto the new brokers only; no broker that was there before receives one. */
    NEW_BROKERS_ONLY,
    /** Replicas move until every broker holds its share, with as few moves as possible. */
    FULL_BALANCE
}
