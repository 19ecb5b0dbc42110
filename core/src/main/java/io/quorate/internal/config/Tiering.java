// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import java.util.Map;
import java.util.Optional;

/**
 * Finds out which topics and brokers use tiered storage, from configs that were already read. Plans and backups ask because a tiered topic
 * can have records in remote storage, which the sizes of log dirs do not include.
 */
public final class Tiering {
    public static final String BROKER_ENABLE_KEY = "remote.log.storage.system.enable";

    /** The topic in which Kafka tracks the remote segments. Brokers do not flag it as internal. */
    public static final String METADATA_TOPIC = "__remote_log_metadata";

    private Tiering() {}

    /** Returns whether a topic has remote storage enabled; false if its configs were not read. */
    public static boolean isTiered(ClusterState state, String topic) {
        var configs = state.topicConfigs().orElse(Map.of()).get(topic);
        return configs != null && isTiered(configs.values());
    }

    public static boolean isTiered(Map<String, ConfigValue> topicConfigs) {
        return isTrue(Optional.ofNullable(topicConfigs.get("remote.storage.enable")));
    }

    public static boolean isEnabled(BrokerSettings broker) {
        return isTrue(broker.strongestValue(BROKER_ENABLE_KEY));
    }

    public static boolean isEnabled(Map<String, String> brokerProperties) {
        return Boolean.parseBoolean(
                brokerProperties.getOrDefault(BROKER_ENABLE_KEY, "").strip());
    }

    private static boolean isTrue(Optional<ConfigValue> config) {
        return config.filter(found -> Boolean.parseBoolean(found.value().strip()))
                .isPresent();
    }
}
