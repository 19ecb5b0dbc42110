// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.problem.Reason;
import io.quorate.topic.Risk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** A cluster as a plan would have read it. */
@CanIgnoreReturnValue
final class Scene {
    final Map<Integer, BrokerValues> brokers = new TreeMap<>();
    final Map<String, Topic> topics = new TreeMap<>();
    final Map<String, ConfigSet> topicConfigs = new TreeMap<>();
    final Set<Integer> unreachable = new HashSet<>();
    String clusterId = "here";
    TopicVisibility visibility = TopicVisibility.complete();
    int elr;
    int metadataVersion = 30;
    boolean usesKRaft;
    Config described = new Config(List.of());

    static ConfigEntry entry(String key, @Nullable String value, ConfigSource source) {
        boolean secret = key.contains("password");
        return new ConfigEntry(
                key,
                value,
                source,
                secret,
                key.endsWith(".hours"),
                List.of(),
                secret ? ConfigEntry.ConfigType.PASSWORD : ConfigEntry.ConfigType.STRING,
                null);
    }

    /** A broker with a week of retention, and these entries instead of its defaults. */
    static Config broker(ConfigEntry... own) {
        List<ConfigEntry> all = new ArrayList<>(List.of(
                entry("log.retention.ms", null, ConfigSource.DEFAULT_CONFIG),
                entry("log.retention.hours", "168", ConfigSource.DEFAULT_CONFIG),
                entry("log.retention.bytes", "-1", ConfigSource.DEFAULT_CONFIG),
                entry("log.cleanup.policy", "delete", ConfigSource.DEFAULT_CONFIG),
                entry("min.insync.replicas", "1", ConfigSource.DEFAULT_CONFIG),
                entry("max.connections", "100", ConfigSource.DEFAULT_CONFIG),
                entry("listeners", "OUTSIDE://:9092", ConfigSource.STATIC_BROKER_CONFIG),
                entry("ssl.keystore.location", "/key", ConfigSource.STATIC_BROKER_CONFIG),
                entry("ssl.key.password", null, ConfigSource.STATIC_BROKER_CONFIG)));
        all.addAll(List.of(own));
        return new Config(all);
    }

    Scene withBroker(int nodeId, ConfigEntry... own) {
        brokers.put(nodeId, BrokerValues.of(broker(own)));
        return this;
    }

    Scene withTopic(String name, Map<String, String> overrides, Integer... replicas) {
        topics.put(
                name,
                Topic.builder(name)
                        .partition(Partition.builder(0)
                                .replicas(List.of(replicas))
                                .isr(List.of(replicas[0]))
                                .leader(replicas[0])
                                .build())
                        .build());
        Map<String, ConfigValue> values = new HashMap<>();
        overrides.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC)));
        topicConfigs.put(name, new ConfigSet(values));
        return this;
    }

    ObservedConfigs seen(ConfigResource resource) {
        ClusterState state = ClusterState.builder(clusterId, Instant.EPOCH)
                .topics(Observed.present(Map.copyOf(topics)))
                .topicConfigs(Observed.present(Map.copyOf(topicConfigs)))
                .features(Observed.present(new ClusterFeatures(
                        usesKRaft
                                ? Map.of(ElrImpact.FEATURE, elr, "metadata.version", metadataVersion)
                                : Map.of(ElrImpact.FEATURE, elr))))
                .topicVisibility(visibility)
                .build();
        Config config = Resources.isBrokers(resource) && !resource.isDefault()
                ? Objects.requireNonNull(brokers.get(Integer.valueOf(resource.name())))
                        .config()
                : described;
        return new ObservedConfigs(
                resource, config, state, new TreeMap<>(brokers), List.of(), Set.copyOf(unreachable), List.of());
    }

    ConfigPlan plan(ConfigUpdate update) {
        return ConfigPlanner.plan(seen(update.resource()), update, writes -> Optional.empty());
    }

    /** Why the plan would not be applied to the scene as it is now; empty text if it would. */
    String objection(ConfigPlan plan, Risk... accepted) {
        return ConfigRun.objections(plan, plan(plan.basis().change()), seen(plan.resource()), Set.of(accepted)).stream()
                .map(Reason::message)
                .collect(Collectors.joining("; "));
    }
}
