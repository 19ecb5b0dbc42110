// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.ConfigType;
import java.util.List;
import java.util.Optional;

/**
 * Finds a cordon that names a directory which is not among the broker's log dirs. Kafka rejects such a value of {@code cordoned.log.dirs}
 * ({@code KafkaConfig.validateCordonedLogDirs} of 4.3.1 and 4.4.0). If it is a dynamic one that outlived its directory, the broker starts
 * nevertheless, but without its dynamic configs, and so deletes by the retention of its file. The preflight of a restart looks for it
 * beforehand, and {@link IgnoredDefaults} finds the result.
 */
public final class StaleCordon {
    public static final String KEY = "cordoned.log.dirs";

    public static final String REMEDY = "Take it out of " + KEY + " first, with quorate.configs()";

    private StaleCordon() {}

    /**
     * Returns the directories in the broker's dynamic cordon that its log dirs lack. Kafka compares the paths as text, so another spelling of
     * the same path counts. Returns none if a value is unreadable or has a variable.
     */
    public static List<String> missingDirs(BrokerSettings broker) {
        Optional<ConfigValue> cordon = broker.valueFrom(ConfigValue.Source.DYNAMIC_BROKER, KEY);
        Optional<ConfigValue> logDirs = broker.strongestValue("log.dirs").or(() -> broker.strongestValue("log.dir"));
        if (cordon.filter(StaleCordon::isKnown).isEmpty()
                || !logDirs.map(StaleCordon::isKnown).orElse(true)) {
            return List.of();
        }
        List<String> kept =
                ConfigType.listEntries(logDirs.map(ConfigValue::value).orElse("/tmp/kafka-logs"));
        return ConfigType.listEntries(cordon.orElseThrow().value()).stream()
                .filter(dir -> !dir.equals("*") && !kept.contains(dir))
                .toList();
    }

    private static boolean isKnown(ConfigValue value) {
        return !value.isHidden() && !BrokerKeys.hasVariable(value.value());
    }
}
