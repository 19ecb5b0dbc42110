// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The offsets to which a group is reset. */
public sealed interface ResetTarget {
    /** At the first record that is kept. */
    record Earliest() implements ResetTarget {}

    /** After the last record. */
    record Latest() implements ResetTarget {}

    /**
     * Where it is: writes its commits again. That keeps the commits of groups of the newer protocol ({@code
     * group.protocol=consumer}) and of groups that only commit. It does not keep those of a classic group that had members: they expire
     * {@code offsets.retention.minutes} after the last member has left, whenever they were written, and the plan says so.
     * A commit outside the log stays as it is, with a note, unless the request clamps.
     */
    record Current() implements ResetTarget {}

    /**
     * At one offset in every partition.
     *
     * @param offset the next offset to read
     */
    record Offset(long offset) implements ResetTarget {}

    /**
     * So many offsets from its commit.
     *
     * @param by forward if it is more than 0, back if less
     */
    record Shift(long by) implements ResetTarget {}

    /**
     * At the first record that is not older.
     *
     * @param time the time that records are compared with; before 1970 every record is younger
     */
    record Timestamp(Instant time) implements ResetTarget {}

    /**
     * At the first record that is not older than so long ago.
     *
     * @param ago how long ago, counted from when the plan is made
     */
    record Ago(Duration ago) implements ResetTarget {}

    /**
     * At an offset for each partition, for example those of a backup of the same cluster. Offsets mean nothing on another one.
     *
     * @param offsets the next offset to read, by partition
     */
    record Offsets(Map<TopicPartition, Long> offsets) implements ResetTarget {
        /**
         * Copies the offsets.
         *
         * @param offsets the next offset to read, by partition
         */
        public Offsets {
            offsets = Map.copyOf(offsets);
        }
    }

    /**
     * Returns the offsets of a backup.
     *
     * @param commits the commits of a group, as a {@code GroupBackup} has them
     * @return the target
     */
    static ResetTarget fromBackup(Map<TopicPartition, CommittedOffset> commits) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        commits.forEach((partition, commit) -> offsets.put(partition, commit.offset()));
        return new Offsets(offsets);
    }
}
