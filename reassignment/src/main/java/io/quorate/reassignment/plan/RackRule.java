// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/**
 * How a reassignment plan spreads the replicas of a partition over racks. A partition is evenly spread if its number of replicas in each
 * rack equals the replication factor divided by the number of racks, rounded up or down.
 */
public enum RackRule {
    /**
     * If there are several racks, a plan that leaves two replicas of a partition in one rack is refused. Pinned and out-of-scope partitions
     * are not checked.
     *
     * <p>The plan only warns if the goal neither causes nor repairs the violation. That applies to the goals that change only leaders or
     * log dirs, and to the partitions that {@code RepairLogDirs}, {@code RelieveBrokers}, {@code RelieveDisks} and
     * {@code ChangeReplicationFactor} have no reason to change.
     */
    STRICT,
    /** Partitions are spread as evenly as possible, and the plan warns about the partitions that cannot be spread evenly. */
    BEST_EFFORT,
    /** Racks do not matter. */
    IGNORE
}
