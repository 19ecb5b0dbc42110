// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import java.time.Instant;
import org.apache.kafka.common.TopicPartition;

/**
 * Internal, public only for another package of Quorate: a lookup of the first offset at or after a timestamp.
 *
 * @param partition the partition
 * @param time the time
 */
public record PartitionTime(TopicPartition partition, Instant time) {}
