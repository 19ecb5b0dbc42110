// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A change of one config that a topic inherits from a broker, with its risks. Each replica follows the defaults of its own broker, so one
 * topic can have several changes of the same key.
 *
 * <p>Config plans use it for a change of dynamic broker configs, upgrades for the settings that a broker will start with, and reassignment
 * plans to compare a partition's leader with the broker that receives a replica. Without it, they would miss that a broker's setting can
 * delete the records of a topic whose own configs do not change.
 *
 * @param topic the topic, or {@link InheritedConfigs#UNOBSERVED_TOPIC} for all those that are hidden or could not be read
 * @param areOverridesKnown whether the topic's own configs are known. If not, the topic is assumed to inherit the key.
 * @param isTiered whether the topic's own configs turn on tiered storage
 * @param key the key of the topic config
 * @param before the inherited value before the change; empty if it is unknown
 * @param after the inherited value after the change; empty if it is unknown
 */
public record InheritedChange(
        Topic topic,
        boolean areOverridesKnown,
        boolean isTiered,
        String key,
        Optional<ConfigValue> before,
        Optional<ConfigValue> after,
        List<ConfigRisk> risks) {

    /** What topics inherit from one broker before and after a change, by the keys of topic configs. A missing key is unknown. */
    public record Defaults(Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        public static Defaults of(BrokerSettings before, BrokerSettings after) {
            return new Defaults(before.topicDefaults(), after.topicDefaults());
        }
    }

    /** Returns the topic configs that take their defaults from these broker configs. */
    public static Set<String> topicKeys(Collection<String> brokerKeys) {
        return brokerKeys.stream()
                .flatMap(key -> InheritedConfigs.topicKeyOf(key).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Finds and judges the changes of these keys for every topic, once for each distinct {@link Defaults} among the topic's brokers. If the
     * state may lack topics, the result also has changes of {@link InheritedConfigs#UNOBSERVED_TOPIC}, once for each broker.
     *
     * @param keys the keys of topic configs
     * @param fallbackDefaults the defaults to assume for a broker that has replicas but is missing from {@code defaultsByBroker}; if empty,
     *     such a broker is not judged
     */
    public static List<InheritedChange> findAll(
            ClusterState state,
            Set<String> keys,
            Map<Integer, Defaults> defaultsByBroker,
            Optional<Defaults> fallbackDefaults) {
        List<InheritedChange> all = new ArrayList<>();
        if (keys.isEmpty()) {
            return all;
        }
        Map<String, ConfigSet> configs = state.topicConfigs().orElse(Map.of());
        for (Topic topic : new TreeMap<>(state.topics().orElse(Map.of())).values()) {
            Optional<Map<String, ConfigValue>> overrides =
                    Optional.ofNullable(configs.get(topic.name())).map(set -> overrides(set.values()));
            InheritedConfigs.replicaBrokers(topic, defaultsByBroker.keySet()).stream()
                    .flatMap(nodeId ->
                            Optional.ofNullable(defaultsByBroker.get(nodeId)).or(() -> fallbackDefaults).stream())
                    .distinct()
                    .forEach(defaults -> keys.forEach(
                            key -> findForKey(topic, overrides, defaults, key).ifPresent(all::add)));
        }
        // The cluster may have topics that the state lacks. Assume that they are on every broker and inherit every
        // key.
        if (InheritedConfigs.gapThatMayHideTopics(state).isPresent()) {
            defaultsByBroker
                    .values()
                    .forEach(defaults -> keys.forEach(
                            key -> findForKey(InheritedConfigs.UNOBSERVED_TOPIC, Optional.empty(), defaults, key)
                                    .ifPresent(all::add)));
        }
        return all;
    }

    /**
     * Judges one key of one topic. The result is empty if the topic overrides the key, or if the inherited value is known to stay the same:
     * both values are known and equal, and are not hidden.
     *
     * @param overrides the topic's overrides; empty if its configs could not be read
     */
    public static Optional<InheritedChange> findForKey(
            Topic topic, Optional<Map<String, ConfigValue>> overrides, Defaults defaults, String key) {
        ConfigValue from = defaults.before().get(key);
        ConfigValue to = defaults.after().get(key);
        if (overrides.filter(values -> values.containsKey(key)).isPresent()
                || (from != null
                        && to != null
                        && !from.isHidden()
                        && BrokerSettings.isSameValue(from.value(), to.value()))) {
            return Optional.empty();
        }
        // The risk of one key can depend on the topic's other configs. If the overrides are unknown, so are all those
        // configs. They are then left out, which makes ConfigRisk assume their riskiest values.
        UnaryOperator<Map<String, ConfigValue>> toEffectiveValues = inherited -> overrides
                .map(values -> effectiveValues(inherited, values))
                .orElseGet(() -> inherited.containsKey(key)
                        ? Map.of(key, Objects.requireNonNull(inherited.get(key)))
                        : Map.of());
        return Optional.of(new InheritedChange(
                topic,
                overrides.isPresent(),
                EffectiveConfigs.of(disclosedTexts(overrides.orElse(Map.of()))).isTiered(),
                key,
                Optional.ofNullable(from),
                Optional.ofNullable(to),
                assessRisks(
                        topic,
                        key,
                        toEffectiveValues.apply(defaults.before()),
                        toEffectiveValues.apply(defaults.after()))));
    }

    /** Returns whether this change stands for the topics that are hidden or could not be read. */
    @SuppressWarnings("ReferenceEquality") // a real topic may have the same name
    public boolean isOfUnobservedTopics() {
        return topic == InheritedConfigs.UNOBSERVED_TOPIC;
    }

    /** Returns whether this change can delete records. {@link RecordLoss} judges whether a log has such records. */
    public boolean risksDataLoss() {
        return risks.stream().anyMatch(risk -> risk.risk() == Risk.DATA_LOSS);
    }

    /** Returns whether this change concerns the size limit of a tiered log, whose total size is unknown. */
    public boolean limitsRemoteSize() {
        return isTiered && key.equals("retention.bytes");
    }

    /** Returns the new value, if it is known and is an integer. */
    public Optional<Long> numberAfter() {
        return after.map(known -> known.value().strip())
                .filter(text -> text.matches("-?\\d{1,18}"))
                .map(Long::valueOf);
    }

    /**
     * Returns the risks of changing one key, given all effective values of the topic before and after. A hidden value counts as unknown.
     */
    public static List<ConfigRisk> assessRisks(
            Topic topic, String key, Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        return ConfigRisk.between(topic, key, disclosedTexts(before), disclosedTexts(after));
    }

    /**
     * Returns the effective values of a topic: its overrides, and otherwise the inherited defaults, or {@code false} for a switch that has
     * no broker config.
     */
    public static Map<String, ConfigValue> effectiveValues(
            Map<String, ConfigValue> inherited, Map<String, ConfigValue> overrides) {
        Map<String, ConfigValue> all = new HashMap<>(inherited);
        InheritedConfigs.offUnlessSet()
                .forEach(key -> all.put(key, new ConfigValue("false", ConfigValue.Source.DEFAULT)));
        all.putAll(overrides);
        return all;
    }

    /** Returns those of a topic's effective values that are set on the topic itself. */
    public static Map<String, ConfigValue> overrides(Map<String, ConfigValue> values) {
        Map<String, ConfigValue> overrides = new HashMap<>(values);
        overrides.values().removeIf(value -> value.source() != ConfigValue.Source.DYNAMIC_TOPIC);
        return overrides;
    }

    private static Map<String, String> disclosedTexts(Map<String, ConfigValue> values) {
        Map<String, String> texts = new HashMap<>();
        values.forEach((key, value) -> {
            if (!value.isHidden()) {
                texts.put(key, value.value().strip());
            }
        });
        return texts;
    }
}
