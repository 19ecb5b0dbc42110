// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Judges edits of a topic's configs by the {@linkplain ClusterState#describedTopicDefaults() defaults that its brokers have described}.
 *
 * <p>Topic declarations, config changes and restores use it where the brokers' configs were not read. It only adds risks, and has no part
 * in the values that plans record, so that the facts of stored plans keep their meaning.
 */
public final class ReplicaDefaults {
    private static final Set<String> RETENTION_LIMITS = Set.of("retention.ms", "retention.bytes");

    private static final ConfigSet NO_DEFAULTS = new ConfigSet(Map.of());

    /** Edits that are written together. An empty value removes the override of its key. */
    private record Edits(Map<String, Optional<String>> byKey) {
        boolean setsValue(String key) {
            return byKey.getOrDefault(key, Optional.empty()).isPresent();
        }

        boolean removesAnyOverride() {
            return byKey.containsValue(Optional.<String>empty());
        }

        Edits only(String key) {
            return new Edits(Map.of(key, byKey.getOrDefault(key, Optional.empty())));
        }

        Map<String, String> applyTo(Map<String, String> before) {
            Map<String, String> after = new HashMap<>(before);
            byKey.forEach((key, value) -> value.or(() -> InheritedConfigs.valueWithoutOverride(Map.of(), key))
                    .ifPresentOrElse(known -> after.put(key, known), () -> after.remove(key)));
            return after;
        }
    }

    /** What has come of asking a broker for its defaults. */
    private enum Answer {
        NOT_ASKED,
        UNANSWERED,
        DESCRIBED;

        static Answer of(ClusterState state, int broker) {
            ConfigSet defaults = state.describedTopicDefaults().get(broker);
            if (defaults == null) {
                return NOT_ASKED;
            }
            return defaults.values().isEmpty() ? UNANSWERED : DESCRIBED;
        }
    }

    private final Topic topic;
    private final Edits edits;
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
        this.edits = new Edits(Map.copyOf(edits));
        configs.forEach((key, value) -> {
            described.put(key, value.value());
            if (value.source() == ConfigValue.Source.DYNAMIC_TOPIC) {
                overriddenKeys.add(key);
            }
        });
    }

    /**
     * {@return the assessments of the observed topics for which new values {@linkplain #mayDeleteRecords may delete records}}
     *
     * @param state a state with the topics and their configs
     * @param valuesByTopic the values to set, by topic and key
     */
    public static List<ReplicaDefaults> ofTopicsAtRisk(
            ClusterState state, Map<String, Map<String, String>> valuesByTopic) {
        List<ReplicaDefaults> atRisk = new ArrayList<>();
        valuesByTopic.forEach((name, values) -> state.topic(name)
                .map(topic -> ofValues(state, topic, values))
                .filter(ReplicaDefaults::mayDeleteRecords)
                .ifPresent(atRisk::add));
        return atRisk;
    }

    /** {@return the observed topic} */
    public Topic topic() {
        return topic;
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
        return edits.byKey().keySet().stream().anyMatch(this::mayDeleteRecords);
    }

    private boolean mayDeleteRecords(String key) {
        Map<String, String> before = InheritedConfigs.withoutInheritedValues(described, overriddenKeys);
        return edits.setsValue(key) && (hasDataLoss(key, before, edits) || hasDataLoss(key, before, edits.only(key)));
    }

    /**
     * {@return the configs by which a log loses records after an edit, if an unread default has kept them, by the key of the edit} Other
     * edits are left out, because neither the age nor the size of a log shows what they would delete.
     */
    public Map<String, Map<String, String>> deletingConfigsByKey() {
        Map<String, Map<String, String>> byKey = new TreeMap<>();
        for (String key : edits.byKey().keySet()) {
            boolean isFirstPolicy = key.equals(EffectiveConfigs.CLEANUP_POLICY) && !overriddenKeys.contains(key);
            if ((isFirstPolicy || RETENTION_LIMITS.contains(key)) && mayDeleteRecords(key)) {
                Map<String, String> after = edits.applyTo(described);
                // A policy without compaction deletes only what is beyond the limits of retention.
                boolean appliesLimits =
                        isFirstPolicy && !EffectiveConfigs.of(after).compacts();
                after.keySet().retainAll(appliesLimits ? RETENTION_LIMITS : Set.of(key));
                byKey.put(key, after);
            }
        }
        return byKey;
    }

    /**
     * {@return the partitions whose leader's defaults are unknown} The only running broker has described the topic itself.
     *
     * @param state the state with the brokers' configs and the described defaults
     */
    public List<TopicPartition> partitionsOfUnreadLeaders(ClusterState state) {
        Set<Integer> online = state.onlineBrokers();
        return topic.partitions().stream()
                .filter(partition -> !partition.isOffline()
                        && !online.equals(Set.of(partition.leader()))
                        && !state.brokerConfigs().orElse(Map.of()).containsKey(partition.leader())
                        && Answer.of(state, partition.leader()) != Answer.DESCRIBED)
                .map(partition -> topic.topicPartition(partition.index()))
                .toList();
    }

    /** Only a leader counts, because its followers delete whatever it deletes, and a broker that is down must not block a change. */
    private Optional<ConfigRisk> riskOnUnreadLeader(ClusterState state, String key) {
        Set<TopicPartition> atRisk = state.partitionsAtRiskByKey().getOrDefault(key, Set.of());
        if (atRisk.isEmpty() || !deletingConfigsByKey().containsKey(key)) {
            return Optional.empty();
        }
        return partitionsOfUnreadLeaders(state).stream()
                .filter(atRisk::contains)
                .findFirst()
                .map(partition -> new ConfigRisk(
                        Risk.DATA_LOSS,
                        "partition " + partition.partition()
                                + " may hold records that this value deletes, and the defaults of its leader, broker "
                                + topic.leader(partition.partition())
                                + ", could not be read (that broker must respond, and your own Admin"
                                + " needs DESCRIBE_CONFIGS on the cluster, unlike Quorate.connect)"));
    }

    private boolean hasDataLoss(String key, Map<String, String> before, Edits made) {
        return ConfigRisk.between(topic, key, before, made.applyTo(before)).stream()
                .anyMatch(risk -> risk.risk() == Risk.DATA_LOSS && !risk.isAssumed());
    }

    /**
     * {@return the risks of one edit that only the defaults of one of the topic's brokers show, or the log of an unread leader}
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
            for (ConfigRisk risk : ConfigRisk.between(topic, key, before, edits.applyTo(before))) {
                if (risk.risk() != Risk.SAFE && !risk.isAssumed() && found.add(risk.risk())) {
                    further.add(new ConfigRisk(risk.risk(), risk.reason() + describePlace(broker, key, differing)));
                }
            }
        }
        riskOnUnreadLeader(state, key)
                .filter(risk -> !found.contains(risk.risk()))
                .ifPresent(further::add);
        return further;
    }

    /** Names the broker, and those of its differing defaults on which the risk of the key depends. */
    private static String describePlace(int broker, String key, Map<String, String> differingDefaults) {
        String inherited = differingDefaults.entrySet().stream()
                .filter(value ->
                        value.getKey().equals(key) || ConfigRisk.contextKeys().contains(value.getKey()))
                .map(value -> value.getKey() + "=" + value.getValue())
                .collect(Collectors.joining(" and "));
        return " on broker " + broker + (inherited.isEmpty() ? "" : ", where the topic inherits " + inherited);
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
        return !edits.removesAnyOverride()
                && InheritedConfigs.replicaBrokers(topic, state.onlineBrokers()).stream()
                        .allMatch(broker -> Answer.of(state, broker) != Answer.NOT_ASKED
                                && inheritedFrom(state, broker).keySet().containsAll(needed));
    }

    /**
     * {@return whether a broker of the topic was asked for its defaults, and gave none}
     *
     * @param state the state with the described defaults
     */
    public boolean hasUnansweredBroker(ClusterState state) {
        return InheritedConfigs.replicaBrokers(topic, state.onlineBrokers()).stream()
                .anyMatch(broker -> Answer.of(state, broker) == Answer.UNANSWERED);
    }

    private Map<String, String> inheritedFrom(ClusterState state, int broker) {
        Map<String, String> values = new HashMap<>();
        state.describedTopicDefaults()
                .getOrDefault(broker, NO_DEFAULTS)
                .values()
                .forEach((key, value) -> values.put(key, value.value()));
        values.keySet().removeIf(key -> overriddenKeys.contains(key) || !described.containsKey(key));
        return values;
    }
}
