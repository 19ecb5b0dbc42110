// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Judges edits of a topic's configs by the {@linkplain ClusterState#describedTopicDefaults() defaults that its brokers have described}.
 * This type is internal; it is public only because another Quorate package uses it.
 *
 * <p>Topic declarations, config changes and restores use it where the brokers' configs were not read. It only adds risks, and has no part
 * in the values that plans record, so that the facts of stored plans keep their meaning.
 */
public final class ReplicaDefaults {
    private final Topic topic;
    private final Map<String, Optional<String>> edits;
    private final Map<String, String> described = new HashMap<>();
    private final Set<String> overriddenKeys = new HashSet<>();

    /**
     * Prepares the assessment of edits that are written together.
     *
     * @param topic the observed topic
     * @param configs its effective configs, as any broker has described them
     * @param edits the new values by key; an empty value removes the override
     */
    public ReplicaDefaults(Topic topic, Map<String, ConfigValue> configs, Map<String, Optional<String>> edits) {
        this.topic = topic;
        this.edits = Map.copyOf(edits);
        configs.forEach((key, value) -> {
            described.put(key, value.value());
            if (value.source() == ConfigValue.Source.DYNAMIC_TOPIC) {
                overriddenKeys.add(key);
            }
        });
    }

    /**
     * {@return the observed topics for which new values {@linkplain #mayDeleteRecords may delete records}}
     *
     * @param state a state with the topics and their configs
     * @param valuesByTopic the values to set, by topic and key
     */
    public static List<Topic> topicsAtRisk(ClusterState state, Map<String, Map<String, String>> valuesByTopic) {
        List<Topic> topics = new ArrayList<>();
        valuesByTopic.forEach((name, values) -> state.topic(name)
                .filter(topic -> ofValues(state, topic, values).mayDeleteRecords())
                .ifPresent(topics::add));
        return topics;
    }

    /**
     * {@return the assessment of values that are set together}
     *
     * @param state a state with the topic's configs
     * @param topic the observed topic
     * @param values the new values by key
     */
    public static ReplicaDefaults ofValues(ClusterState state, Topic topic, Map<String, String> values) {
        Map<String, Optional<String>> edits = new HashMap<>();
        values.forEach((key, value) -> edits.put(key, Optional.of(value)));
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(topic.name());
        return configs == null
                ? new ReplicaDefaults(topic, Map.of(), Map.of())
                : new ReplicaDefaults(topic, configs.values(), edits);
    }

    /**
     * {@return whether a value that is set could delete records under some default, so that the topic's brokers have to be asked} Each
     * edit is also judged alone, because the others may be left out for lack of consent.
     */
    public boolean mayDeleteRecords() {
        Map<String, String> before = InheritedConfigs.withoutInheritedValues(described, overriddenKeys);
        return edits.entrySet().stream()
                .filter(edit -> edit.getValue().isPresent())
                .anyMatch(edit -> hasDataLoss(edit.getKey(), before, edits)
                        || hasDataLoss(edit.getKey(), before, Map.of(edit.getKey(), edit.getValue())));
    }

    private boolean hasDataLoss(String key, Map<String, String> before, Map<String, Optional<String>> made) {
        return ConfigRisk.between(topic, key, before, withEdits(before, made)).stream()
                .anyMatch(risk -> risk.risk() == Risk.DATA_LOSS && !risk.isAssumed());
    }

    /**
     * {@return the risks of one edit that only the defaults of one of the topic's brokers show}
     *
     * @param state the state with the described defaults
     * @param key the key of the edit
     * @param known the risks that have been found already
     */
    public List<ConfigRisk> furtherRisks(ClusterState state, String key, List<ConfigRisk> known) {
        Set<Risk> found = known.stream().map(ConfigRisk::risk).collect(Collectors.toCollection(HashSet::new));
        List<ConfigRisk> further = new ArrayList<>();
        for (int broker : InheritedConfigs.replicaBrokers(topic, state.onlineBrokers())) {
            Map<String, String> differing = new TreeMap<>(inheritedFrom(state, broker));
            differing.entrySet().removeAll(described.entrySet());
            if (differing.isEmpty()) {
                continue;
            }
            Map<String, String> before = new HashMap<>(described);
            before.putAll(differing);
            differing
                    .keySet()
                    .removeIf(other ->
                            !other.equals(key) && !ConfigRisk.contextKeys().contains(other));
            String place = differing.entrySet().stream()
                    .map(value -> value.getKey() + "=" + value.getValue())
                    .collect(Collectors.joining(" and "));
            for (ConfigRisk risk : ConfigRisk.between(topic, key, before, withEdits(before, edits))) {
                if (risk.risk() != Risk.SAFE && !risk.isAssumed() && found.add(risk.risk())) {
                    further.add(new ConfigRisk(
                            risk.risk(),
                            risk.reason() + " on broker " + broker
                                    + (place.isEmpty() ? "" : ", where the topic inherits " + place)));
                }
            }
        }
        return further;
    }

    /**
     * {@return whether every broker of the topic has described the defaults on which the risk of an edit depends} A description does not
     * show the default behind an override, so this is false if one is removed.
     *
     * @param state the state with the described defaults
     * @param key the key of the edit
     */
    public boolean areKnown(ClusterState state, String key) {
        Set<String> needed = new HashSet<>(ConfigRisk.contextKeys());
        needed.add(key);
        needed.retainAll(InheritedConfigs.topicKeys());
        needed.retainAll(described.keySet());
        needed.removeAll(overriddenKeys);
        return !edits.containsValue(Optional.<String>empty())
                && InheritedConfigs.replicaBrokers(topic, state.onlineBrokers()).stream()
                        .allMatch(broker -> state.describedTopicDefaults().containsKey(broker)
                                && inheritedFrom(state, broker).keySet().containsAll(needed));
    }

    /**
     * {@return whether a broker of the topic was asked for its defaults, and gave none}
     *
     * @param state the state with the described defaults
     */
    public boolean hasUnansweredBroker(ClusterState state) {
        return InheritedConfigs.replicaBrokers(topic, state.onlineBrokers()).stream()
                .map(state.describedTopicDefaults()::get)
                .anyMatch(defaults -> defaults != null && defaults.values().isEmpty());
    }

    private Map<String, String> inheritedFrom(ClusterState state, int broker) {
        Map<String, String> values = new HashMap<>();
        state.describedTopicDefaults()
                .getOrDefault(broker, new ConfigSet(Map.of()))
                .values()
                .forEach((key, value) -> values.put(key, value.value()));
        values.keySet().removeIf(key -> overriddenKeys.contains(key) || !described.containsKey(key));
        return values;
    }

    private static Map<String, String> withEdits(Map<String, String> before, Map<String, Optional<String>> made) {
        Map<String, String> after = new HashMap<>(before);
        made.forEach((key, value) -> value.or(() -> InheritedConfigs.valueWithoutOverride(Map.of(), key))
                .ifPresentOrElse(known -> after.put(key, known), () -> after.remove(key)));
        return after;
    }
}
