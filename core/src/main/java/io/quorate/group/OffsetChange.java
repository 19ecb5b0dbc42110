// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The change that an offset reset makes to one partition.
 *
 * @param partition the partition
 * @param from the current committed offset; empty if there is none. For a share group, the value is the share-partition start offset plus
 *     the number of later offsets that the group has already acknowledged
 * @param to the next offset that the group should read
 * @param logStart the log start offset when the plan was made; -1 if that offset could not be read
 * @param logEnd the log end offset when the plan was made; -1 if that offset could not be read
 */
public record OffsetChange(TopicPartition partition, OptionalLong from, long to, long logStart, long logEnd) {
    /**
     * Returns how many offsets the reset skips. Only offsets that are still in the log are counted. The number of records may be lower,
     * because compaction and transactions leave offsets without a record. If the group has no committed offset, the count begins at the log
     * start offset.
     *
     * @return the number of skipped offsets; 0 or more
     */
    public long skipped() {
        long begin = Math.max(0, Math.max(from.orElse(logStart), logStart));
        return Math.max(0, to - begin);
    }

    /** {@return how many offsets the group will read again; 0 or more} */
    public long readAgain() {
        return Math.max(0, Math.min(from.orElse(to), logEnd < 0 ? Long.MAX_VALUE : logEnd) - to);
    }

    /** {@return the change as one human-readable line} */
    public String describe() {
        String before = from.isPresent() ? String.valueOf(from.getAsLong()) : "no commit";
        String effect = skipped() > 0
                ? "skips " + skipped()
                : readAgain() > 0 ? "rereads " + readAgain() : "nothing is skipped or reread";
        String log = logEnd < 0 ? "unreadable, offset not checked" : logStart + " to " + logEnd;
        return partition + ": " + before + " -> " + to + " (log " + log + "), " + effect;
    }
}
