// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/**
 * How often a group commits while it has no members. Stream processors assign partitions to themselves and commit at checkpoints,
 * which may be many looks apart. Only looks with something to read count as waiting.
 */
final class Checkpoints {
    /** After the first commit, when the interval is not known yet: five minutes with the monitor's default. */
    private static final int FIRST_PATIENCE = 30;

    /** An hour with the monitor's default. Commits further apart are runs of a batch job, or resets. */
    private static final int LONGEST_INTERVAL = 360;

    private int patience;
    private int longest;
    private int waited;

    /** {@code looksWithoutMembers} includes this one. The first may still show the last commit of a member that has left. */
    void add(int looksWithoutMembers, boolean advanced, boolean hasLag) {
        if (looksWithoutMembers < 2) {
            patience = 0;
            longest = 0;
            waited = 0;
        } else if (advanced) {
            boolean isFirst = patience == 0 || waited > LONGEST_INTERVAL;
            longest = isFirst ? 0 : Math.max(longest, waited + 1);
            patience = isFirst ? FIRST_PATIENCE : Math.max(PartitionWindow.LOOKS, 2 * longest);
            waited = 0;
        } else if (hasLag && waited <= 2 * LONGEST_INTERVAL + 2) {
            waited++;
        }
    }

    /** How many looks a commit may take; 0 if the group was not seen to commit without members. */
    int patience() {
        return patience;
    }

    boolean expectsACommit() {
        return patience > 0 && waited <= patience;
    }
}
