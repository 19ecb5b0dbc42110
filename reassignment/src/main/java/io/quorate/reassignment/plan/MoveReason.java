// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** Why a reassignment changes a partition's replicas. If several reasons apply, the one that is declared first is reported. */
public enum MoveReason {
    /** The reassignment request lists the target replicas explicitly. */
    EXPLICIT,
    /** A replica is on a broker that is being decommissioned or replaced, or that is offline. */
    BROKER_LEAVES,
    /** The partition gets more replicas. */
    REPLICATION_FACTOR_RAISED,
    /** The partition loses replicas. */
    REPLICATION_FACTOR_LOWERED,
    /** The partition's replicas were not spread over racks as the {@link RackRule} requires. */
    RACKS,
    /** A new broker gets its share of the replicas. */
    NEW_BROKER,
    /** The move evens out the load, because a broker had more or less than its share. */
    BALANCE,
    /** Only the order of the replicas changes, so that another replica leads. No data is copied. */
    LEADERSHIP
}
