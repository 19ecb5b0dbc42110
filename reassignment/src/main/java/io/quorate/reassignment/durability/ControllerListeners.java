// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the controller listeners from a node's broker configs. */
final class ControllerListeners {
    private ControllerListeners() {}

    /** Returns one endpoint for each controller listener, or none at all if any listener has no usable address. */
    static List<ControllerEndpoint> endpoints(ConfigSet configs) {
        NodeListeners listeners = new NodeListeners(configs::value);
        List<ControllerEndpoint> endpoints = new ArrayList<>();
        for (String name : ConfigType.listEntries(
                configs.value(NodeListeners.CONTROLLER_NAMES).orElse(""))) {
            Optional<Endpoint> endpoint = find(name, listeners.advertised())
                    .or(() -> find(name, listeners.addresses(NodeListeners.LISTENERS)));
            if (endpoint.isEmpty()) {
                return List.of();
            }
            endpoints.add(new ControllerEndpoint(name, endpoint.get()));
        }
        return endpoints;
    }

    /** Whether the node logs in to the controllers with SCRAM. It uses the first of their listeners. */
    static boolean usesScram(ConfigSet configs) {
        return configs.value("sasl.mechanism.controller.protocol").orElse("").startsWith("SCRAM")
                && new NodeListeners(configs::value)
                        .controllerProtocol()
                        .orElse("")
                        .startsWith("SASL");
    }

    /** Returns the controller listeners that bypass the login of these brokers. */
    static Set<String> withoutLogin(Collection<ConfigSet> brokers) {
        return OpenControllerListeners.find(
                brokers.stream().map(ControllerListeners::settings).toList());
    }

    private static Map<String, String> settings(ConfigSet configs) {
        Map<String, String> settings = new HashMap<>();
        configs.values().forEach((key, value) -> settings.put(key, value.value()));
        return settings;
    }

    private static Optional<Endpoint> find(String name, Map<String, WrittenAddress> addresses) {
        return Optional.ofNullable(addresses.get(NodeListeners.normalized(name)))
                .flatMap(WrittenAddress::endpoint)
                .filter(found -> !found.host().isEmpty() && !Hosts.isWildcard(found.host()) && found.port() > 0);
    }
}
