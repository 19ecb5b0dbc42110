// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A node that replicates the metadata log: a voter, or an observer (every broker, and every controller that is not a voter yet).
 *
 * @param nodeId its node id
 * @param directoryId the id of its metadata log directory; {@link Uuid#ZERO_UUID} if the brokers do not report it (before Kafka 3.9)
 * @param progress its replication progress
 */
public record QuorumReplica(int nodeId, Uuid directoryId, Progress progress) {
    /**
     * The replication progress of a metadata log replica, as reported by the leader.
     *
     * @param logEndOffset the replica's log end offset
     * @param lastFetchedAt when the replica last fetched from the leader; empty if it never did, or the brokers do not report the time
     * @param lastCaughtUpAt when the replica was last caught up; empty if it never was, or the brokers do not report the time
     */
    public record Progress(long logEndOffset, Optional<Instant> lastFetchedAt, Optional<Instant> lastCaughtUpAt) {}
}
