// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/** The offsets to which a group is reset. */
public sealed interface ResetTarget {
    /** The log start offset. */
    record Earliest() implements ResetTarget {}

    /** The log end offset. */
    record Latest() implements ResetTarget {}

    /**
     * The group's current offsets, which the reset commits again. An offset that is outside the log is committed unchanged, with a note in
     * the {@link ResetPlan}, unless the request uses {@link ResetRequest.OutOfRange#CLAMP}.
     *
     * <p>The new commit keeps the offsets from expiring if the group uses {@code group.protocol=consumer} or has never had members. It does
     * not have this effect in a classic group that had members: those offsets still expire {@code offsets.retention.minutes} after the last
     * member left, and the plan includes a note about the expiry.
     */
    record Current() implements ResetTarget {}

    /**
     * The same offset in every partition.
     *
     * @param offset the next offset to read
     */
    record Offset(long offset) implements ResetTarget {}

    /**
     * The committed offset shifted forward or backward.
     *
     * @param by the number of offsets to shift by; positive to skip records, negative to reread them
     */
    record Shift(long by) implements ResetTarget {}

    /**
     * The first record at or after the given time.
     *
     * @param time the timestamp to search for. A value before 1970 selects the first record of the log
     */
    record Timestamp(Instant time) implements ResetTarget {}

    /**
     * The first record that is no older than the given duration.
     *
     * @param ago the maximum age of the record, measured from when the reset is planned
     */
    record Ago(Duration ago) implements ResetTarget {}

    /**
     * An offset for each partition, for example from a backup of the same cluster. Offsets are not valid on another cluster.
     *
     * @param offsets the next offset to read, by partition
     */
    record Offsets(Map<TopicPartition, Long> offsets) implements ResetTarget {
        /** Copies the offsets. */
        public Offsets {
            offsets.values().forEach(Objects::requireNonNull);
            offsets = Collections.unmodifiableMap(new HashMap<>(offsets)); // Map.copyOf is quadratic on partitions
        }
    }

    /**
     * Returns a target that restores the offsets in a backup.
     *
     * @param commits the committed offsets of a group, taken from a {@code GroupBackup}
     * @return the target
     */
    static ResetTarget fromBackup(Map<TopicPartition, CommittedOffset> commits) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        commits.forEach((partition, commit) -> offsets.put(partition, commit.offset()));
        return new Offsets(offsets);
    }
}
