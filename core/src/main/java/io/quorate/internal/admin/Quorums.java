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

/** Translates the client's description of the metadata quorum into the model. */
public final class Quorums {
    private Quorums() {}

    public static MetadataQuorum of(QuorumInfo info, Map<Integer, List<ControllerEndpoint>> endpoints) {
        return new MetadataQuorum(
                new MetadataQuorum.Leadership(
                        info.leaderId(), Math.toIntExact(info.leaderEpoch()), info.highWatermark()),
                info.voters().stream().map(Quorums::replica).toList(),
                info.observers().stream().map(Quorums::replica).toList(),
                endpoints);
    }

    private static QuorumReplica replica(QuorumInfo.ReplicaState state) {
        return new QuorumReplica(
                state.replicaId(),
                state.replicaDirectoryId(),
                new QuorumReplica.Progress(
                        state.logEndOffset(),
                        instant(state.lastFetchTimestamp()),
                        instant(state.lastCaughtUpTimestamp())));
    }

    private static Optional<Instant> instant(OptionalLong millis) {
        return millis.isPresent() && millis.getAsLong() >= 0
                ? Optional.of(Instant.ofEpochMilli(millis.getAsLong()))
                : Optional.empty();
    }
}
