// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.group.internal.UncommittedLog;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Tells {@link GroupWindows} what one poll knows about the logs besides the groups' lag. By default, nothing is known.
 */
public interface LogEvidence {
    /** {@return the known topic ids, by topic name} */
    default Map<String, Uuid> topicIds() {
        return Map.of();
    }

    /**
     * {@return the log of a partition in which the group has no committed offset; empty if it was not read}
     *
     * @param groupId the group id
     * @param partition the partition
     */
    default Optional<UncommittedLog> uncommittedLog(String groupId, TopicPartition partition) {
        return Optional.empty();
    }

    /**
     * {@return whether the offsets that wait for the group are known to be more than transaction markers}
     *
     * @param groupId the group id
     * @param partition the partition
     */
    default boolean hasWaitingRecords(String groupId, TopicPartition partition) {
        return false;
    }
}
