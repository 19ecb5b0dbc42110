// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ReplicaDefaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds the risks of config edits of one topic. It computes the topic's effective configs before and after the edits, for each distinct set
 * of broker defaults, and lets {@link ConfigRisk#between} judge the difference. {@link DriftRisks} uses it for reports, and
 * {@link ChangePlanning} and {@link StepReview} for plans.
 */
final class ConfigEffects {
    /**
     * Groups of other configs on which the risk of an edit may depend. A group becomes a premise of the step if the risks differ without
     * it. Each limit of segments or batches is a group of its own, so that its change makes only those plans stale that depend on it.
     */
    private static final List<Set<String>> CONTEXTS = List.of(
            ConfigRisk.contextKeys().stream()
                    .filter(key ->
                            !key.equals(EffectiveConfigs.SEGMENT_BYTES) && !key.equals(EffectiveConfigs.SEGMENT_MS))
                    .collect(Collectors.toUnmodifiableSet()),
            Set.of(EffectiveConfigs.SEGMENT_BYTES),
            Set.of(EffectiveConfigs.SEGMENT_MS),
            Set.of(EffectiveConfigs.MAX_MESSAGE_BYTES));

    private final Topic topic;
    private final Map<String, ConfigValue> observedConfigs;
    private final InheritedConfigs inherited;
    private final ClusterState state;

    ConfigEffects(Topic topic, ClusterState state, InheritedConfigs inherited) {
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(topic.name());
        this.topic = topic;
        this.observedConfigs = configs == null ? Map.of() : configs.values();
        this.inherited = inherited;
        this.state = state;
    }

    static Optional<ConfigRisk> eligibleLeadersRisk(ClusterState state, String topic, String key) {
        return ConfigRisk.ofEligibleLeaders(state, new ConfigResource(ConfigResource.Type.TOPIC, topic), Set.of(key));
    }

    /**
     * Returns the risks of each edit, if only those are made whose risks are all accepted. Leaving one out can make another one
     * harmful, such as a short retention that was meant to come with {@code cleanup.policy=compact}, so the rest is judged again.
     */
    Map<TopicDrift, List<ConfigRisk>> judge(List<ConfigEdit> edits, Predicate<Risk> accepted) {
        Map<TopicDrift, List<ConfigRisk>> risks = new HashMap<>();
        List<ConfigEdit> made = new ArrayList<>(edits);
        boolean dropped = true;
        while (dropped) {
            made.forEach(edit -> risks.put(edit.drift(), risksWithUnseenSettings(edit, made)));
            dropped = made.removeIf(edit -> risks.getOrDefault(edit.drift(), List.of()).stream()
                    .anyMatch(risk -> risk.risk() != Risk.SAFE && !accepted.test(risk.risk())));
        }
        return risks;
    }

    /** The values that must still hold when these edits are made, because their risks depend on them. */
    Premises premises(List<ConfigEdit> edits) {
        Premises premises = new Premises(new TreeMap<>(), new TreeMap<>());
        for (ConfigEdit edit : edits) {
            addPremise(edit.key(), premises);
            if (edit.value().isEmpty()) {
                inherited
                        .valuesWithoutOverride(topic, edit.key())
                        .ifPresent(defaults -> premises.brokerDefaults().put(edit.key(), defaults));
            }
            for (Set<String> context : CONTEXTS) {
                if (!risks(edit, edits, Set.of()).equals(risks(edit, edits, context))) {
                    context.stream().filter(observedConfigs::containsKey).forEach(key -> addPremise(key, premises));
                }
            }
        }
        return premises;
    }

    /** The {@code before} and the {@code brokerDefaults} of a {@link TopicStep.AlterConfigs}. */
    record Premises(Map<String, String> values, Map<String, List<String>> brokerDefaults) {}

    private void addPremise(String key, Premises premises) {
        premises.values().put(key, value(key));
        Set<String> defaults = inheritedValues(key);
        if (!defaults.isEmpty()) {
            premises.brokerDefaults().put(key, List.copyOf(defaults));
        }
    }

    /** The values that the topic inherits from the brokers whose configs were read; none if it has an override. */
    Set<String> inheritedValues(String key) {
        return isOverride(key) ? Set.of() : inherited.brokersByDefaultValue(key).keySet();
    }

    private boolean isOverride(String key) {
        ConfigValue value = observedConfigs.get(key);
        return value != null && value.source() == ConfigValue.Source.DYNAMIC_TOPIC;
    }

    /** Names the brokers whose defaults differ or were not read; empty text, or a clause that begins with a semicolon. */
    String describeDefaults(ConfigEdit edit) {
        if (inherited.possibleDefaults(topic).size() == 1) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        Set<String> keys = new LinkedHashSet<>(List.of(edit.key()));
        keys.addAll(premises(List.of(edit)).values().keySet());
        boolean inherits = false;
        for (String key : keys) {
            Map<String, List<Integer>> known = inherited.brokersByDefaultValue(key);
            boolean applies =
                    !isOverride(key) || (key.equals(edit.key()) && edit.value().isEmpty());
            inherits |= !isOverride(key) && !known.isEmpty();
            if (applies && known.size() > 1) {
                text.append("; the default of ").append(key).append(" is ");
                text.append(known.entrySet().stream()
                        .map(entry -> entry.getKey() + " on brokers " + entry.getValue())
                        .collect(Collectors.joining(" and ")));
            }
        }
        if (inherits
                && edit.value().isPresent()
                && !inherited.unreadBrokersOf(topic).isEmpty()) {
            text.append("; the defaults of brokers ").append(inherited.unreadBrokersOf(topic));
            text.append(
                    inherited.hasPartitionOnlyOnUnreadBrokers(topic) || hasOfflinePartitionOnUnreadBroker()
                            ? " could not be read, so the worst case is assumed"
                            : " could not be read, and are assumed to match the other brokers");
        }
        return text.toString();
    }

    private String value(String key) {
        ConfigValue value = observedConfigs.get(key);
        return value == null ? "" : value.value();
    }

    /**
     * Returns the risks of one edit when it is written together with {@code allEdits}, under any of the brokers' defaults. The configs in
     * {@code unknownKeys}, except the edited one, are treated as unknown.
     */
    private List<ConfigRisk> risks(ConfigEdit edit, List<ConfigEdit> allEdits, Set<String> unknownKeys) {
        Map<Risk, ConfigRisk> risks = new LinkedHashMap<>();
        boolean changesUsedValue = false;
        for (Map<String, String> defaults : inherited.possibleDefaults(topic)) {
            // The topic was described by one broker; another may give it other defaults.
            for (Map<String, String> before : List.of(effective(Map.of()), effective(defaults))) {
                before.keySet().removeIf(key -> unknownKeys.contains(key) && !key.equals(edit.key()));
                if (defaults.isEmpty() && inherited.hasPartitionOnlyOnUnreadBrokers(topic)) {
                    // No running replica shows what such a partition retains or accepts today.
                    before.keySet()
                            .removeIf(key -> !isOverride(key)
                                    && InheritedConfigs.valueWithoutOverride(defaults, key)
                                            .isEmpty());
                }
                Map<String, String> after = new HashMap<>(before);
                allEdits.forEach(other -> apply(other, defaults, after));
                apply(edit, defaults, after); // two patterns may declare different values
                ConfigRisk.between(topic, edit.key(), before, after)
                        .forEach(risk -> risks.merge(risk.risk(), risk, ConfigEffects::preferWarning));
                EffectiveConfigs result = EffectiveConfigs.of(after);
                boolean unused = EffectiveConfigs.of(before).ignores(edit.key()) && result.ignores(edit.key());
                changesUsedValue |= !unused && !result.is(edit.key(), value(edit.key()));
            }
        }
        // Removing an override needs consent to UNKNOWN_OWNER only if it may change a value that the topic uses.
        if (changesUsedValue && edit.value().isEmpty()) {
            risks.put(Risk.UNKNOWN_OWNER, new ConfigRisk(Risk.UNKNOWN_OWNER, "it may have been set on purpose"));
        }
        eligibleLeadersRisk(state, topic.name(), edit.key())
                .ifPresent(risk -> risks.merge(
                        risk.risk(),
                        risk,
                        (one, other) -> new ConfigRisk(one.risk(), one.reason() + "; " + other.reason())));
        if (risks.size() > 1) {
            risks.remove(Risk.SAFE);
        }
        return List.copyOf(risks.values());
    }

    /** A change may be harmless under one broker's defaults, and have a warning under another's. */
    private static ConfigRisk preferWarning(ConfigRisk first, ConfigRisk later) {
        return first.warning().isEmpty() && later.warning().isPresent() ? later : first;
    }

    /**
     * Adds the risks that come from settings that were not read. They have no part in the {@link #premises}, which stored plans record and
     * which must not differ when a partition loses its leader.
     */
    private List<ConfigRisk> risksWithUnseenSettings(ConfigEdit edit, List<ConfigEdit> allEdits) {
        List<ConfigRisk> risks = new ArrayList<>(risks(edit, allEdits, Set.of()));
        if (mayTurnOnElections(edit) && risks.stream().noneMatch(ConfigEffects::isRiskOfElection)) {
            risks.add(ConfigRisk.ofElectionByController(topic));
        }
        Map<String, Optional<String>> values = new HashMap<>();
        allEdits.forEach(other -> values.put(other.key(), other.value()));
        values.put(edit.key(), edit.value());
        ReplicaDefaults replicaDefaults = new ReplicaDefaults(topic, observedConfigs, values);
        risks.addAll(replicaDefaults.furtherRisks(state, edit.key(), risks));
        // A start-up check warns only of the defaults that it has asked for. describeDefaults names a broker that is
        // down.
        boolean wasAskedInVain = replicaDefaults.hasUnansweredBroker(state)
                || state.brokerConfigs().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.DENIED);
        if (hasOfflinePartitionOnUnreadBroker() || (wasAskedInVain && !replicaDefaults.areKnown(state, edit.key()))) {
            risks.addAll(
                    ConfigRisk.ofUnreadDefaults(topic, inherited.readBrokers(), risks, worstRisks(edit, allEdits)));
        }
        if (risks.size() > 1) {
            boolean needsConsent = risks.stream().anyMatch(risk -> risk.risk() != Risk.SAFE);
            risks.removeIf(risk ->
                    risk.risk() == Risk.SAFE && (needsConsent || risk.warning().isEmpty()));
        }
        return List.copyOf(risks);
    }

    private static boolean isRiskOfElection(ConfigRisk risk) {
        return risk.risk() == Risk.DATA_LOSS || risk.risk() == Risk.DURABILITY;
    }

    /** Whether the edit may make a KRaft controller begin unclean elections for the topic. */
    private boolean mayTurnOnElections(ConfigEdit edit) {
        return edit.key().equals(ControllerElections.CONFIG)
                && ControllerElections.mayTurnOn(
                        state,
                        ControllerElections.sharedWithController(Optional.ofNullable(observedConfigs.get(edit.key()))),
                        edit.value().or(() -> ControllerElections.clusterDefault(state)));
    }

    private boolean hasOfflinePartitionOnUnreadBroker() {
        return InheritedConfigs.hasOfflinePartitionOnUnreadBroker(topic, inherited.readBrokers());
    }

    /** Returns the risks of one edit if no inherited value is known. */
    private List<ConfigRisk> worstRisks(ConfigEdit edit, List<ConfigEdit> allEdits) {
        Map<String, String> before = InheritedConfigs.withoutInheritedValues(
                effective(Map.of()),
                observedConfigs.keySet().stream().filter(this::isOverride).collect(Collectors.toSet()));
        Map<String, String> after = new HashMap<>(before);
        allEdits.forEach(other -> apply(other, Map.of(), after));
        apply(edit, Map.of(), after);
        return ConfigRisk.between(topic, edit.key(), before, after);
    }

    private Map<String, String> effective(Map<String, String> defaults) {
        Map<String, String> values = new HashMap<>();
        observedConfigs.forEach((key, value) -> values.put(
                key,
                value.source() == ConfigValue.Source.DYNAMIC_TOPIC
                        ? value.value()
                        : defaults.getOrDefault(key, value.value())));
        return values;
    }

    private static void apply(ConfigEdit edit, Map<String, String> defaults, Map<String, String> configs) {
        edit.value()
                .or(() -> InheritedConfigs.valueWithoutOverride(defaults, edit.key()))
                .ifPresentOrElse(value -> configs.put(edit.key(), value), () -> configs.remove(edit.key()));
    }
}
