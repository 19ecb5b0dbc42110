// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.InheritedChange.Defaults;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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
    /** The subject of the effects on topics that were not seen. Facts contain it, so it is a stored format. */
    static final String UNOBSERVED_TOPICS = "hidden or unreadable topics";

    private final Set<ConfigPlan.Effect> effects = new LinkedHashSet<>();
    private final Set<Reason> refusals = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> topicsWithElectionRisk = new HashSet<>();
    private final ConfigUpdate change;

    private TopicEffects(ConfigUpdate change) {
        this.change = change;
    }

    Collection<ConfigPlan.Effect> effects() {
        return effects;
    }

    /** The warnings of all effects, as notes. Effects that differ only in their warnings are equal, so {@link #effects} may lack some. */
    Collection<String> warnings() {
        return warnings;
    }

    /** Why no consent is enough: one of Kafka's internal topics would inherit a value that loses its state. */
    Collection<Reason> refusals() {
        return refusals;
    }

    /** Finds the topics that inherit a changed value from one broker, or from the cluster's defaults. */
    static TopicEffects ofBrokerChange(ObservedConfigs observed, ConfigPlanBasis basis) {
        Function<BrokerValues, Defaults> defaultsOf = broker -> Defaults.of(
                broker.settings(),
                broker.settings().withEdits(Resources.level(observed.resource()), basis.redactedWrites()));
        Map<Integer, Defaults> defaultsByBroker = new TreeMap<>();
        observed.brokers().forEach((nodeId, broker) -> defaultsByBroker.put(nodeId, defaultsOf.apply(broker)));
        // kafka-clients before 4.0 do not list a broker that is down, so a topic can have a replica on a broker that is
        // missing from defaultsByBroker. A change of the cluster's defaults reaches that broker too, so it is judged as
        // if it had only those defaults. A change of one broker affects no other, and needs no fallback.
        Optional<Defaults> unlistedBrokerDefaults = Optional.of(observed.config())
                .filter(config -> observed.resource().isDefault())
                .map(config -> defaultsOf.apply(BrokerValues.unread(config)));

        TopicEffects all = new TopicEffects(basis.change());
        InheritedChange.findAll(
                        observed.state(),
                        InheritedChange.topicKeys(basis.writes().keySet()),
                        defaultsByBroker,
                        unlistedBrokerDefaults)
                .forEach(inherited -> all.addInheritedEffect(inherited, observed.state()));
        if (mayTurnOnElectionsForAllTopics(observed, basis)) {
            ControllerElections.inheritingTopics(observed.state())
                    .forEach(topic -> all.addElectionByController(topic, basis));
        }
        return all;
    }

    /** Whether a change of the cluster's defaults or of one node may turn on unclean elections in the controller. */
    static boolean mayTurnOnElectionsForAllTopics(ObservedConfigs observed, ConfigPlanBasis basis) {
        String key = ControllerElections.CONFIG;
        if (!basis.writes().containsKey(key)) {
            return false;
        }
        if (observed.resource().isDefault()) {
            return ControllerElections.mayTurnOn(
                    observed.state(),
                    observed.own(key).map(ConfigValue::value),
                    basis.writes().getOrDefault(key, Optional.empty()));
        }
        return observed.brokers().values().stream()
                .map(BrokerValues::settings)
                .anyMatch(node -> ControllerElections.mayTurnOnAtNode(
                        node.strongestValue("process.roles").map(ConfigValue::value),
                        node.effectiveValue(key).map(ConfigValue::value),
                        node.withEdits(Resources.level(observed.resource()), basis.redactedWrites())
                                .effectiveValue(key)
                                .map(ConfigValue::value)));
    }

    /** Adds an effect for a topic that is at risk, or a warning, unless the defaults of the topic's brokers already gave it a risk. */
    private void addElectionByController(Topic topic, ConfigPlanBasis basis) {
        String key = ControllerElections.CONFIG;
        Subject subject = new Subject.Topic(topic.name());
        ConfigRisk risk = ConfigRisk.ofElectionByController(topic);
        if (!topicsWithElectionRisk.contains(topic.name())) {
            risk.warning()
                    .ifPresentOrElse(
                            warning -> warnings.add(key + ": " + warning),
                            () -> addEffect(new ConfigPlan.Effect(
                                    subject,
                                    key,
                                    Optional.empty(),
                                    basis.redactedWrites().getOrDefault(key, Optional.empty()),
                                    List.of(risk))));
        }
    }

    private void addInheritedEffect(InheritedChange inherited, ClusterState state) {
        String topic = inherited.topic().name();
        String key = inherited.key();
        String subject = inherited.isOfUnobservedTopics()
                ? UNOBSERVED_TOPICS
                : "topic " + topic + (inherited.areOverridesKnown() ? "" : " (its configs could not be read)");
        ConfigPlan.Effect effect = new ConfigPlan.Effect(
                inherited.isOfUnobservedTopics() ? new Subject.Other(UNOBSERVED_TOPICS) : new Subject.Topic(topic),
                subject,
                key,
                inherited.before(),
                inherited.after(),
                withoutWaivedRisk(key, inherited.risks()),
                Optional.empty());
        addEffect(effect);
        if (key.equals(ControllerElections.CONFIG) && !effect.risks().isEmpty()) {
            topicsWithElectionRisk.add(topic);
        }
        if (!effect.risks().containsKey(Risk.DATA_LOSS)) {
            return;
        }
        if (inherited.isOfUnobservedTopics()) {
            InternalTopics.objectionForHiddenTopics(
                            state, key, inherited.after().map(ConfigValue::value))
                    .ifPresent(reason -> refusals.add(Reason.of(Problem.Kind.UNSAFE, effect.subject(), reason)));
        } else {
            InternalTopics.objectionToConfigChange(topic, key, inherited.after().map(ConfigValue::value))
                    .ifPresent(reason -> refusals.add(Reason.of(
                            Problem.Kind.UNSAFE,
                            effect.subject(),
                            inherited.areOverridesKnown()
                                    ? subject + " inherits " + key + ": " + reason + "; set that on the topic first"
                                    : subject + " may inherit " + key + ": " + reason
                                            + "; plan again with DESCRIBE_CONFIGS on the topic")));
        }
    }

    /**
     * Compares the topic's effective configs before and after a change of its overrides, once for each distinct set of defaults among the
     * brokers of its replicas. The effect for a broker that was not read shows the described values, because the facts of stored plans
     * contain those. It also has the risks under the defaults that the brokers have described, or else those of the worst case.
     */
    static TopicEffects ofTopicChange(ObservedConfigs observed, ConfigPlanBasis basis) {
        Topic topic = observed.topic().orElseThrow();
        Map<String, ConfigValue> described = new HashMap<>();
        observed.config()
                .entries()
                .forEach(entry -> Values.of(entry).ifPresent(value -> described.put(entry.name(), value)));

        TopicEffects all = new TopicEffects(basis.change());
        Map<String, Optional<String>> writes = new HashMap<>();
        basis.redactedWrites().forEach((key, value) -> writes.put(key, value.map(ConfigValue::value)));
        ReplicaDefaults replicaDefaults = new ReplicaDefaults(topic, described, writes);
        for (Map<String, ConfigValue> brokerDefaults : distinctBrokerDefaults(observed, topic)) {
            ReplicaValues values = ReplicaValues.under(brokerDefaults, described, basis);
            for (String key : basis.writes().keySet()) {
                List<ConfigRisk> risks =
                        new ArrayList<>(InheritedChange.assessRisks(topic, key, values.before(), values.after()));
                if (key.equals(ControllerElections.CONFIG)
                        && mayTurnOnElections(observed, described, values.after())
                        && risks.stream().allMatch(risk -> risk.risk() == Risk.SAFE)) {
                    risks.add(ConfigRisk.ofElectionByController(topic));
                }
                if (values.isBrokerUnread()) {
                    risks.addAll(replicaDefaults.furtherRisks(observed.state(), key, risks));
                    if (InheritedConfigs.hasOfflinePartitionOnUnreadBroker(
                                    topic, observed.brokers().keySet())
                            || !replicaDefaults.areKnown(observed.state(), key)) {
                        risks.addAll(ConfigRisk.ofUnreadDefaults(
                                withoutUnreachableLeaders(topic, observed.unreachableBrokers()),
                                observed.brokers().keySet(),
                                risks,
                                values.worstCaseRisks(topic, key)));
                    }
                }
                all.addEffect(new ConfigPlan.Effect(
                        new Subject.Topic(topic.name()),
                        key,
                        Optional.ofNullable(values.before().get(key)),
                        Optional.ofNullable(values.after().get(key)),
                        all.withoutWaivedRisk(key, risks)));
            }
        }
        return all;
    }

    /** Returns at least one set of defaults. That of a broker that was not read has no values. */
    private static List<Map<String, ConfigValue>> distinctBrokerDefaults(ObservedConfigs observed, Topic topic) {
        List<Map<String, ConfigValue>> distinct =
                InheritedConfigs.replicaBrokers(topic, observed.brokers().keySet()).stream()
                        .map(nodeId -> Optional.ofNullable(observed.brokers().get(nodeId))
                                .map(broker -> broker.settings().topicDefaults())
                                .orElse(Map.of()))
                        .distinct()
                        .toList();
        return distinct.isEmpty() ? List.of(Map.of()) : distinct;
    }

    /** A topic's effective configs on one broker, before and after a change. {@code overriddenKeys} are those from before. */
    private record ReplicaValues(
            Map<String, ConfigValue> before,
            Map<String, ConfigValue> after,
            Set<String> overriddenKeys,
            boolean isBrokerUnread) {
        static ReplicaValues under(
                Map<String, ConfigValue> brokerDefaults, Map<String, ConfigValue> described, ConfigPlanBasis basis) {
            Map<String, ConfigValue> overrides = InheritedChange.overrides(described);
            // What a key falls back to without an override: this broker's default, or false for a switch that has no
            // broker config.
            Map<String, ConfigValue> valuesWithoutOverride = InheritedChange.effectiveValues(brokerDefaults, Map.of());
            // The description has the defaults of whichever broker answered. Replace them with this broker's where
            // those are known, and put the topic's overrides back on top.
            Map<String, ConfigValue> before = new HashMap<>(described);
            before.putAll(brokerDefaults);
            before.putAll(overrides);
            // An empty value removes the override. In "before" that override hides the default behind it, so
            // the new value comes from valuesWithoutOverride. If that lacks the key, the new value is unknown.
            Map<String, ConfigValue> after = new HashMap<>(before);
            basis.redactedWrites().forEach((key, value) -> {
                after.remove(key);
                value.or(() -> Optional.ofNullable(valuesWithoutOverride.get(key)))
                        .ifPresent(known -> after.put(key, known));
            });
            return new ReplicaValues(before, after, overrides.keySet(), brokerDefaults.isEmpty());
        }

        List<ConfigRisk> worstCaseRisks(Topic topic, String key) {
            return InheritedChange.assessRisks(
                    topic,
                    key,
                    InheritedConfigs.withoutInheritedValues(before, overriddenKeys),
                    InheritedConfigs.withoutInheritedValues(
                            after, InheritedChange.overrides(after).keySet()));
        }
    }

    private static boolean mayTurnOnElections(
            ObservedConfigs observed, Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        return ControllerElections.mayTurnOn(
                observed.state(),
                ControllerElections.sharedWithController(Optional.ofNullable(before.get(ControllerElections.CONFIG))),
                ControllerElections.sharedWithController(Optional.ofNullable(after.get(ControllerElections.CONFIG))));
    }

    /** A broker that has died remains the leader until the controller notices. */
    private static Topic withoutUnreachableLeaders(Topic topic, Set<Integer> unreachable) {
        Topic.Builder copy = Topic.builder(topic.name());
        topic.partitions()
                .forEach(partition -> copy.partition(
                        unreachable.contains(partition.leader())
                                ? partition.toBuilder()
                                        .leader(Partition.NO_LEADER)
                                        .build()
                                : partition));
        return copy.build();
    }

    private void addEffect(ConfigPlan.Effect effect) {
        effects.add(effect);
        effect.warnings().forEach(warning -> warnings.add(effect.key() + ": " + warning));
    }

    /**
     * A topic config that Quorate does not know is assumed to risk data loss. The caller waives that assumed risk, and no other, by setting
     * the key with {@link ConfigUpdate#setUnchecked}.
     */
    private List<ConfigRisk> withoutWaivedRisk(String key, List<ConfigRisk> risks) {
        return risks.stream()
                .filter(risk -> !(risk.isAssumed() && change.isUnchecked(key)))
                .toList();
    }
}
