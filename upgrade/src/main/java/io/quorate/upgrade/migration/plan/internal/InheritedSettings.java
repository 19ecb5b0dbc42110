// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.upgrade.internal.ControllerConfigs;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Gives the controllers the broker settings that they apply after the migration, and names those that cannot be copied. */
public final class InheritedSettings {
    private static final String DEFAULT_PRINCIPAL_BUILDER =
            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder";

    private final Map<Integer, NodeSettings> brokers;
    private final MigrationRequest request;

    public InheritedSettings(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
        this.brokers = new TreeMap<>(brokers);
        this.request = request;
    }

    /** What is in a broker's file, has the same value on all brokers, and is not set by the request. */
    public Map<String, String> values() {
        Map<String, String> copied = new TreeMap<>();
        brokers.values()
                .forEach(broker -> broker.inFile().stream()
                        .filter(key -> ControllerConfigs.isCopiedToControllers(key) && !isGiven(key) && isUniform(key))
                        .forEach(key -> broker.value(key).ifPresent(value -> copied.put(key, value))));
        return copied;
    }

    /** The settings that the request must give the controllers. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (String key : ControllerConfigs.CLUSTER_BEHAVIOR_KEYS) {
            if (!isGiven(key) && !isUniform(key)) {
                problems.add(
                        key + ": controllers apply it after the migration, and the brokers disagree: " + byBroker(key));
            }
        }
        for (String key : ControllerConfigs.PLUGIN_KEYS) {
            brokers.values().stream()
                    .flatMap(broker -> broker.value(key).stream())
                    .filter(name -> !isGiven(key) && !name.equals(DEFAULT_PRINCIPAL_BUILDER))
                    .findFirst()
                    .ifPresent(name -> problems.add(key + ": brokers use " + name
                            + ", which must be installed and configured on the controllers too"));
        }
        for (String key : ControllerConfigs.UNDISCLOSED_KEYS) {
            if (!isGiven(key)
                    && brokers.values().stream()
                            .anyMatch(broker -> broker.inFile().contains(key))) {
                problems.add(key + ": controllers need the brokers' value, which Kafka does not disclose");
            }
        }
        return problems;
    }

    private boolean isGiven(String key) {
        return request.controllerSettings().containsKey(key);
    }

    private boolean isUniform(String key) {
        return Set.copyOf(byBroker(key).values()).size() <= 1;
    }

    private Map<Integer, String> byBroker(String key) {
        Map<Integer, String> values = new TreeMap<>();
        brokers.forEach((node, broker) -> values.put(node, broker.value(key).orElse("not set")));
        return values;
    }
}
