// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** How much of a cluster may be moved to reach a goal. */
public enum MovementPolicy {
    /**
     * Only required moves are made: replicas on removed brokers, new replicas, and replicas that break the rack rule. {@code Decommission},
     * {@code ReplaceBroker} and {@code RepairLogDirs} move the latter only with {@link RackRule#STRICT}, and {@code
     * ChangeReplicationFactor} never does; their plans recommend {@code RepairRacks} instead. An offline broker keeps its replicas unless
     * the goal names it.
     */
    FORCED_ONLY,
    /** Replicas move onto the new brokers only; no broker that was there before receives one. */
    NEW_BROKERS_ONLY,
    /** Replicas move until every broker holds its share, with as few moves as possible. */
    FULL_BALANCE
}
