// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;

/**
 * The lag of a group on one partition, or the reason why it is unknown. A missing committed offset or an unreadable log end offset is never
 * reported as a lag of 0.
 *
 * <p>The lag is counted in offsets. A topic with transactions has markers in its log that consumers never receive, so a group that has read
 * everything may keep a small lag forever.
 */
public sealed interface PartitionLag {
    /**
     * A known lag, which may be 0.
     *
     * @param offsets the log end offset minus the committed offset
     */
    record Lag(long offsets) implements PartitionLag {}

    /**
     * The group has no committed offset for this partition. This is reported if the partition is assigned to a member, or if the group has
     * offsets for other partitions of the topic. The group's starting position depends on {@code auto.offset.reset}, which is a client
     * config that brokers do not know.
     */
    record NoCommit() implements PartitionLag {}

    /**
     * The committed offset is below the log start offset: retention deleted records before the group consumed them.
     *
     * @param lost the log start offset minus the committed offset; for a share group, minus the later offsets that it has acknowledged too
     * @param remaining the log end offset minus the log start offset
     */
    record BelowLogStart(long lost, long remaining) implements PartitionLag {}

    /**
     * The committed offset is beyond the log end offset: the log was truncated by an unclean leader election or a disk restore, or the
     * topic was recreated. New records are skipped until the log reaches the committed offset again.
     *
     * @param missing the committed offset minus the log end offset
     */
    record BeyondLogEnd(long missing) implements PartitionLag {}

    /**
     * The lag is unknown, because the log start offset or the log end offset could not be read. The lag is also unknown if the committed
     * offset is below the log start offset while a transactional offset commit is pending. The pending commit may replace the committed
     * offset. For a share group, the lag is also unknown if an outage may hide its start offset.
     *
     * @param gap the cause, for example that the partition has no leader or that the topic was deleted
     */
    record EndUnknown(Gap gap) implements PartitionLag {}

    /**
     * Computes a lag.
     *
     * @param committed the committed offset. Fetch it before the log offsets; otherwise it may appear to be beyond the log end
     * @param logStart the first offset of the log
     * @param logEnd the offset that the next record will get
     * @return a {@link Lag}, {@link BelowLogStart} or {@link BeyondLogEnd}
     */
    static PartitionLag between(long committed, long logStart, long logEnd) {
        if (committed > logEnd) {
            return new BeyondLogEnd(committed - logEnd);
        }
        return committed < logStart
                ? new BelowLogStart(logStart - committed, logEnd - logStart)
                : new Lag(logEnd - committed);
    }
}
