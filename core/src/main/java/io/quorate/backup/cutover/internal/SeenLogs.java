// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.internal;

import io.quorate.cluster.Observed;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The partition logs of a cluster, read twice to see whether they are still growing.
 *
 * @param between the interval between the two samples
 * @param partitions the logs by partition
 */
public record SeenLogs(Duration between, Observed<Map<TopicPartition, SeenLog>> partitions) {
    /** Copies the logs. */
    public SeenLogs {
        partitions = partitions.map(Map::copyOf);
    }
}
