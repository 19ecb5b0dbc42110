// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.InheritedConfigs;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/**
 * The values that one broker has for its configs, from all sources.
 *
 * @param config the broker's description with synonyms, or that of the cluster's defaults if the broker was not read
 * @param level where the edits are made
 * @param edits the new value by key, empty if it is removed
 */
record BrokerValues(Config config, boolean isRead, ConfigValue.Source level, Map<String, Optional<ConfigValue>> edits) {
    private static final Set<String> INHERITED = InheritedConfigs.brokerKeys();

    static BrokerValues of(Config broker) {
        return new BrokerValues(broker, true, ConfigValue.Source.OTHER, Map.of());
    }

    /** Either the cluster's default applies there, or a value of the broker's own, which no change of the default affects. */
    static BrokerValues unread(Config clusterDefaults) {
        return new BrokerValues(clusterDefaults, false, ConfigValue.Source.OTHER, Map.of());
    }

    BrokerValues with(ConfigValue.Source newLevel, Map<String, Optional<ConfigValue>> newEdits) {
        return new BrokerValues(config, isRead, newLevel, newEdits);
    }

    /**
     * The values of exactly this key, strongest first. They come from the synonyms: while {@code log.retention.ms} is set dynamically,
     * the entry of {@code log.retention.hours} shows Kafka's default instead of the value in the broker's file.
     */
    Map<ConfigValue.Source, ConfigValue> bySource(String key) {
        Map<ConfigValue.Source, ConfigValue> values = new EnumMap<>(ConfigValue.Source.class);
        ConfigEntry entry = config.get(key);
        if (entry != null) {
            Stream<Optional<ConfigValue>> all = entry.synonyms().isEmpty()
                    ? Stream.of(Values.of(entry))
                    : entry.synonyms().stream()
                            .filter(synonym -> synonym.name().equals(key))
                            .map(synonym -> Values.of(entry, synonym.value(), synonym.source()));
            all.flatMap(Optional::stream).forEach(value -> values.putIfAbsent(value.source(), value));
        }
        if (edits.containsKey(key)) {
            values.remove(level);
            edits.getOrDefault(key, Optional.empty()).ifPresent(value -> values.put(level, value));
        }
        return values;
    }

    private Optional<ConfigValue> strongest(String key) {
        return bySource(key).values().stream().findFirst();
    }

    /** The value that applies: of the key, of the same config without a listener prefix, or of its synonym in hours or minutes. */
    Optional<ConfigValue> effective(String key) {
        return strongest(key)
                .or(() -> ConfigKeys.withoutListener(key).stream()
                        .flatMap(base -> strongest(base).stream())
                        .findFirst())
                .or(() -> InheritedConfigs.topicKey(key)
                        .flatMap(name -> Optional.ofNullable(inherited().get(name))));
    }

    /** What topics inherit, by their keys. */
    Map<String, ConfigValue> inherited() {
        Map<String, ConfigValue> values = new HashMap<>();
        INHERITED.forEach(key -> strongest(key).ifPresent(value -> values.put(key, value)));
        return InheritedConfigs.withSources(new ConfigSet(values));
    }
}
