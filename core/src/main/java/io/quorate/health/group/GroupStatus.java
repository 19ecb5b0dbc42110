// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/**
 * Whether a consumer group keeps up, judged by consecutive polls of the health monitor. The status needs no lag threshold, which would
 * differ for every group.
 *
 * <p>Stream processors often consume without joining their group, and commit offsets only at checkpoints. If a group commits while it has
 * no members, the monitor waits for the next commit before it reports {@link #STOPPED} or {@link #STALLED}. After the first commit that it
 * sees, the monitor waits up to 30 polls. After later commits, the limit is twice the longest observed interval between commits, but at
 * least 10 polls. A commit after more than 360 polls counts as a first commit again. Only polls at which the group has lag are counted.
 * Resetting the offsets forward looks like a commit to the monitor, so a reset can also delay these two statuses.
 */
public enum GroupStatus {
    /** The group has no lag, or its lag is decreasing. */
    OK,
    /** The group is consuming, but its lag on some partition never decreased during the last ten polls. */
    LAGGING,
    /** The group has members, but its committed offset is not advancing on a partition with lag. */
    STALLED,
    /**
     * The group has lag and no members. If the monitor has seen the group commit while it had no members, the monitor first waits for the
     * next commit, as the class description explains.
     */
    STOPPED,
    /** The group's committed offset moved backwards, and the group has not caught up since. */
    REWOUND,
    /** There is not enough data: too few polls so far, no committed offset, or a failed read. */
    UNKNOWN;

    /** {@return whether the status needs an operator's attention: {@link #STALLED}, {@link #STOPPED} or {@link #REWOUND}} */
    public boolean isAlarming() {
        return this == STALLED || this == STOPPED || this == REWOUND;
    }
}
