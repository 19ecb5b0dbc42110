// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static io.quorate.backup.ConfigScope.BROKER;
import static io.quorate.backup.ConfigScope.TOPIC;

import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreItem.OfConfigs;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.OfflineTopics;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Works out the effective configs of brokers and topics before and after a restore, and has {@link ConfigRisk} judge the difference.
 *
 * @param writes all values that the restore would set, by resource (an item without a key)
 */
record RestoreEffects(RestoreTarget target, Map<OfConfigs, Map<String, String>> writes) {
    private static final ConfigSet UNKNOWN = new ConfigSet(Map.of());

    /** The risks of one of the writes, and its warnings, which are {@link Risk#SAFE}. */
    List<ConfigRisk> risks(ConfigScope scope, String name, String key, String value) {
        ClusterState state = target.state();
        Set<Integer> brokers = new TreeSet<>(
                state.brokers().orElse(List.of()).stream().map(Broker::nodeId).toList());
        List<ConfigRisk> risks = new ArrayList<>();
        ConfigRisk.ofEligibleLeaders(state, scope.resource(name), Set.of(key)).ifPresent(risks::add);
        if (scope == TOPIC) {
            Topic topic = state.topic(name).orElseThrow();
            for (int nodeId : InheritedConfigs.replicaBrokers(topic, brokers)) {
                Map<String, String> after = effectiveTopicConfigs(topic, restoredDefaults(nodeId));
                after.putAll(plannedWrites(scope, name));
                risks.addAll(ConfigRisk.between(
                        topic, key, effectiveTopicConfigs(topic, topicDefaults(brokerConfigs(nodeId))), after));
            }
            addRisksOfUnreadDefaults(topic, key, risks);
        } else if (name.equals(ConfigScope.EVERY_BROKER)) {
            // kafka-clients before 4.0 do not list a broker that is down, but a cluster default reaches it too. So add
            // every broker that has a replica. A broker with its own value for the key is not affected.
            state.topics()
                    .orElse(Map.of())
                    .values()
                    .forEach(topic -> brokers.addAll(InheritedConfigs.replicaBrokers(topic, Set.of())));
            brokers.stream()
                    .filter(nodeId ->
                            !currentOverrides(BROKER, String.valueOf(nodeId)).containsKey(key))
                    .forEach(nodeId -> addBrokerRisks(nodeId, key, value, risks));
        } else {
            addBrokerRisks(Integer.parseInt(name), key, value, risks);
        }
        if (key.equals(ControllerElections.CONFIG)) {
            addRisksOfElectionByController(scope, name, value, risks);
        }
        return risks.stream()
                .filter(risk -> risk.risk() != Risk.SAFE || risk.warning().isPresent())
                .distinct()
                .toList();
    }

    /**
     * Returns the offline topics that one of the writes may cost records, given its {@link #risks}. Empty for a config whose harm does not
     * depend on offline partitions.
     */
    Optional<List<String>> offlineTopics(ConfigScope scope, String name, String key, List<ConfigRisk> risks) {
        ClusterState state = target.state();
        if (key.equals(ElrImpact.CONFIG)) {
            return Optional.of(OfflineTopics.losingEligibleLeaders(state, scope.resource(name)));
        }
        if (!key.equals(ControllerElections.CONFIG)) {
            return Optional.empty();
        }
        return Optional.of(
                risks.stream().noneMatch(risk -> risk.risk() == Risk.DATA_LOSS)
                        ? List.of()
                        : OfflineTopics.among(
                                scope == TOPIC
                                        ? state.topic(name).stream()
                                        : ControllerElections.inheritingTopics(state).stream()));
    }

    private void addRisksOfUnreadDefaults(Topic topic, String key, List<ConfigRisk> risks) {
        Set<Integer> readBrokers =
                target.state().brokerConfigs().orElse(Map.of()).keySet();
        ReplicaDefaults replicaDefaults =
                ReplicaDefaults.ofValues(target.state(), topic, plannedWrites(TOPIC, topic.name()));
        risks.addAll(replicaDefaults.furtherRisks(target.state(), key, risks));
        if (!readBrokers.containsAll(InheritedConfigs.replicaBrokers(topic, Set.of()))
                && (InheritedConfigs.hasOfflinePartitionOnUnreadBroker(topic, readBrokers)
                        || !replicaDefaults.areKnown(target.state(), key))) {
            Map<String, String> before = InheritedConfigs.withoutInheritedValues(
                    effectiveTopicConfigs(topic, Map.of()),
                    currentOverrides(TOPIC, topic.name()).keySet());
            Map<String, String> after = new HashMap<>(before);
            after.putAll(plannedWrites(TOPIC, topic.name()));
            risks.addAll(ConfigRisk.ofUnreadDefaults(
                    topic, readBrokers, risks, ConfigRisk.between(topic, key, before, after)));
        }
    }

    /** Adds the risks of turning on unclean elections in the controller, unless the brokers' values have already shown that risk. */
    private void addRisksOfElectionByController(ConfigScope scope, String name, String value, List<ConfigRisk> risks) {
        ClusterState state = target.state();
        String key = ControllerElections.CONFIG;
        boolean mayTurnOn;
        if (scope == TOPIC || name.equals(ConfigScope.EVERY_BROKER)) {
            Optional<String> before = Optional.ofNullable(
                            currentOverrides(scope, name).get(key))
                    .or(() -> Optional.ofNullable(
                            currentOverrides(BROKER, ConfigScope.EVERY_BROKER).get(key)));
            mayTurnOn = ControllerElections.mayTurnOn(state, before, Optional.of(value));
        } else {
            Map<String, String> node = brokerConfigs(Integer.parseInt(name));
            mayTurnOn = ControllerElections.mayTurnOnAtNode(
                    Optional.ofNullable(node.get("process.roles")),
                    Optional.ofNullable(node.get(key)),
                    Optional.of(value));
        }
        if (!mayTurnOn || risks.stream().anyMatch(risk -> risk.risk() == Risk.DATA_LOSS)) {
            return;
        }
        boolean isShown = risks.stream().anyMatch(risk -> risk.risk() == Risk.DURABILITY);
        (scope == TOPIC ? state.topic(name).stream() : ControllerElections.inheritingTopics(state).stream())
                .map(ConfigRisk::ofElectionByController)
                .filter(risk -> !isShown || risk.risk() != Risk.SAFE)
                .forEach(risks::add);
        if (scope != TOPIC && InheritedConfigs.gapThatMayHideTopics(state).isPresent()) {
            risks.add(new ConfigRisk(Risk.DATA_LOSS, ControllerElections.RISK_TO_UNOBSERVED_TOPICS));
        }
    }

    /** Adds the risks of setting a value on one broker: those for the broker itself, and those for each topic that inherits the value. */
    private void addBrokerRisks(int nodeId, String key, String value, List<ConfigRisk> risks) {
        Map<String, String> broker = brokerConfigs(nodeId);
        // A key for one listener that is not set has the value of the key without the prefix.
        Optional<String> now = Optional.ofNullable(broker.get(key))
                .or(() -> Optional.ofNullable(broker.get(key.replaceFirst("^listener\\.name\\.[^.]+\\.", ""))));
        if (now.filter(value::equals).isEmpty()) {
            risks.addAll(ConfigRisk.ofBroker(key, now, Optional.of(value)));
            // A higher limit is harmless if somebody asks for it, but a backup may be older than the decision to keep
            // clients out.
            if (key.contains("max.connection") && now.filter("0"::equals).isPresent()) {
                risks.add(new ConfigRisk(
                        Risk.AVAILABILITY, "it admits clients that may have been locked out on purpose"));
            }
        }
        InheritedConfigs.topicKeyOf(key).ifPresent(topicKey -> {
            Map<String, String> before = new HashMap<>(topicDefaults(broker));
            before.keySet().retainAll(Set.of(topicKey));
            DefaultChange change = new DefaultChange(topicKey, before, topicDefaults(Map.of(key, value)));
            addRisksOfUnobservedTopics(change, risks);
            addRisksOfInheritingTopics(nodeId, change, risks);
        });
    }

    /** What one write does to the default of a topic config. The maps are in the form that {@link ConfigRisk#between} takes. */
    private record DefaultChange(String key, Map<String, String> before, Map<String, String> after) {
        Optional<String> newDefault() {
            return Optional.ofNullable(after.get(key));
        }
    }

    private void addRisksOfUnobservedTopics(DefaultChange change, List<ConfigRisk> risks) {
        InheritedConfigs.gapThatMayHideTopics(target.state()).ifPresent(gap -> {
            List<ConfigRisk> ofUnobserved = ConfigRisk.between(
                    InheritedConfigs.UNOBSERVED_TOPIC, change.key(), change.before(), change.after());
            ofUnobserved.forEach(risk ->
                    risks.add(new ConfigRisk(risk.risk(), risk.certainty(), risk.consequence() + "; " + gap.cause())));
            InternalTopics.objectionForHiddenTopics(target.state(), change.key(), change.newDefault())
                    .filter(_ -> hasDataLoss(ofUnobserved))
                    .ifPresent(reason -> risks.add(new ConfigRisk(Risk.IMPOSSIBLE, reason)));
        });
    }

    private void addRisksOfInheritingTopics(int nodeId, DefaultChange change, List<ConfigRisk> risks) {
        String key = change.key();
        Map<String, String> defaults = topicDefaults(brokerConfigs(nodeId));
        Map<String, String> restored = restoredDefaults(nodeId);
        for (Topic topic : new TreeMap<>(target.state().topics().orElse(Map.of())).values()) {
            if (InheritedConfigs.replicaBrokers(topic, Set.of(nodeId)).contains(nodeId)
                    && !currentOverrides(TOPIC, topic.name()).containsKey(key)) {
                Map<String, String> before = effectiveTopicConfigs(topic, defaults);
                before.remove(key); // another broker may have described the topic
                before.putAll(change.before());
                Map<String, String> after = effectiveTopicConfigs(topic, restored);
                after.putAll(plannedWrites(TOPIC, topic.name()));
                after.putAll(change.after());
                List<ConfigRisk> ofTopic = ConfigRisk.between(topic, key, before, after);
                risks.addAll(ofTopic);
                // A backup of the target may leave out the configs of internal topics, so ask their descriptions.
                InternalTopics.objectionToConfigChange(topic.name(), key, change.newDefault())
                        .filter(_ -> hasDataLoss(ofTopic)
                                && !InheritedChange.overrides(described(topic)).containsKey(key))
                        .ifPresent(reason -> risks.add(new ConfigRisk(
                                Risk.IMPOSSIBLE,
                                "topic " + topic.name() + " may inherit " + key + ": " + reason
                                        + "; set that on the topic")));
            }
        }
    }

    private static boolean hasDataLoss(List<ConfigRisk> risks) {
        return risks.stream().anyMatch(risk -> risk.risk() == Risk.DATA_LOSS);
    }

    /** Returns a broker's current effective configs. If its configs were not read, only the dynamic values are known. */
    private Map<String, String> brokerConfigs(int nodeId) {
        Map<String, String> values = new HashMap<>(currentOverrides(BROKER, ConfigScope.EVERY_BROKER));
        target.state()
                .brokerConfigs()
                .orElse(Map.of())
                .getOrDefault(nodeId, UNKNOWN)
                .values()
                .forEach((key, value) -> values.put(key, value.value()));
        values.putAll(currentOverrides(BROKER, String.valueOf(nodeId)));
        return values;
    }

    /** Returns what topics inherit from a broker after the restore. Its own values override the restored cluster defaults. */
    private Map<String, String> restoredDefaults(int nodeId) {
        Map<String, String> broker = brokerConfigs(nodeId);
        broker.putAll(plannedWrites(BROKER, ConfigScope.EVERY_BROKER));
        broker.putAll(currentOverrides(BROKER, String.valueOf(nodeId)));
        broker.putAll(plannedWrites(BROKER, String.valueOf(nodeId)));
        return topicDefaults(broker);
    }

    /** Returns a topic's effective configs under the given broker defaults; empty if the topic's configs were not read. */
    private Map<String, String> effectiveTopicConfigs(Topic topic, Map<String, String> defaults) {
        Map<String, String> values = new HashMap<>();
        described(topic).forEach((key, value) -> values.put(key, value.value()));
        if (!values.isEmpty()) {
            values.putAll(defaults);
            values.putAll(currentOverrides(TOPIC, topic.name()));
        }
        return values;
    }

    private Map<String, ConfigValue> described(Topic topic) {
        return target.state()
                .topicConfigs()
                .orElse(Map.of())
                .getOrDefault(topic.name(), UNKNOWN)
                .values();
    }

    private Map<String, String> currentOverrides(ConfigScope scope, String name) {
        return target.cluster()
                .configs(scope)
                .orElse(Map.of())
                .getOrDefault(name, ConfigBackup.NONE)
                .values();
    }

    private Map<String, String> plannedWrites(ConfigScope scope, String name) {
        return writes.getOrDefault(new OfConfigs(scope, name, Optional.empty()), Map.of());
    }

    private static Map<String, String> topicDefaults(Map<String, String> broker) {
        Map<String, ConfigValue> values = new HashMap<>();
        broker.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.OTHER)));
        return InheritedConfigs.topicDefaults(new ConfigSet(values));
    }
}
