// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

/**
 * Learns how often a group without members commits, so that {@link GroupWindow} does not report it as stopped or stalled between two
 * commits. Stream processors assign partitions to themselves and commit at checkpoints, which may be many polls apart. All intervals are in
 * polls, and count only the polls at which the group has lag.
 */
final class Checkpoints {
    /** The polls allowed after the first commit, when the interval is not known yet: five minutes with the monitor's default. */
    private static final int FIRST_ALLOWED_POLLS = 30;

    /** An hour with the monitor's default. Commits further apart are runs of a batch job, or resets. */
    private static final int LONGEST_INTERVAL = 360;

    private int allowedPolls;
    private int longestInterval;
    private int pollsWaited;

    /**
     * Records one poll. {@code pollsWithoutMembers} includes this poll. The first poll without members is ignored, because it may still
     * show the last commit of a member that has left.
     */
    void add(int pollsWithoutMembers, boolean advanced, boolean hasLag) {
        if (pollsWithoutMembers < 2) {
            allowedPolls = 0;
            longestInterval = 0;
            pollsWaited = 0;
        } else if (advanced) {
            // After a pause that is too long to be a checkpoint interval, learn the interval anew.
            boolean isFirst = allowedPolls == 0 || pollsWaited > LONGEST_INTERVAL;
            longestInterval = isFirst ? 0 : Math.max(longestInterval, pollsWaited + 1);
            allowedPolls = isFirst ? FIRST_ALLOWED_POLLS : Math.max(PartitionWindow.WINDOW_POLLS, 2 * longestInterval);
            pollsWaited = 0;
        } else if (hasLag && pollsWaited <= 2 * LONGEST_INTERVAL + 2) {
            // The count stops just above the largest value that allowedPolls can have.
            pollsWaited++;
        }
    }

    /** Returns how many polls may pass until the next commit; 0 if the group was not observed to commit without members. */
    int allowedPolls() {
        return allowedPolls;
    }

    boolean expectsACommit() {
        return allowedPolls > 0 && pollsWaited <= allowedPolls;
    }
}
