// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.util.Optional;

/**
 * The committed offset of a group for one partition.
 *
 * @param offset the offset of the next record to consume
 * @param leaderEpoch the leader epoch of the last consumed record; empty if the commit did not include it
 * @param metadata the metadata stored with the commit; often empty
 */
public record CommittedOffset(long offset, Optional<Integer> leaderEpoch, String metadata) {}
