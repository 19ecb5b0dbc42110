// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.text.Hosts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the controller listeners from a node's broker configs. */
final class ControllerListeners {
    private ControllerListeners() {}

    /** Returns one endpoint for each controller listener, or none at all if any listener has no usable address. */
    static List<ControllerEndpoint> endpoints(ConfigSet configs) {
        String names = configs.value("controller.listener.names").orElse("");
        String advertised = configs.value("advertised.listeners").orElse("");
        String bound = configs.value("listeners").orElse("");
        List<ControllerEndpoint> endpoints = new ArrayList<>();
        for (String name : names.split(",", -1)) {
            Optional<Endpoint> endpoint = find(name.strip(), advertised).or(() -> find(name.strip(), bound));
            if (endpoint.isEmpty()) {
                return List.of();
            }
            endpoints.add(new ControllerEndpoint(name.strip(), endpoint.get()));
        }
        return endpoints;
    }

    /** Whether the node logs in to the controllers with SCRAM. It uses the first of their listeners. */
    static boolean usesScram(ConfigSet configs) {
        String listener = configs.value("controller.listener.names")
                .orElse("")
                .replaceAll(",.*", "")
                .strip();
        return configs.value("sasl.mechanism.controller.protocol").orElse("").startsWith("SCRAM")
                && configs.value("listener.security.protocol.map")
                        .orElse(listener + ":" + listener)
                        .matches("(?is)(.*,)?\\s*" + Pattern.quote(listener) + "\\s*:\\s*SASL.*");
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

    /** Listeners are written {@code NAME://host:port,NAME://host:port}. */
    private static Optional<Endpoint> find(String name, String listeners) {
        for (String listener : listeners.split(",", -1)) {
            String text = listener.strip();
            int scheme = text.indexOf("://");
            int colon = text.lastIndexOf(':');
            if (scheme < 0 || colon <= scheme || !text.substring(0, scheme).equalsIgnoreCase(name)) {
                continue;
            }
            String host = text.substring(scheme + 3, colon);
            String port = text.substring(colon + 1);
            if (!host.isEmpty() && !Hosts.isWildcard(host) && port.matches("[1-9][0-9]{0,4}")) {
                return Optional.of(new Endpoint(host.replaceAll("[\\[\\]]", ""), Integer.parseInt(port)));
            }
        }
        return Optional.empty();
    }
}
