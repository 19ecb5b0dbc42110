// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.Map;
import java.util.Optional;

/** Says why a release cannot read a cluster's metadata. A release that the table lacks gets the benefit of the doubt. */
public final class MetadataSupport {

    public static final String REMEDY = "Correct the image in the pod template, or the symlink on the host.";

    private MetadataSupport() {}

    public static Optional<String> kraftObstacle(
            KafkaVersion release, Map<String, Integer> levels, ReleaseTable table) {
        return table.release(release.line()).flatMap(facts -> levels.entrySet().stream()
                .filter(level -> level.getValue() > facts.maxLevel(level.getKey())
                        || (level.getKey().equals(ReleaseTable.METADATA_VERSION)
                                && level.getValue() < facts.minMetadataVersion().orElse(0)))
                .map(level -> level.getKey() + " " + level.getValue())
                .sorted()
                .reduce((one, other) -> one + ", " + other)
                .map(unsupported -> "does not support " + unsupported));
    }

    public static Optional<String> zooKeeperObstacle(KafkaVersion release, Optional<ReleaseLine> protocol) {
        return release.major() >= 4
                ? Optional.of("does not support ZooKeeper")
                : protocol.filter(line -> !release.line().isAtLeast(line))
                        .map(line -> "does not support inter.broker.protocol.version " + line);
    }
}
