// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.QuorumInfo;

/**
 * Converts Kafka's description of the metadata quorum to a {@link MetadataQuorum}, whether it was read through a broker or a controller.
 */
public final class Quorums {
    private Quorums() {}

    public static MetadataQuorum toMetadataQuorum(QuorumInfo info, Map<Integer, List<ControllerEndpoint>> endpoints) {
        return new MetadataQuorum(
                new MetadataQuorum.Leadership(
                        info.leaderId(), Math.toIntExact(info.leaderEpoch()), info.highWatermark()),
                info.voters().stream().map(Quorums::toQuorumReplica).toList(),
                info.observers().stream().map(Quorums::toQuorumReplica).toList(),
                endpoints);
    }

    private static QuorumReplica toQuorumReplica(QuorumInfo.ReplicaState state) {
        return new QuorumReplica(
                state.replicaId(),
                state.replicaDirectoryId(),
                new QuorumReplica.Progress(
                        state.logEndOffset(),
                        toInstantIfKnown(state.lastFetchTimestamp()),
                        toInstantIfKnown(state.lastCaughtUpTimestamp())));
    }

    private static Optional<Instant> toInstantIfKnown(OptionalLong millis) {
        return millis.isPresent() && millis.getAsLong() >= 0
                ? Optional.of(Instant.ofEpochMilli(millis.getAsLong()))
                : Optional.empty();
    }
}
