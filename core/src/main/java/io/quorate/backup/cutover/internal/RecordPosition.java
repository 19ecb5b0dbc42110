// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.internal;

import org.apache.kafka.common.TopicPartition;

/**
 * A position in a partition's log.
 *
 * @param partition the partition
 * @param offset the offset
 */
public record RecordPosition(TopicPartition partition, long offset) {}
