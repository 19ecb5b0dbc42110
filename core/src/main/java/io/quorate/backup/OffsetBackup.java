// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.group.CommittedOffset;
import java.time.Instant;
import java.util.Optional;

/**
 * A group's committed offset in one partition, with the timestamp of the record that it pointed to. Unlike the offset, the timestamp
 * remains meaningful on another cluster or in a recreated topic.
 *
 * @param commit the committed offset
 * @param recordTime the highest timestamp among all records at or before the committed offset. If timestamps never decrease, this is the
 *     timestamp of the record at that offset, or of the last record if the offset is the log end offset. A lookup by this timestamp never
 *     returns an offset beyond the committed offset. If a group resumes from the timestamp, the group may therefore repeat records but
 *     skips none. The value is empty if the log was empty, the offset was out of range, or timestamps were not requested. If the highest
 *     timestamp may belong to a transaction marker or an aborted record, which mirrors do not copy, and the export could read the topic, the
 *     value is that of the next committed record or of one shortly before it
 * @param log the log's offset range when the committed offset was read; empty if not requested
 * @param isRecordTimeUnchecked whether the record time may be that of a transaction marker, because the export had no record reader, or no
 *     READ on the topic. That does not make a backup incomplete. It is false if the cluster has never had a transaction, and in a backup
 *     without the key {@code transactionMarkerCheck}. A check that was tried and failed is a gap instead
 */
public record OffsetBackup(
        CommittedOffset commit, Optional<Instant> recordTime, Optional<LogRange> log, boolean isRecordTimeUnchecked) {
    /** Only a record time that is present can be unchecked. */
    public OffsetBackup {
        isRecordTimeUnchecked &= recordTime.isPresent();
    }
    /**
     * Creates an instance without a record timestamp or log range.
     *
     * @param commit the committed offset
     * @return the new instance
     */
    public static OffsetBackup of(CommittedOffset commit) {
        return new OffsetBackup(commit, Optional.empty(), Optional.empty(), false);
    }
}
