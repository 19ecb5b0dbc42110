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
import io.quorate.internal.InheritedConfigs;
import io.quorate.topic.ConfigRisk;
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
            for (int nodeId : InheritedConfigs.hosts(topic, brokers)) {
                Map<String, String> after = effective(topic, restoredDefaults(nodeId));
                after.putAll(written(scope, name));
                risks.addAll(ConfigRisk.between(topic, key, effective(topic, inherited(broker(nodeId))), after));
            }
        } else if (name.equals(ConfigScope.EVERY_BROKER)) {
            // Old clients do not list a broker that is down.
            state.topics()
                    .orElse(Map.of())
                    .values()
                    .forEach(topic -> brokers.addAll(InheritedConfigs.hosts(topic, Set.of())));
            brokers.stream()
                    .filter(nodeId -> !set(BROKER, String.valueOf(nodeId)).containsKey(key))
                    .forEach(nodeId -> ofBroker(nodeId, key, value, risks));
        } else {
            ofBroker(Integer.parseInt(name), key, value, risks);
        }
        return risks.stream()
                .filter(risk -> risk.risk() != Risk.SAFE || risk.warning().isPresent())
                .distinct()
                .toList();
    }

    private void ofBroker(int nodeId, String key, String value, List<ConfigRisk> risks) {
        Map<String, String> broker = broker(nodeId);
        Optional<String> now = Optional.ofNullable(broker.get(key))
                .or(() -> Optional.ofNullable(broker.get(key.replaceFirst("^listener\\.name\\.[^.]+\\.", ""))));
        if (now.filter(value::equals).isEmpty()) {
            risks.addAll(ConfigRisk.ofBroker(key, now, Optional.of(value)));
        }
        InheritedConfigs.topicKey(key).ifPresent(topicKey -> {
            Map<String, String> defaults = inherited(broker);
            Map<String, String> restored = restoredDefaults(nodeId);
            Map<String, String> from = new HashMap<>(defaults);
            from.keySet().retainAll(Set.of(topicKey));
            Map<String, String> to = inherited(Map.of(key, value));
            InheritedConfigs.unseen(target.state()).ifPresent(gap -> ConfigRisk.between(
                            InheritedConfigs.UNSEEN, topicKey, from, to)
                    .forEach(risk -> risks.add(new ConfigRisk(risk.risk(), risk.reason() + "; " + gap.cause()))));
            for (Topic topic : new TreeMap<>(target.state().topics().orElse(Map.of())).values()) {
                if (InheritedConfigs.hosts(topic, Set.of(nodeId)).contains(nodeId)
                        && !set(TOPIC, topic.name()).containsKey(topicKey)) {
                    Map<String, String> before = effective(topic, defaults);
                    before.remove(topicKey); // another broker may have described the topic
                    before.putAll(from);
                    Map<String, String> after = effective(topic, restored);
                    after.putAll(written(TOPIC, topic.name()));
                    after.putAll(to);
                    risks.addAll(ConfigRisk.between(topic, topicKey, before, after));
                }
            }
        });
    }

    /** Of a broker that was not read, only the dynamic values are known. */
    private Map<String, String> broker(int nodeId) {
        Map<String, String> values = new HashMap<>(set(BROKER, ConfigScope.EVERY_BROKER));
        target.state()
                .brokerConfigs()
                .orElse(Map.of())
                .getOrDefault(nodeId, UNKNOWN)
                .values()
                .forEach((key, value) -> values.put(key, value.value()));
        values.putAll(set(BROKER, String.valueOf(nodeId)));
        return values;
    }

    private Map<String, String> restoredDefaults(int nodeId) {
        Map<String, String> broker = broker(nodeId);
        broker.putAll(written(BROKER, ConfigScope.EVERY_BROKER));
        broker.putAll(set(BROKER, String.valueOf(nodeId)));
        broker.putAll(written(BROKER, String.valueOf(nodeId)));
        return inherited(broker);
    }

    /** If the topic's overrides are unknown, so is every config. */
    private Map<String, String> effective(Topic topic, Map<String, String> defaults) {
        Map<String, String> values = new HashMap<>();
        described(topic).forEach((key, value) -> values.put(key, value.value()));
        if (!values.isEmpty()) {
            values.putAll(defaults);
            values.putAll(set(TOPIC, topic.name()));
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

    private Map<String, String> set(ConfigScope scope, String name) {
        return target.cluster()
                .configs(scope)
                .orElse(Map.of())
                .getOrDefault(name, ConfigBackup.NONE)
                .values();
    }

    private Map<String, String> written(ConfigScope scope, String name) {
        return writes.getOrDefault(new OfConfigs(scope, name, Optional.empty()), Map.of());
    }

    private static Map<String, String> inherited(Map<String, String> broker) {
        Map<String, ConfigValue> values = new HashMap<>();
        broker.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.OTHER)));
        return InheritedConfigs.of(new ConfigSet(values));
    }
}
