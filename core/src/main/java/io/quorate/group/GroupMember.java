// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.topic.ByPartition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A member of a group.
 *
 * @param memberId the member id
 * @param instanceId its {@code group.instance.id}; empty if it has none, which is always the case in a share group
 * @param clientId its {@code client.id}
 * @param host the host that the member runs on
 * @param rack the member's rack; empty if it reported none
 * @param assignment the assigned partitions, sorted; for a Streams member, the partitions of the active tasks
 */
public record GroupMember(
        String memberId,
        Optional<String> instanceId,
        String clientId,
        String host,
        Optional<String> rack,
        List<TopicPartition> assignment) {
    /** Copies and sorts the assignment. */
    public GroupMember {
        assignment = assignment.stream().sorted(ByPartition.ORDER).toList();
    }
}
