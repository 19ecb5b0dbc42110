// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values that one broker has for its configs, from all sources.
 *
 * @param values those of exactly each key, strongest first
 */
public record BrokerSettings(Map<String, List<ConfigValue>> values) {
    private static final Set<String> INHERITED = InheritedConfigs.brokerKeys();
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,30}(\\.\\d{0,30})?|\\.\\d{1,30})([eE][+-]?\\d{1,3})?");

    /** From the effective values alone, so what they cover is unknown. */
    public static BrokerSettings of(ConfigSet effective) {
        Map<String, List<ConfigValue>> values = new HashMap<>();
        effective.values().forEach((key, value) -> values.put(key, List.of(value)));
        return new BrokerSettings(values);
    }

    /** Those of each broker whose configs were observed, in the order of their ids. */
    public static Map<Integer, BrokerSettings> byBroker(ClusterState state) {
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, configs) -> brokers.put(nodeId, of(configs)));
        return brokers;
    }

    /** After edits at one level; an empty value removes the key there. */
    public BrokerSettings with(ConfigValue.Source level, Map<String, Optional<ConfigValue>> edits) {
        Map<String, List<ConfigValue>> edited = new HashMap<>(values);
        edits.forEach((key, edit) -> {
            List<ConfigValue> all = new ArrayList<>(values.getOrDefault(key, List.of()));
            all.removeIf(value -> value.source() == level);
            edit.ifPresent(all::add);
            all.sort(Comparator.comparing(ConfigValue::source));
            edited.put(key, all);
        });
        return new BrokerSettings(edited);
    }

    public Optional<ConfigValue> at(ConfigValue.Source level, String key) {
        return values.getOrDefault(key, List.of()).stream()
                .filter(value -> value.source() == level)
                .findFirst();
    }

    public Optional<ConfigValue> strongest(String key) {
        return values.getOrDefault(key, List.of()).stream().findFirst();
    }

    /** Whether the key has a dynamic value, on the broker or as the cluster's default. */
    public boolean isDynamic(String key) {
        return at(ConfigValue.Source.DYNAMIC_BROKER, key).isPresent()
                || at(ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT, key).isPresent();
    }

    /** The value that applies: of the key, of the same config without a listener prefix, or of its synonym in hours or minutes. */
    public Optional<ConfigValue> effective(String key) {
        return strongest(key)
                .or(() -> BrokerKeys.withoutListener(key).stream()
                        .flatMap(base -> strongest(base).stream())
                        .findFirst())
                .or(() -> InheritedConfigs.topicKey(key)
                        .flatMap(name -> Optional.ofNullable(inherited().get(name))));
    }

    /** What topics inherit, by their keys. */
    public Map<String, ConfigValue> inherited() {
        Map<String, ConfigValue> strongest = new HashMap<>();
        INHERITED.forEach(key -> strongest(key).ifPresent(value -> strongest.put(key, value)));
        return InheritedConfigs.withSources(new ConfigSet(strongest));
    }

    /** The key and the value that apply instead of the value in the broker's file, unless they mean the same. */
    public Optional<Map.Entry<String, ConfigValue>> overriding(String key) {
        return at(ConfigValue.Source.STATIC_BROKER, key).flatMap(own -> InheritedConfigs.synonyms(key).stream()
                .flatMap(name -> strongest(name).map(value -> Map.entry(name, value)).stream())
                .findFirst()
                .filter(first -> !first.equals(Map.entry(key, own)))
                .filter(first -> own.isHidden()
                        || !same(
                                InheritedConfigs.converted(
                                        first.getKey(), first.getValue().value()),
                                InheritedConfigs.converted(key, own.value()))));
    }

    /** Brokers report values parsed: without spaces around list elements, numbers and booleans in Java's form. */
    public static boolean same(String one, String other) {
        return normalised(one).equals(normalised(other));
    }

    private static String normalised(String value) {
        String text = value.strip();
        if (NUMBER.matcher(text).matches()) {
            return new BigDecimal(text).stripTrailingZeros().toString();
        }
        return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
                ? text.toLowerCase(Locale.ROOT)
                : Stream.of(text.split(",", -1)).map(String::strip).collect(Collectors.joining(","));
    }
}
