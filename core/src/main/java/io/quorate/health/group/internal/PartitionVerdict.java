// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.health.group.GroupStatus;
import org.apache.kafka.common.TopicPartition;

/** The status of a consumer group in one partition, or in all of them, and the reason for it. */
record PartitionVerdict(GroupStatus status, String reason) {
    /** Ranks the statuses; a group gets the highest of its partitions. UNKNOWN outranks only OK, so it never hides a known problem. */
    int badness() {
        return switch (status) {
            case OK -> 0;
            case UNKNOWN -> 1;
            case LAGGING -> 2;
            case REWOUND -> 3;
            case STALLED -> 4;
            case STOPPED -> 5;
        };
    }

    PartitionVerdict namingPartition(TopicPartition partition) {
        return status == GroupStatus.OK ? this : new PartitionVerdict(status, partition + " " + reason);
    }
}
