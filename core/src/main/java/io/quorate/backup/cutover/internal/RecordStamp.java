// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.internal;

import java.time.Instant;

/**
 * Identifies a record by its timestamp and checksum, without keeping its contents. The offset is ignored when records are matched across
 * clusters, because the same record may have a different offset in each cluster.
 *
 * @param offset the record's offset
 * @param timestamp the record's timestamp; assigned by the broker if {@code message.timestamp.type=LogAppendTime}
 * @param checksum the checksum of its key and value. To recognise compaction, bits 32 to 62 depend only on the key (0 if there is none),
 *     and bit 63 is set for a tombstone
 */
public record RecordStamp(long offset, Instant timestamp, long checksum) {
    public int keyChecksum() {
        return (int) (checksum >>> 32) & Integer.MAX_VALUE;
    }

    public boolean isTombstone() {
        return checksum < 0;
    }

    public boolean hasTimestamp() {
        return !timestamp.isBefore(Instant.EPOCH);
    }

    public String describe() {
        return "offset " + offset + " with timestamp " + timestamp;
    }
}
