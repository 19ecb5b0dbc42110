// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.InternalTopics;
import io.quorate.topic.ConfigRisk;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What a change does to topics, judged by the rules of declarations. Each replica follows the defaults of its own broker. */
final class TopicEffects {
    private final Set<ConfigPlan.Effect> effects = new LinkedHashSet<>();
    private final Set<String> refusals = new LinkedHashSet<>();
    private final ConfigUpdate change;

    private TopicEffects(ConfigUpdate change) {
        this.change = change;
    }

    /** What topics inherit from one broker. A missing key is unknown. */
    private record Defaults(Map<String, ConfigValue> before, Map<String, ConfigValue> after) {}

    Collection<ConfigPlan.Effect> effects() {
        return effects;
    }

    /** Why no consent is enough: one of Kafka's internal topics would inherit a value that loses its state. */
    Collection<String> refusals() {
        return refusals;
    }

    /** The topic configs that follow these broker configs. */
    static Set<String> inheritedKeys(Collection<String> brokerKeys) {
        return brokerKeys.stream()
                .flatMap(key -> InheritedConfigs.topicKey(key).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static TopicEffects ofBrokerChange(SeenConfigs seen, PlanBasis basis) {
        Set<String> keys = inheritedKeys(basis.writes().keySet());
        if (keys.isEmpty()) {
            return new TopicEffects(basis.change());
        }
        UnaryOperator<BrokerValues> edit = broker -> broker.with(Resources.level(seen.resource()), basis.shown());
        Function<BrokerValues, Defaults> of =
                broker -> new Defaults(broker.inherited(), edit.apply(broker).inherited());
        Map<Integer, Defaults> brokers = new TreeMap<>();
        seen.brokers().forEach((nodeId, broker) -> brokers.put(nodeId, of.apply(broker)));
        // Old clients do not list a broker that is down.
        Optional<Defaults> unlisted = Optional.of(seen.config())
                .filter(config -> seen.resource().isDefault())
                .map(config -> of.apply(BrokerValues.unread(config)));

        TopicEffects all = new TopicEffects(basis.change());
        ClusterState state = seen.state();
        Map<String, ConfigSet> configs = state.topicConfigs().orElse(Map.of());
        for (Topic topic : new TreeMap<>(state.topics().orElse(Map.of())).values()) {
            Optional<Map<String, ConfigValue>> own =
                    Optional.ofNullable(configs.get(topic.name())).map(set -> overrides(set.values()));
            String subject = "topic " + topic.name() + (own.isPresent() ? "" : " (its configs could not be read)");
            InheritedConfigs.hosts(topic, brokers.keySet()).stream()
                    .flatMap(nodeId -> Optional.ofNullable(brokers.get(nodeId)).or(() -> unlisted).stream())
                    .distinct()
                    .forEach(defaults -> keys.forEach(key -> all.inherit(subject, topic, own, defaults, key)));
        }
        if (InheritedConfigs.unseen(state).isPresent()) {
            brokers.values()
                    .forEach(defaults -> keys.forEach(key -> all.inherit(
                            "hidden or unreadable topics", InheritedConfigs.UNSEEN, Optional.empty(), defaults, key)));
        }
        return all;
    }

    private void inherit(
            String subject, Topic topic, Optional<Map<String, ConfigValue>> own, Defaults defaults, String key) {
        Optional<ConfigValue> from = Optional.ofNullable(defaults.before().get(key));
        Optional<ConfigValue> to = Optional.ofNullable(defaults.after().get(key));
        if (own.filter(values -> values.containsKey(key)).isPresent()
                || (to.isPresent() && Values.is(from, to.map(ConfigValue::value)))) {
            return;
        }
        // Where the overrides are unknown, so is every other config.
        UnaryOperator<Map<String, ConfigValue>> effective = inherited -> own.map(values -> merged(inherited, values))
                .orElseGet(() -> inherited.containsKey(key)
                        ? Map.of(key, Objects.requireNonNull(inherited.get(key)))
                        : Map.of());
        ConfigPlan.Effect effect =
                add(subject, topic, key, effective.apply(defaults.before()), effective.apply(defaults.after()));
        if (effect.risks().containsKey(Risk.DATA_LOSS)) {
            InternalTopics.objection(topic.name(), key, to.map(ConfigValue::value))
                    .ifPresent(reason -> refusals.add(
                            own.isPresent()
                                    ? subject + " inherits " + key + ": " + reason + "; set that on the topic first"
                                    : subject + " may inherit " + key + ": " + reason
                                            + "; plan again with DESCRIBE_CONFIGS on the topic"));
        }
    }

    static Collection<ConfigPlan.Effect> ofTopicChange(SeenConfigs seen, PlanBasis basis) {
        Topic topic = seen.topic().orElseThrow();
        Map<String, ConfigValue> described = new HashMap<>();
        seen.config().entries().forEach(entry -> Values.of(entry)
                .ifPresent(value -> described.put(entry.name(), value)));
        Map<String, ConfigValue> own = overrides(described);

        TopicEffects all = new TopicEffects(basis.change());
        List<Map<String, ConfigValue>> alternatives = InheritedConfigs.hosts(
                        topic, seen.brokers().keySet())
                .stream()
                .map(nodeId -> Optional.ofNullable(seen.brokers().get(nodeId))
                        .map(BrokerValues::inherited)
                        .orElse(Map.of()))
                .distinct()
                .toList();
        for (Map<String, ConfigValue> inherited :
                alternatives.isEmpty() ? List.of(Map.<String, ConfigValue>of()) : alternatives) {
            Map<String, ConfigValue> defaults = merged(inherited, Map.of());
            Map<String, ConfigValue> before = new HashMap<>(described);
            before.putAll(inherited);
            before.putAll(own);
            Map<String, ConfigValue> after = new HashMap<>(before);
            basis.shown().forEach((key, value) -> {
                after.remove(key);
                value.or(() -> Optional.ofNullable(defaults.get(key))).ifPresent(known -> after.put(key, known));
            });
            basis.writes().keySet().forEach(key -> all.add("topic " + topic.name(), topic, key, before, after));
        }
        return all.effects;
    }

    @CanIgnoreReturnValue
    private ConfigPlan.Effect add(
            String subject, Topic topic, String key, Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        ConfigPlan.Effect effect = new ConfigPlan.Effect(
                subject,
                key,
                Optional.ofNullable(before.get(key)),
                Optional.ofNullable(after.get(key)),
                ConfigRisk.between(topic, key, texts(before), texts(after)).stream()
                        .filter(risk -> !(risk.isAssumed() && change.isUnchecked(key)))
                        .toList());
        effects.add(effect);
        return effect;
    }

    private static Map<String, ConfigValue> merged(Map<String, ConfigValue> inherited, Map<String, ConfigValue> own) {
        Map<String, ConfigValue> all = new HashMap<>(inherited);
        InheritedConfigs.offUnlessSet()
                .forEach(key -> all.put(key, new ConfigValue("false", ConfigValue.Source.DEFAULT)));
        all.putAll(own);
        return all;
    }

    private static Map<String, ConfigValue> overrides(Map<String, ConfigValue> values) {
        Map<String, ConfigValue> own = new HashMap<>(values);
        own.values().removeIf(value -> value.source() != ConfigValue.Source.DYNAMIC_TOPIC);
        return own;
    }

    private static Map<String, String> texts(Map<String, ConfigValue> values) {
        Map<String, String> texts = new HashMap<>();
        values.forEach((key, value) -> {
            if (!value.isHidden()) {
                texts.put(key, value.value().strip());
            }
        });
        return texts;
    }
}
