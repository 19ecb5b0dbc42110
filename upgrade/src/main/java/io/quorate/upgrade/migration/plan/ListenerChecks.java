// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.upgrade.migration.plan.internal.ListenerLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds what a broker already uses the name of the controllers' listener for. In KRaft mode it does not start with a listener of that name,
 * and Kafka notices a control plane listener only then (KAFKA-17788). Kafka ignores the case of these names.
 */
record ListenerChecks(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
    private static final List<String> NAMING =
            List.of("control.plane.listener.name", "inter.broker.listener.name", "listeners", "advertised.listeners");

    List<String> conflicts() {
        List<String> found = new ArrayList<>();
        new TreeMap<>(brokers).forEach((node, settings) -> {
            List<String> keys = NAMING.stream()
                    .filter(key -> Optional.ofNullable(request.brokerSettings().get(key))
                            .or(() -> settings.value(key))
                            .flatMap(value -> ListenerLists.entry(value, request.listener()))
                            .isPresent())
                    .toList();
            if (!keys.isEmpty()) {
                found.add("broker " + node + " already has a listener named " + request.listener() + ", in "
                        + String.join(" and ", keys));
            }
            settings.value("listener.security.protocol.map")
                    .flatMap(map -> ListenerLists.entry(map, request.listener()))
                    .filter(entry -> !entry.equalsIgnoreCase(request.listener() + ":" + request.protocol()))
                    .ifPresent(entry -> found.add("broker " + node + " has " + entry
                            + " in listener.security.protocol.map, but the controllers are to use "
                            + request.protocol()));
        });
        return found;
    }
}
