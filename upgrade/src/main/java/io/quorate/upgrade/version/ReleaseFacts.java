// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The protocol, feature and Java versions that a minor release supports.
 *
 * @param line the minor release
 * @param newestProtocol its newest {@code inter.broker.protocol.version}; empty from 4.0 on
 * @param minMetadataVersion the lowest {@code metadata.version} that it supports; empty before KRaft was production-ready (3.3)
 * @param maxMetadataVersion the highest production {@code metadata.version}, which is also the default for a new cluster
 * @param java the minimum Java version for brokers
 * @param maxFeatureLevels the highest supported level of each feature except {@code metadata.version}; a feature that is not in the map is
 *     unsupported
 */
public record ReleaseFacts(
        ReleaseLine line,
        Optional<String> newestProtocol,
        OptionalInt minMetadataVersion,
        OptionalInt maxMetadataVersion,
        int java,
        Map<String, Integer> maxFeatureLevels) {
    /** Copies the levels. */
    public ReleaseFacts {
        maxFeatureLevels = Map.copyOf(maxFeatureLevels);
    }

    /**
     * Returns the highest level at which this release supports a feature.
     *
     * @param feature the feature name
     * @return the level; 0 if the feature is unsupported
     */
    public int maxLevel(String feature) {
        return ReleaseTable.METADATA_VERSION.equals(feature)
                ? maxMetadataVersion.orElse(0)
                : maxFeatureLevels.getOrDefault(feature, 0);
    }
}
