// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.internal;

import io.quorate.cluster.Observed;
import java.util.Optional;

/**
 * The log of a partition, read twice to see whether it is still growing.
 *
 * @param start the log start offset
 * @param firstEnd the log end offset in the first sample
 * @param end the log end offset in the second sample
 * @param last the last record before {@code end}; empty if the log holds no records
 */
public record SeenLog(long start, long firstEnd, long end, Observed<Optional<RecordStamp>> last) {
    public boolean isEmpty() {
        return start >= end;
    }

    /** Returns the last record; empty if the log has none, or if it could not be read. */
    public Optional<RecordStamp> lastRecord() {
        return last.orElse(Optional.empty());
    }

    /** Returns whether the last offset is known to hold a record rather than a transaction marker. */
    public boolean endsWithRecord() {
        return lastRecord().filter(record -> record.offset() == end - 1).isPresent();
    }
}
