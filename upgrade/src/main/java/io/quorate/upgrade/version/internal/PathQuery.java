// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version.internal;

import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The current versions of a cluster, used to find its upgrade path.
 *
 * @param era whether the cluster uses ZooKeeper or KRaft
 * @param nodes the release of each node, by node id
 * @param finalized the finalized feature levels; empty if they could not be read, which blocks the upgrade of a KRaft cluster
 * @param protocols the {@code inter.broker.protocol.version} that each broker uses, by node id; ZooKeeper mode only
 * @param maxLogDirs the largest number of log dirs on any broker; empty if not known
 */
public record PathQuery(
        Era era,
        Map<Integer, DetectedVersion> nodes,
        Optional<Map<String, Integer>> finalized,
        Map<Integer, String> protocols,
        OptionalInt maxLogDirs) {
    /** Copies the maps. */
    public PathQuery {
        nodes = Map.copyOf(nodes);
        finalized = finalized.map(Map::copyOf);
        protocols = Map.copyOf(protocols);
    }

    /**
     * Returns the minor release that introduced an inter-broker protocol version.
     *
     * @param protocol the protocol version, for example {@code 2.8-IV1} or {@code 2.8}
     * @return the minor release, or empty if the text is not a valid protocol version
     */
    public static Optional<ReleaseLine> protocolLine(String protocol) {
        String[] parts = protocol.split("[.-]", -1);
        try {
            return parts.length < 2
                    ? Optional.empty()
                    : Optional.of(new ReleaseLine(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
