// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.change.InheritedChange;
import io.quorate.internal.config.change.InheritedChange.Defaults;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.topic.ConfigRisk;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Computes for {@link ConfigPlanner} how a change of topic or broker configs affects topics, with the same risks as for a topic policy.
 * Each replica inherits the defaults of its own broker, so one key of a topic can have several effects.
 */
final class TopicEffects {
    private final Set<ConfigPlan.Effect> effects = new LinkedHashSet<>();
    private final Set<String> refusals = new LinkedHashSet<>();
    private final ConfigUpdate change;

    private TopicEffects(ConfigUpdate change) {
        this.change = change;
    }

    Collection<ConfigPlan.Effect> effects() {
        return effects;
    }

    /** Why no consent is enough: one of Kafka's internal topics would inherit a value that loses its state. */
    Collection<String> refusals() {
        return refusals;
    }

    static TopicEffects ofBrokerChange(ObservedConfigs seen, ConfigPlanBasis basis) {
        Function<BrokerValues, Defaults> defaultsOf = broker -> Defaults.of(
                broker.settings(),
                broker.settings().withEdits(Resources.level(seen.resource()), basis.redactedWrites()));
        Map<Integer, Defaults> brokers = new TreeMap<>();
        seen.brokers().forEach((nodeId, broker) -> brokers.put(nodeId, defaultsOf.apply(broker)));
        // Old clients do not list a broker that is down.
        Optional<Defaults> unlisted = Optional.of(seen.config())
                .filter(config -> seen.resource().isDefault())
                .map(config -> defaultsOf.apply(BrokerValues.unread(config)));

        TopicEffects all = new TopicEffects(basis.change());
        InheritedChange.findAll(
                        seen.state(), InheritedChange.topicKeys(basis.writes().keySet()), brokers, unlisted)
                .forEach(all::addInheritedEffect);
        return all;
    }

    private void addInheritedEffect(InheritedChange inherited) {
        String topic = inherited.topic().name();
        String key = inherited.key();
        String subject = inherited.isOfUnobservedTopics()
                ? "hidden or unreadable topics"
                : "topic " + topic + (inherited.areOverridesKnown() ? "" : " (its configs could not be read)");
        ConfigPlan.Effect effect = add(subject, key, inherited.before(), inherited.after(), inherited.risks());
        if (effect.risks().containsKey(Risk.DATA_LOSS)) {
            InternalTopics.objectionToConfigChange(topic, key, inherited.after().map(ConfigValue::value))
                    .ifPresent(reason -> refusals.add(
                            inherited.areOverridesKnown()
                                    ? subject + " inherits " + key + ": " + reason + "; set that on the topic first"
                                    : subject + " may inherit " + key + ": " + reason
                                            + "; plan again with DESCRIBE_CONFIGS on the topic"));
        }
    }

    static Collection<ConfigPlan.Effect> ofTopicChange(ObservedConfigs seen, ConfigPlanBasis basis) {
        Topic topic = seen.topic().orElseThrow();
        Map<String, ConfigValue> described = new HashMap<>();
        seen.config().entries().forEach(entry -> Values.of(entry)
                .ifPresent(value -> described.put(entry.name(), value)));
        Map<String, ConfigValue> own = InheritedChange.overrides(described);

        TopicEffects all = new TopicEffects(basis.change());
        List<Map<String, ConfigValue>> alternatives =
                InheritedConfigs.replicaBrokers(topic, seen.brokers().keySet()).stream()
                        .map(nodeId -> Optional.ofNullable(seen.brokers().get(nodeId))
                                .map(broker -> broker.settings().topicDefaults())
                                .orElse(Map.of()))
                        .distinct()
                        .toList();
        for (Map<String, ConfigValue> inherited :
                alternatives.isEmpty() ? List.of(Map.<String, ConfigValue>of()) : alternatives) {
            Map<String, ConfigValue> defaults = InheritedChange.effectiveValues(inherited, Map.of());
            Map<String, ConfigValue> before = new HashMap<>(described);
            before.putAll(inherited);
            before.putAll(own);
            Map<String, ConfigValue> after = new HashMap<>(before);
            basis.redactedWrites().forEach((key, value) -> {
                after.remove(key);
                value.or(() -> Optional.ofNullable(defaults.get(key))).ifPresent(known -> after.put(key, known));
            });
            basis.writes()
                    .keySet()
                    .forEach(key -> all.add(
                            "topic " + topic.name(),
                            key,
                            Optional.ofNullable(before.get(key)),
                            Optional.ofNullable(after.get(key)),
                            InheritedChange.assessRisks(topic, key, before, after)));
        }
        return all.effects;
    }

    @CanIgnoreReturnValue
    private ConfigPlan.Effect add(
            String subject, String key, Optional<ConfigValue> from, Optional<ConfigValue> to, List<ConfigRisk> risks) {
        ConfigPlan.Effect effect = new ConfigPlan.Effect(
                subject,
                key,
                from,
                to,
                risks.stream()
                        .filter(risk -> !(risk.isAssumed() && change.isUnchecked(key)))
                        .toList());
        effects.add(effect);
        return effect;
    }
}
