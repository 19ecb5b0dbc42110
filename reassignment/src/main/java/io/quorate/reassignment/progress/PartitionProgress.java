// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of copying one partition to its new replicas.
 *
 * @param partition the partition
 * @param adding the brokers that it is being copied to
 * @param bytes the bytes copied, as the sum of the new replicas' sizes. Each size is capped at the size of the leader's replica
 * @param bytesTotal the size of the leader's replica times the number of new replicas
 * @param sinceGrowth the time since the new replicas last reduced their lag
 */
public record PartitionProgress(
        TopicPartition partition, List<Integer> adding, long bytes, long bytesTotal, Duration sinceGrowth) {
    /** Copies the list. */
    public PartitionProgress {
        adding = List.copyOf(adding);
    }

    /** {@return the completed fraction, from 0 to 1} */
    public double fraction() {
        return bytesTotal == 0 ? 0 : Math.min(1.0, (double) bytes / bytesTotal);
    }
}
