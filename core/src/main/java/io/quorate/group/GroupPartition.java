// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.util.Optional;

/**
 * The committed offset and lag of a group for one partition.
 *
 * @param commit the committed offset; empty if there is none
 * @param lag the lag
 */
public record GroupPartition(Optional<CommittedOffset> commit, PartitionLag lag) {}
