// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that the default listener of the controllers, which is PLAINTEXT, does not bypass the clients' login unasked. The preflight and
 * the check of a corrected request call it, unless the migration has already opened that port.
 *
 * <p>As in a topology, clients must log in if every client listener of some network requires SASL or a certificate. Kafka knows no
 * networks, so the listeners that a broker advertises under one host name count as one. An inter-broker or control plane listener without
 * a login is ignored, because it is no decision about the controllers' port. One with a login counts, because clients may share it.
 *
 * @param brokers the static settings of the brokers, by node id
 * @param request the new controllers and their listener
 */
public record DefaultListenerCheck(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
    /** The finding cannot be overridden, because an override of its check may have been given for the clients of a broker listener. */
    public Optional<PreflightFinding> finding() {
        if (request.isListenerDeclared()) {
            return Optional.empty();
        }
        MigrationSettings settings = new MigrationSettings(request, brokers);
        List<Integer> open = request.controllers().keySet().stream()
                .filter(node ->
                        OpenControllerListeners.isOpen(settings.controller(node).set(), request.listener()))
                .toList();
        List<String> withLogin = brokers.values().stream()
                .flatMap(broker -> listenersOfNetworksWithLogin(broker).stream())
                .distinct()
                .sorted()
                .toList();
        if (open.isEmpty() || withLogin.isEmpty()) {
            return Optional.empty();
        }
        String saw = "clients must log in on broker " + Text.plural(withLogin.size(), "listener ", "listeners ")
                + Text.and(withLogin) + ", but the request does not declare the controllers' listener. The default one"
                + " is PLAINTEXT, so anyone who reaches its port on " + Text.named("controller", open)
                + " could bypass the login";
        String remedy = "Require a login there with MigrationRequest.Builder.listener, as in"
                + " docs/zookeeper-to-kraft.md#a-secured-cluster. If a firewall lets only the cluster's nodes reach that"
                + " port, you can declare listener(\"" + request.listener() + "\", \"PLAINTEXT\") instead.";
        return Optional.of(new PreflightFinding(
                PreflightCheck.ANONYMOUS_ACCESS,
                PreflightFinding.Severity.IMPOSSIBLE,
                Observations.plain(List.of(saw)),
                remedy,
                Optional.empty()));
    }

    private static List<String> listenersOfNetworksWithLogin(NodeSettings broker) {
        NodeListeners listeners = new NodeListeners(broker::value);
        Set<String> ofNodes = new HashSet<>(Set.of(listeners.interBrokerName()));
        broker.value("control.plane.listener.name")
                .map(NodeListeners::normalized)
                .ifPresent(ofNodes::add);
        Set<String> openNetworks = OpenControllerListeners.brokerListenersWithoutLogin(broker.values()).stream()
                .filter(name -> !ofNodes.contains(name))
                .flatMap(name -> advertisedHost(listeners, name).stream())
                .collect(Collectors.toSet());
        return OpenControllerListeners.brokerListenersWithLogin(broker.values()).stream()
                .filter(name -> advertisedHost(listeners, name)
                        .filter(openNetworks::contains)
                        .isEmpty())
                .toList();
    }

    private static Optional<String> advertisedHost(NodeListeners listeners, String name) {
        return Optional.ofNullable(listeners.advertised().get(name))
                .map(WrittenAddress::host)
                .map(host -> host.toLowerCase(Locale.ROOT));
    }
}
