// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.text.Text;
import java.util.Collection;

/**
 * The lag of a group over several partitions. Unknown lag is reported as unknown, never as 0.
 *
 * @param offsets the sum of the known lags. If a committed offset is below the log start offset, the lag of that partition is counted from
 *     the log start offset
 * @param lost the number of offsets that retention deleted before the group consumed them
 * @param withoutCommit the number of partitions without a committed offset
 * @param unknown the number of partitions whose log offsets could not be read
 * @param beyondEnd the number of partitions whose committed offset is beyond the log end offset
 */
public record LagSum(long offsets, long lost, int withoutCommit, int unknown, int beyondEnd) {
    static final String LOST = "lost to retention";

    /**
     * Sums the lag of the given partitions.
     *
     * @param partitions the group's committed offset and lag for each partition
     * @return the sum
     */
    public static LagSum of(Collection<GroupPartition> partitions) {
        long offsets = 0;
        long lost = 0;
        int withoutCommit = 0;
        int unknown = 0;
        int beyondEnd = 0;
        for (GroupPartition partition : partitions) {
            switch (partition.lag()) {
                case PartitionLag.Lag lag -> offsets += lag.offsets();
                case PartitionLag.BelowLogStart below -> {
                    offsets += below.remaining();
                    lost += below.lost();
                }
                case PartitionLag.NoCommit _ -> withoutCommit++;
                case PartitionLag.BeyondLogEnd _ -> beyondEnd++;
                case PartitionLag.EndUnknown _ -> unknown++;
            }
        }
        return new LagSum(offsets, lost, withoutCommit, unknown, beyondEnd);
    }

    /**
     * {@return whether the lag of every partition is known} This is the case if every partition has a known log end offset and a committed
     * offset inside its log.
     */
    public boolean isExact() {
        return withoutCommit == 0 && unknown == 0 && beyondEnd == 0;
    }

    /** {@return human-readable text, for example {@code 12, 1 partition without a committed offset}} */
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
