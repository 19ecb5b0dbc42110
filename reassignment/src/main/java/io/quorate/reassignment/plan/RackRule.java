// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** How the replicas of a partition are spread over racks: each rack holds between floor and ceiling of RF / racks. */
public enum RackRule {
    /** If there are several racks, a plan that leaves two replicas of a partition in one rack is refused. */
    STRICT,
    /** Partitions are spread as evenly as possible, and the plan warns of those that cannot be spread. */
    BEST_EFFORT,
    /** Racks do not matter. */
    IGNORE
}
