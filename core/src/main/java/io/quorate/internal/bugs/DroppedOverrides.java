// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_BROKER;
import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;
import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_TOPIC;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Recognizes KAFKA-9254. Up to Kafka 2.4.0, the second change of a dynamic log setting since a broker's start replaces the topics' own
 * configs with the broker's defaults, so compacted topics and those with a longer retention lose records. Config plans and restores ask
 * for consent, and a durability plan postpones the write.
 *
 * <p>A broker reports neither its patch release nor what has changed since its start. So a dynamic log setting that it has counts as the
 * first change. A first change that removed its last such setting leaves no trace, and for that {@link LogDefaultNotes} can only warn.
 */
public final class DroppedOverrides {
    /** The cause, the effect and the remedy, without a final period. */
    public static final String REASON =
            "a second change of a dynamic log setting since its start makes a broker up to Kafka 2.4.0 drop"
                    + " the topics' own retention and cleanup policy, and delete records (KAFKA-9254). Brokers report neither their patch"
                    + " release nor their start, so accept this risk only if they run 2.4.1, or have restarted since the last such change";

    private DroppedOverrides() {}

    /** Returns the node ids of the brokers on which the change may be the second one, and that may have a topic which would lose records. */
    public static SortedSet<Integer> brokersAtRisk(RetentionPins change, ClusterState state) {
        SortedSet<Integer> atRisk = new TreeSet<>();
        change.settingsBefore().forEach((nodeId, before) -> {
            BrokerSettings after = Objects.requireNonNull(change.settingsAfter().get(nodeId));
            if (BrokerRelease.mayRunLineBetween(before, "2.1", "2.4")
                    && mayBeSecondChange(before, after)
                    && mayHaveTopicThatKeepsMore(nodeId, after, state)) {
                atRisk.add(nodeId);
            }
        });
        return atRisk;
    }

    /** The cluster's defaults and the broker's own values are written separately, so a plan that writes both makes two changes itself. */
    private static boolean mayBeSecondChange(BrokerSettings before, BrokerSettings after) {
        Set<String> keys = InheritedConfigs.brokerKeys();
        return keys.stream().anyMatch(key -> !before.strongestValue(key).equals(after.strongestValue(key)))
                && (keys.stream().anyMatch(before::isDynamic)
                        || (hasLogSetting(after, DYNAMIC_BROKER) && hasLogSetting(after, DYNAMIC_CLUSTER_DEFAULT)));
    }

    private static boolean hasLogSetting(BrokerSettings broker, ConfigValue.Source level) {
        return InheritedConfigs.brokerKeys().stream()
                .anyMatch(key -> broker.valueFrom(level, key).isPresent());
    }

    private static boolean mayHaveTopicThatKeepsMore(int nodeId, BrokerSettings defaults, ClusterState state) {
        if (InheritedConfigs.gapThatMayHideTopics(state).isPresent()) {
            return true;
        }
        Map<String, ConfigSet> configsByTopic = state.topicConfigs().orElse(Map.of());
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            ConfigSet configs = configsByTopic.get(topic.name());
            if (InheritedConfigs.replicaBrokers(topic, Set.of(nodeId)).contains(nodeId)
                    && (configs == null
                            || StartSettings.describeLoss(withOverrides(defaults, configs), defaults)
                                    .isPresent())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the settings of a broker whose defaults are what applies to this topic. */
    private static BrokerSettings withOverrides(BrokerSettings defaults, ConfigSet topicConfigs) {
        Map<String, Optional<ConfigValue>> overrides = new HashMap<>();
        topicConfigs.values().forEach((key, own) -> {
            if (own.source() == DYNAMIC_TOPIC) {
                InheritedConfigs.strongestBrokerKeyOf(key)
                        .ifPresent(brokerKey ->
                                overrides.put(brokerKey, Optional.of(new ConfigValue(own.value(), DYNAMIC_BROKER))));
            }
        });
        return defaults.withEdits(DYNAMIC_BROKER, overrides);
    }
}
