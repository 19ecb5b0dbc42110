// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import java.util.Map;
import java.util.TreeMap;

/** Picks the configs that are set on a topic itself from its effective ones. Each result is a new map, sorted by key. */
public final class TopicOverrides {
    private TopicOverrides() {}

    public static Map<String, String> of(ConfigSet configs) {
        Map<String, String> overrides = new TreeMap<>();
        configs.values().forEach((key, value) -> {
            if (value.source() == ConfigValue.Source.DYNAMIC_TOPIC) {
                overrides.put(key, value.value());
            }
        });
        return overrides;
    }

    /** The map is empty if the topic's configs were not read. */
    public static Map<String, String> of(ClusterState state, String topic) {
        return of(state.topicConfigs().orElse(Map.of()).getOrDefault(topic, new ConfigSet(Map.of())));
    }
}
