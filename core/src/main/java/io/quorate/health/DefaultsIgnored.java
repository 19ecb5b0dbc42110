// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Running brokers do not use some of the cluster's dynamic defaults.
 *
 * @param keys the configs, by node id
 */
record DefaultsIgnored(Map<Integer, List<String>> keys) implements SettingFinding {
    static Optional<DefaultsIgnored> find(ClusterState state) {
        return Optional.of(IgnoredDefaults.ignoredKeysByBroker(state))
                .filter(keys -> !keys.isEmpty())
                .map(DefaultsIgnored::new);
    }

    @Override
    public String id() {
        return "cluster-defaults-ignored";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.WARNING;
    }

    @Override
    public String message() {
        return "Dynamic configs are not in effect: "
                + Text.clauses(
                        keys.entrySet().stream()
                                .map(broker -> IgnoredDefaults.describe(broker.getKey(), broker.getValue()))
                                .toList(),
                        5)
                + ".";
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
