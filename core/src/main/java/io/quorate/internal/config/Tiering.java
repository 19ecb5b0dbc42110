// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.Map;

/**
 * Finds out which brokers use tiered storage, from configs that were already read. For a topic, ask {@link EffectiveConfigs#isTiered}.
 */
public final class Tiering {
    public static final String BROKER_ENABLE_KEY = "remote.log.storage.system.enable";

    /** The topic in which Kafka tracks the remote segments. Brokers do not flag it as internal. */
    public static final String METADATA_TOPIC = "__remote_log_metadata";

    private Tiering() {}

    public static boolean isEnabled(BrokerSettings broker) {
        return broker.strongestValue(BROKER_ENABLE_KEY)
                .filter(found -> Boolean.parseBoolean(found.value().strip()))
                .isPresent();
    }

    public static boolean isEnabled(Map<String, String> brokerProperties) {
        return Boolean.parseBoolean(
                brokerProperties.getOrDefault(BROKER_ENABLE_KEY, "").strip());
    }
}
