// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.internal;

import org.apache.kafka.common.TopicPartition;

/**
 * The log of a partition in which a group has no committed offset.
 *
 * @param partition the partition
 * @param assigned whether a member of the group owns the partition
 * @param start the log start offset
 * @param end the log end offset, at the group's isolation level
 */
public record UncommittedLog(TopicPartition partition, boolean assigned, long start, long end) {
    /** {@return whether the log is empty, so that the group has no lag wherever it starts} */
    public boolean isEmpty() {
        return end <= start;
    }
}
