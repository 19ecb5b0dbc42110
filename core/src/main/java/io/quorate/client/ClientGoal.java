// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * The goal that a client is tuned for. {@link ClientAudit} checks a client's configuration against the goal, because a setting can be right
 * for one goal and wrong for another.
 */
public enum ClientGoal {
    /** No goal was specified. Only settings that are wrong for every goal are errors. */
    UNSTATED,
    /** Acknowledged records are not lost, and consumed records are processed at least once. */
    ZERO_LOSS,
    /** Records are processed exactly once, using transactions. */
    EXACTLY_ONCE,
    /** The client favors low latency and fails fast. */
    LOW_LATENCY,
    /** The client favors high throughput. */
    HIGH_THROUGHPUT,
    /** The client is an admin client that changes the cluster. */
    OPERATIONS,
    /** The client is a read-only admin client that polls frequently. */
    MONITORING;

    boolean forbidsLoss() {
        return this == ZERO_LOSS || this == EXACTLY_ONCE;
    }
}
