// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/**
 * Whether a consumer group keeps up, judged by consecutive polls. It needs no lag threshold, which would differ for every group.
 *
 * <p>Stream processors often have no members and commit at checkpoints. Once a group has committed without members, it
 * is stopped or stalled only when a commit is overdue: 30 polls after the first one, then after twice its longest
 * interval and at least 10 polls. A forward reset looks like such a commit.
 */
public enum GroupStatus {
    /** The group has no lag, or its lag is decreasing. */
    OK,
    /** The group is consuming, but its lag on some partition never decreased during the window. */
    LAGGING,
    /** The group has members, but its committed offset is not advancing on a partition with lag. */
    STALLED,
    /** The group has lag and no members; if it has been seen to commit without members, its next commit is overdue. */
    STOPPED,
    /** The group's committed offset moved backwards, and the group has not caught up since. */
    REWOUND,
    /** There is not enough data: too few polls so far, no committed offset, or a failed read. */
    UNKNOWN;

    /**
     * Returns whether the status needs an operator's attention.
     *
     * @return {@code true} for {@link #STALLED}, {@link #STOPPED} and {@link #REWOUND}
     */
    public boolean isAlarming() {
        return this == STALLED || this == STOPPED || this == REWOUND;
    }
}
