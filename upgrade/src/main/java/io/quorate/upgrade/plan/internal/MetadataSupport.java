// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.Map;
import java.util.Optional;

/**
 * Explains why a release cannot read a cluster's metadata, so that a node could not start with it. The preflight asks if a node's pod
 * template or symlink names another release than the node runs. The run asks before a finalization, for the levels that it is about to set.
 * Each answer is a clause that follows "which".
 */
public final class MetadataSupport {

    public static final String REMEDY = "Correct the image in the pod template, or the symlink on the host.";

    private MetadataSupport() {}

    /** Names the feature levels that the release does not support. Empty if it supports all, or if the table does not know the release. */
    public static Optional<String> kraftObstacle(
            KafkaVersion release, Map<String, Integer> featureLevels, ReleaseTable table) {
        return table.release(release.line())
                .flatMap(facts -> featureLevels.entrySet().stream()
                        .filter(level -> level.getValue() > facts.maxLevel(level.getKey())
                                || (level.getKey().equals(ReleaseTable.METADATA_VERSION)
                                        && level.getValue()
                                                < facts.minMetadataVersion().orElse(0)))
                        .map(level -> level.getKey() + " " + level.getValue())
                        .sorted()
                        .reduce((one, other) -> one + ", " + other)
                        .map(unsupported -> "does not support " + unsupported));
    }

    /** Explains why the release cannot join a ZooKeeper cluster with this inter-broker protocol; empty if no reason is known. */
    public static Optional<String> zooKeeperObstacle(KafkaVersion release, Optional<ReleaseLine> protocol) {
        return release.major() >= 4
                ? Optional.of("does not support ZooKeeper")
                : protocol.filter(line -> !release.line().isAtLeast(line))
                        .map(line -> "does not support inter.broker.protocol.version " + line);
    }
}
