// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

/**
 * How the committed offsets of groups are restored. An offset is valid only in its original topic, and not in a recreated or mirrored topic
 * with the same name.
 */
public enum OffsetRestore {
    /** Restores exact offsets if the cluster id and topic id match the backup, and warns otherwise. Topic ids require Kafka 2.8. */
    EXACT,
    /**
     * Restores exact offsets if the cluster id and topic id match the backup. Otherwise, commits the first offset at or after the timestamp
     * of the group's next record. Records may be reprocessed, but none is skipped if the target has the same records in the same order.
     */
    BY_TIMESTAMP
}
