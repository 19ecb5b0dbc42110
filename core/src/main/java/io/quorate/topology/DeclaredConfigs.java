// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configs that {@link TopologyComparison} expects on running brokers: the topology's durability settings and its declared properties.
 */
final class DeclaredConfigs {
    private DeclaredConfigs() {}

    static SortedMap<String, String> of(ClusterTopology topology) {
        SortedMap<String, String> all = new TreeMap<>(topology.durability().brokerConfigs(topology.release()));
        all.putAll(topology.properties());
        return all;
    }
}
