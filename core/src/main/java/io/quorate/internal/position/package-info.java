// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps consumer groups from skipping records. A consumer with Kafka's defaults jumps to the end of a partition in which it has no valid
 * commit. So if a call creates a partition, or moves its start, then each visible group that reads the topic keeps a valid position, or the
 * call needs consent to {@code Risk.SKIPPED_RECORDS}.
 *
 * <ul>
 *   <li>{@link io.quorate.internal.position.GroupStandings#read} says, before a change, which visible groups read some topics, and whether
 *       each can be moved. An instance holds one reading, for a plan that also needs the groups themselves.
 *   <li>{@link io.quorate.internal.position.LogStartCommits#commit} gives groups, after the change, the log start of the partitions in which
 *       they have no valid commit. It returns a {@link io.quorate.internal.position.LogStartCommit} for each group.
 * </ul>
 *
 * <p>Both batch their requests, and report Kafka's errors as values. Plans hold the standings, so
 * {@link io.quorate.internal.topic.GroupStanding} is in a package that the pure ones may use.
 */
@NullMarked
package io.quorate.internal.position;

import org.jspecify.annotations.NullMarked;
