// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.topic.TopicStep;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/** Reads the broker configs that topics inherit. Without DESCRIBE_CONFIGS on the cluster they stay unknown. */
final class BrokerDefaults {
    private static final Set<String> KEYS = InheritedConfigs.brokerKeys();

    private BrokerDefaults() {}

    static ClusterState addTo(ClusterState state, AdminCalls calls) {
        return state.toBuilder()
                .brokerConfigs(calls.configs()
                        .describe(state.onlineBrokers(), ConfigCalls::broker, (nodeId, config) -> inheritable(config))
                        .observed(nodeId -> "configs of broker " + nodeId))
                .build();
    }

    private static ConfigSet inheritable(Config config) {
        Map<String, ConfigValue> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.value() != null && KEYS.contains(entry.name())) {
                values.put(entry.name(), new ConfigValue(entry.value(), ConfigValue.Source.OTHER));
            }
        }
        return new ConfigSet(values);
    }

    /** Whether the step was judged by the defaults of all brokers. */
    static boolean arePremiseOf(TopicStep step) {
        return step instanceof TopicStep.AlterConfigs alteration
                && alteration.before().keySet().stream()
                        .map(InheritedConfigs::defaultOf)
                        .anyMatch(alteration.before()::containsKey);
    }
}
