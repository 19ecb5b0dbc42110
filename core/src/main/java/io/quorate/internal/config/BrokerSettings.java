// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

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
 * The values that one broker has for its configs, from all sources. From the strongest to the weakest, these are the broker's own dynamic
 * value, the cluster's dynamic default, the broker's file, and Kafka's default.
 *
 * <p>Plans and checks use it to find the value that applies now, and to predict the value that would apply after a change ({@link #withEdits}).
 *
 * @param values the values of each key, strongest first. A list holds only the values of exactly that key, not those of its synonyms.
 */
public record BrokerSettings(Map<String, List<ConfigValue>> values) {
    private static final Set<String> INHERITED_BROKER_KEYS = InheritedConfigs.brokerKeys();
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,30}(\\.\\d{0,30})?|\\.\\d{1,30})([eE][+-]?\\d{1,3})?");

    /** Returns settings that hold only the effective value of each key. The weaker values that these override are unknown. */
    public static BrokerSettings of(ConfigSet effective) {
        Map<String, List<ConfigValue>> values = new HashMap<>();
        effective.values().forEach((key, value) -> values.put(key, List.of(value)));
        return new BrokerSettings(values);
    }

    /** Returns the effective settings of each broker whose configs were observed, in the order of the node ids. */
    public static Map<Integer, BrokerSettings> byBroker(ClusterState state) {
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, configs) -> brokers.put(nodeId, of(configs)));
        return brokers;
    }

    /** Returns a copy with edits applied to one source. An empty value removes the key from that source. */
    public BrokerSettings withEdits(ConfigValue.Source source, Map<String, Optional<ConfigValue>> edits) {
        Map<String, List<ConfigValue>> edited = new HashMap<>(values);
        edits.forEach((key, edit) -> {
            List<ConfigValue> valuesOfKey = new ArrayList<>(values.getOrDefault(key, List.of()));
            valuesOfKey.removeIf(value -> value.source() == source);
            edit.ifPresent(valuesOfKey::add);
            // The constants of Source are declared from the strongest to the weakest.
            valuesOfKey.sort(Comparator.comparing(ConfigValue::source));
            edited.put(key, valuesOfKey);
        });
        return new BrokerSettings(edited);
    }

    /** Returns the value that one source has for exactly this key, whether or not a stronger source overrides it. */
    public Optional<ConfigValue> valueFrom(ConfigValue.Source source, String key) {
        return values.getOrDefault(key, List.of()).stream()
                .filter(value -> value.source() == source)
                .findFirst();
    }

    /** Returns the value from the strongest source that has exactly this key. {@link #effectiveValue} also considers related keys. */
    public Optional<ConfigValue> strongestValue(String key) {
        return values.getOrDefault(key, List.of()).stream().findFirst();
    }

    /** Returns whether {@code process.roles} is set, which it is only on a KRaft node. */
    public boolean hasProcessRoles() {
        return !strongestValue("process.roles")
                .map(ConfigValue::value)
                .orElse("")
                .isBlank();
    }

    /** Whether the key has a dynamic value, on the broker or as the cluster's default. */
    public boolean isDynamic(String key) {
        return valueFrom(ConfigValue.Source.DYNAMIC_BROKER, key).isPresent()
                || valueFrom(ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT, key).isPresent();
    }

    /**
     * Returns the value that applies. It is the first that exists of: the key's own value, that of the same config without a listener
     * prefix, and that of a synonym, such as the same time in hours or minutes, converted to milliseconds.
     */
    public Optional<ConfigValue> effectiveValue(String key) {
        return strongestValue(key)
                .or(() -> BrokerKeys.unprefixedKeys(key).stream()
                        .flatMap(base -> strongestValue(base).stream())
                        .findFirst())
                .or(() -> InheritedConfigs.topicKeyOf(key)
                        .flatMap(name -> Optional.ofNullable(topicDefaults().get(name))));
    }

    /** Returns the defaults that topics inherit from this broker, by the keys of topic configs. */
    public Map<String, ConfigValue> topicDefaults() {
        Map<String, ConfigValue> strongest = new HashMap<>();
        INHERITED_BROKER_KEYS.forEach(key -> strongestValue(key).ifPresent(value -> strongest.put(key, value)));
        return InheritedConfigs.topicDefaultsWithSources(new ConfigSet(strongest));
    }

    /**
     * Returns the key and the value that apply instead of the value in the broker's file: a dynamic value, or a stronger synonym such as
     * {@code log.retention.ms} for {@code log.retention.hours}.
     *
     * <p>The result is empty if the file does not have the key, if the file's value applies, or if the overriding value means the same. A
     * hidden value in the file cannot be compared, so it counts as different.
     */
    public Optional<Map.Entry<String, ConfigValue>> overrideOfFileValue(String key) {
        return valueFrom(ConfigValue.Source.STATIC_BROKER, key)
                .flatMap(fileValue -> InheritedConfigs.synonyms(key).stream()
                        .flatMap(synonym -> strongestValue(synonym).map(value -> Map.entry(synonym, value)).stream())
                        .findFirst()
                        .filter(winner -> !winner.equals(Map.entry(key, fileValue)))
                        .filter(winner -> fileValue.isHidden()
                                || !isSameValue(
                                        InheritedConfigs.toTopicUnit(
                                                winner.getKey(),
                                                winner.getValue().value()),
                                        InheritedConfigs.toTopicUnit(key, fileValue.value()))));
    }

    /**
     * Returns whether two texts stand for the same config value. Brokers report values as they parsed them: without spaces around the
     * elements of a list, and with numbers and booleans in Java's form.
     */
    public static boolean isSameValue(String one, String other) {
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
