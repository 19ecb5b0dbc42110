// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.text.Text;
import java.util.Collection;

/**
 * The lag of a group over several partitions. Unknown lag is reported as unknown, never as 0.
 *
 * @param offsets how far it is behind, where that is known; what is left of logs that begin after its commits is in it
 * @param lost how much retention took before the group had read it
 * @param withoutCommit partitions that it has no commit in
 * @param unknown partitions whose log ends could not be read
 * @param beyondEnd partitions whose log ends before the group's commit
 */
public record LagSum(long offsets, long lost, int withoutCommit, int unknown, int beyondEnd) {
    static final String LOST = "lost to retention";

    /**
     * A lag where no log ends before a commit.
     *
     * @param offsets how far it is behind
     * @param lost how much retention took
     * @param withoutCommit partitions that it has no commit in
     * @param unknown partitions whose log ends could not be read
     */
    public LagSum(long offsets, long lost, int withoutCommit, int unknown) {
        this(offsets, lost, withoutCommit, unknown, 0);
    }

    /**
     * Adds up.
     *
     * @param partitions the group in each partition
     * @return the sum
     */
    public static LagSum of(Collection<GroupPartition> partitions) {
        long offsets = 0;
        long lost = 0;
        int withoutCommit = 0;
        int unknown = 0;
        int beyondEnd = 0;
        for (GroupPartition partition : partitions) {
            if (partition.lag() instanceof PartitionLag.Lag lag) {
                offsets += lag.offsets();
            } else if (partition.lag() instanceof PartitionLag.BelowLogStart below) {
                offsets += below.remaining();
                lost += below.lost();
            } else if (partition.lag() instanceof PartitionLag.NoCommit) {
                withoutCommit++;
            } else if (partition.lag() instanceof PartitionLag.BeyondLogEnd) {
                beyondEnd++;
            } else {
                unknown++;
            }
        }
        return new LagSum(offsets, lost, withoutCommit, unknown, beyondEnd);
    }

    /**
     * Returns whether the sum is all there is to know.
     *
     * @return {@code true} if every partition has a commit within a log whose end was read
     */
    public boolean isExact() {
        return withoutCommit == 0 && unknown == 0 && beyondEnd == 0;
    }

    /**
     * Returns it for people.
     *
     * @return for example {@code 12, and 1 partition without a commit}
     */
    public String describe() {
        return describe(LOST);
    }

    String describe(String lossText) {
        return offsets
                + (lost > 0 ? ", " + lost + " " + lossText : "")
                + (withoutCommit > 0
                        ? ", " + Text.count(withoutCommit, "partition") + " without a committed offset"
                        : "")
                + (beyondEnd > 0 ? ", " + Text.count(beyondEnd, "partition") + " committed beyond the log end" : "")
                + (unknown > 0 ? ", " + Text.count(unknown, "partition") + " unknown" : "");
    }
}
