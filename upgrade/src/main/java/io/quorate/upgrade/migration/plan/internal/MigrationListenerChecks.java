// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds brokers that already use the name of the controllers' listener, or map it to another protocol. In KRaft mode a broker does not
 * start with a listener of that name, and Kafka notices a control plane listener only then (KAFKA-17788). Kafka ignores the case of these
 * names. {@link MigrationPreflight} uses it.
 */
record MigrationListenerChecks(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
    private static final List<String> KEYS_WITH_LISTENER_NAMES =
            List.of("control.plane.listener.name", "inter.broker.listener.name", "listeners", "advertised.listeners");

    List<String> conflicts() {
        List<String> found = new ArrayList<>();
        new TreeMap<>(brokers).forEach((node, settings) -> {
            List<String> keys = KEYS_WITH_LISTENER_NAMES.stream()
                    .filter(key -> Optional.ofNullable(request.brokerSettings().get(key))
                            .or(() -> settings.value(key))
                            .filter(value -> BrokerListeners.contains(value, request.listener()))
                            .isPresent())
                    .toList();
            if (!keys.isEmpty()) {
                found.add("broker " + node + " already has a listener named " + request.listener() + ", in "
                        + String.join(" and ", keys));
            }
            settings.value("listener.security.protocol.map")
                    .map(map -> NodeListeners.parseProtocolMap(map).get(NodeListeners.normalized(request.listener())))
                    .filter(protocol -> !protocol.equalsIgnoreCase(request.protocol()))
                    .ifPresent(protocol -> found.add("broker " + node + " has " + request.listener() + ":" + protocol
                            + " in listener.security.protocol.map, but the controllers are to use "
                            + request.protocol()));
        });
        return found;
    }
}
