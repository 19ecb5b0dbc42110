// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import java.time.Instant;
import org.apache.kafka.common.TopicPartition;

/**
 * A lookup of the first offset at or after a timestamp. A {@link RestoreTarget} has the answers by this key.
 *
 * @param partition the partition
 * @param time the time
 */
public record PartitionTime(TopicPartition partition, Instant time) {}
