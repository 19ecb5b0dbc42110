// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

/** The overall health of a cluster. The constants are ordered from best to worst. */
public enum HealthStatus {
    /** All required state was read, and no problem was found. */
    HEALTHY,
    /** The cluster works, but with a reduced safety margin. */
    DEGRADED,
    /** Health cannot be determined, because some state could not be read. */
    UNKNOWN,
    /** Part of the cluster is unavailable, or will be after one more failure. */
    CRITICAL;

    /**
     * Returns the worse of two statuses.
     *
     * @param other the status to compare with
     * @return this one or {@code other}
     */
    HealthStatus worse(HealthStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
