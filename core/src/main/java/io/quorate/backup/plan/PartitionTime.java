// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import java.time.Instant;
import org.apache.kafka.common.TopicPartition;

/**
 * Internal type that describes a lookup of the first offset at or after a timestamp. It is public only because another Quorate package uses
 * it.
 *
 * @param partition the partition
 * @param time the time
 */
public record PartitionTime(TopicPartition partition, Instant time) {}
