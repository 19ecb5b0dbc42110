// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Map;
import java.util.OptionalInt;

/**
 * The finalized feature levels of a cluster.
 *
 * @param finalized the finalized levels, by feature name, for example {@code metadata.version -> 30}
 * @param supported the levels that the responding broker supports, by feature name; empty if they were not requested
 */
public record ClusterFeatures(Map<String, Integer> finalized, Map<String, VersionRange> supported) {
    private static final String KRAFT_VERSION = "kraft.version";

    /** Copies the levels. */
    public ClusterFeatures {
        finalized = Map.copyOf(finalized);
        supported = Map.copyOf(supported);
    }

    /**
     * Creates an instance with finalized levels only.
     *
     * @param finalized the finalized levels, by feature name
     */
    public ClusterFeatures(Map<String, Integer> finalized) {
        this(finalized, Map.of());
    }

    /**
     * Returns the level of a feature.
     *
     * @param feature its name
     * @return the finalized level, or empty if it was never finalized
     */
    public OptionalInt level(String feature) {
        Integer level = finalized.get(feature);
        return level == null ? OptionalInt.empty() : OptionalInt.of(level);
    }

    /** {@return whether controllers can be added and removed at run time (KIP-853), which needs {@code kraft.version} 1 or higher} */
    public boolean isQuorumDynamic() {
        return level(KRAFT_VERSION).orElse(0) >= 1;
    }
}
