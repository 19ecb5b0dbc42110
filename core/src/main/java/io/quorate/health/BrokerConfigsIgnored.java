// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Running brokers do not use some of the dynamic configs that are set on them.
 *
 * @param keys the configs, by node id
 */
record BrokerConfigsIgnored(Map<Integer, List<String>> keys) implements SettingFinding {
    static Optional<BrokerConfigsIgnored> find(ClusterState state) {
        return Optional.of(state.ignoredBrokerConfigs())
                .filter(keys -> !keys.isEmpty())
                .map(BrokerConfigsIgnored::new);
    }

    @Override
    public String id() {
        return "broker-configs-ignored";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.WARNING;
    }

    @Override
    public String message() {
        List<String> brokers = keys.entrySet().stream()
                .map(broker -> "broker " + broker.getKey() + " does not use its own " + Text.list(broker.getValue()))
                .toList();
        return "Dynamic configs are not in effect: " + Text.clauses(brokers, 5) + ".";
    }

    @Override
    public String producerImpact() {
        return "Writes may be acknowledged by fewer replicas, or be rejected by a lower size limit.";
    }

    @Override
    public String consumerImpact() {
        return "Records are deleted early if such a broker falls back to a shorter retention.";
    }

    @Override
    public String remedy() {
        return "For each broker, " + IgnoredDefaults.REMEDY + ".";
    }
}
