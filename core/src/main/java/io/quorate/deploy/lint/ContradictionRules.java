// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Checks for listener settings with which Kafka refuses to start: K10, and K34 for the case of the inter-broker protocol. */
final class ContradictionRules implements Rules {
    private static final String CONTROLLER_LISTENERS = "controller.listener.names";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String MAP = "listener.security.protocol.map";
    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    private static final String PROTOCOL = "security.inter.broker.protocol";
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String DEFAULT_MECHANISM = "GSSAPI";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            checkPortsAndProtocolMap(node, findings);
            checkControllerListeners(node, findings);
            checkProtocolsOfRemoteControllers(node, findings);
            checkInterBrokerProtocolCase(node, findings);
            // Kafka checks the mechanism on a dedicated controller too, but an image may set one there.
            if (node.isBroker() || node.origin == KafkaNode.Origin.FILE) {
                checkInterBrokerMechanism(node, findings);
            }
            if (node.isController() && !node.isBroker()) {
                checkDedicatedControllerListeners(node, findings);
            }
            // Some releases of Bitnami's image remove the protocol if the listener is named.
            if (node.getsAsWritten(INTER_BROKER_LISTENER, PROTOCOL)
                    && !(node.stockEntryPoint && node.image.isBitnami())) {
                findings.error(
                        LintRule.K10,
                        node,
                        PROTOCOL,
                        INTER_BROKER_LISTENER + " and " + PROTOCOL + " are both set: Kafka does not start",
                        "Remove one of them; in an existing cluster, keep the one that selects the listener that the brokers already use");
            }
            if (node.value(INTER_BROKER_LISTENER).isPresent()
                    && node.list(CONTROLLER_LISTENERS).contains(node.interBrokerListener())) {
                reportInterBrokerOnControllerListener(node, findings);
            }
        }
    }

    /** Unlike a protocol in the map, this one must be in upper case. Release 3.1 still takes any case, and 3.5 no longer does. */
    private static void checkInterBrokerProtocolCase(KafkaNode node, LintFindingCollector findings) {
        String protocol = node.value(PROTOCOL).orElse("").strip();
        if (node.getsAsWritten(PROTOCOL)
                && !node.isSet(INTER_BROKER_LISTENER)
                && !protocol.equals(node.interBrokerListener())
                && node.image
                        .kafkaRelease()
                        .filter(kafka -> kafka.isBefore(3, 5))
                        .isEmpty()) {
            findings.error(
                    LintRule.K34,
                    node,
                    PROTOCOL,
                    PROTOCOL + " is " + protocol + ", but must be in upper case: Kafka does not start",
                    "Use " + node.interBrokerListener());
        }
    }

    /** Before release 4.0, a dedicated controller accepts its own listener as that of the brokers. */
    private static void reportInterBrokerOnControllerListener(KafkaNode node, LintFindingCollector findings) {
        String breaks = INTER_BROKER_LISTENER + " is a controller listener: Kafka does not start";
        String fix = "Use a separate listener for inter-broker traffic";
        if (node.isBroker()
                || node.image
                        .kafkaRelease()
                        .filter(kafka -> !kafka.isBefore(4, 0))
                        .isPresent()) {
            findings.error(LintRule.K10, node, INTER_BROKER_LISTENER, breaks, fix);
        } else {
            findings.warning(
                    LintRule.K10,
                    node,
                    INTER_BROKER_LISTENER,
                    breaks + " from release 4.0 on",
                    "Remove it from this controller");
        }
    }

    private static void checkPortsAndProtocolMap(KafkaNode node, LintFindingCollector findings) {
        Map<String, WrittenAddress> listeners = node.listeners("listeners");
        Set<String> ports = new HashSet<>();
        listeners.forEach((name, address) -> {
            if (!ports.add(address.port()) && !maySharePort(address.port(), node)) {
                findings.error(
                        LintRule.K10,
                        node,
                        "listeners",
                        "two listeners are on port " + address.port() + ": Kafka does not start",
                        "Give each listener its own port");
            }
            // A map that is unknown, or may be set in something that was not read, is assumed to have the listener.
            boolean isMapKnown = node.value(MAP).isPresent() || node.isKnownUnset(MAP);
            if (isMapKnown && lacksProtocol(name, node)) {
                findings.error(
                        LintRule.K10,
                        node,
                        "listeners",
                        "listener " + name + " is not in " + MAP + ": Kafka does not start",
                        "Add " + name + ":<protocol> to the map");
            }
        });
    }

    /** A broker-only node does not bind the controller listeners, but needs their protocols to reach the controllers. */
    private static void checkProtocolsOfRemoteControllers(KafkaNode node, LintFindingCollector findings) {
        // An image may supply a map that the files do not have.
        boolean isMapKnown = node.isSet(MAP) ? node.getsAsWritten(MAP) : node.origin == KafkaNode.Origin.FILE;
        if (node.isController() || !isMapKnown || !node.getsAsWritten("process.roles", CONTROLLER_LISTENERS)) {
            return;
        }
        node.list(CONTROLLER_LISTENERS).stream()
                .map(NodeListeners::normalized)
                .filter(name -> !node.listeners("listeners").containsKey(name))
                .filter(name -> lacksProtocol(name, node))
                .forEach(name -> findings.error(
                        LintRule.K10,
                        node,
                        node.isSet(MAP) ? MAP : CONTROLLER_LISTENERS,
                        "controller listener " + name + " is not in " + MAP + ": Kafka does not start",
                        "Add " + name + ":<protocol> to the map, with the protocol that the controllers use"));
    }

    /** Port 0 stands for any free port. Since release 3.6, one IPv4 and one IPv6 address may have the same port. */
    private static boolean maySharePort(String port, KafkaNode node) {
        List<String> hosts = node.listeners("listeners").values().stream()
                .filter(address -> address.port().equals(port))
                .map(WrittenAddress::host)
                .toList();
        return port.equals("0")
                || (hosts.size() == 2
                        && hosts.stream().anyMatch(Hosts::isIpv4)
                        && hosts.stream().anyMatch(host -> host.contains(":"))
                        && node.image
                                .kafkaRelease()
                                .filter(kafka -> kafka.isBefore(3, 6))
                                .isEmpty());
    }

    /**
     * Checks {@code controller.listener.names}. A controller must have all of these in {@code listeners}, and a broker-only node none of
     * them. Before release 3.9, a broker must not advertise them.
     */
    private static void checkControllerListeners(KafkaNode node, LintFindingCollector findings) {
        List<String> names = node.list(CONTROLLER_LISTENERS);
        boolean areListenersKnown = node.value("listeners").isPresent() || node.isKnownUnset("listeners");
        if (node.list("process.roles").isEmpty() || !areListenersKnown || node.origin == KafkaNode.Origin.STRIMZI) {
            return;
        }
        // Images make listeners of the advertised ones.
        boolean areDerived = !node.isSet("listeners") && node.origin != KafkaNode.Origin.FILE;
        Set<String> listeners =
                node.listeners(areDerived ? ADVERTISED : "listeners").keySet();
        List<String> missing =
                names.stream().filter(name -> !listeners.contains(name)).toList();
        List<String> inUpperCase = names.stream().map(NodeListeners::normalized).toList();
        if (node.isController() && !missing.isEmpty() && listeners.containsAll(inUpperCase)) {
            findings.error(
                    LintRule.K10,
                    node,
                    CONTROLLER_LISTENERS,
                    CONTROLLER_LISTENERS + " contains " + String.join(" and ", missing)
                            + ", but only a name in upper case matches a listener: Kafka does not start",
                    "Set " + CONTROLLER_LISTENERS + "=" + String.join(",", inUpperCase));
        } else if (node.isController() && !missing.isEmpty()) {
            findings.error(
                    LintRule.K10,
                    node,
                    node.isSet("listeners") ? "listeners" : CONTROLLER_LISTENERS,
                    CONTROLLER_LISTENERS + " contains " + String.join(" and ", missing) + ", but listeners "
                            + (node.isSet("listeners") ? "does not" : "is not set") + ": Kafka does not start",
                    "Add " + missing.getFirst() + "://:9093 to listeners");
        } else if (!node.isController() && missing.size() < names.size()) {
            findings.error(
                    LintRule.K10,
                    node,
                    "listeners",
                    "a broker-only node has the controller listener in listeners: Kafka does not start",
                    "Remove it from listeners, but keep it in " + CONTROLLER_LISTENERS);
        }
        boolean advertised = node.listeners(ADVERTISED).keySet().stream().anyMatch(names::contains);
        if (node.isBroker()
                && advertised
                && node.image
                        .kafkaRelease()
                        .filter(kafka -> kafka.isBefore(3, 9))
                        .isPresent()) {
            findings.error(
                    LintRule.K10,
                    node,
                    ADVERTISED,
                    ADVERTISED + " contains the controller listener: Kafka does not start before release 3.9",
                    "Remove it from " + ADVERTISED);
        }
    }

    private static void checkDedicatedControllerListeners(KafkaNode node, LintFindingCollector findings) {
        List<String> ofBrokers = node.listeners("listeners").keySet().stream()
                .filter(name -> node.list(CONTROLLER_LISTENERS).stream().noneMatch(name::equalsIgnoreCase))
                .toList();
        if (!ofBrokers.isEmpty() && node.getsAsWritten("process.roles", "listeners", CONTROLLER_LISTENERS)) {
            findings.error(
                    LintRule.K10,
                    node,
                    "listeners",
                    "a controller-only node has " + String.join(" and ", ofBrokers) + " in listeners, but not in "
                            + CONTROLLER_LISTENERS + ": Kafka does not start",
                    "If the node still holds partitions, set process.roles=broker,controller; otherwise remove "
                            + String.join(" and ", ofBrokers) + " from listeners");
        }
    }

    /** The SASL mechanism with which brokers authenticate to each other must be enabled on the inter-broker listener. */
    private static void checkInterBrokerMechanism(KafkaNode node, LintFindingCollector findings) {
        if (!node.protocol(node.interBrokerListener()).startsWith("SASL_")) {
            return;
        }
        String listener = "listener.name." + node.interBrokerListener().toLowerCase(Locale.ROOT) + "." + ENABLED;
        String key = node.isSet(listener) ? listener : ENABLED;
        boolean known = (node.value(MECHANISM).isPresent() || node.isKnownUnset(MECHANISM))
                && (node.value(key).isPresent() || node.isKnownUnset(key));
        String used = node.value(MECHANISM).orElse(DEFAULT_MECHANISM);
        List<String> enabled = node.isSet(key) ? node.list(key) : List.of(DEFAULT_MECHANISM);
        if (known && !enabled.contains(used)) {
            findings.error(
                    LintRule.K10,
                    node,
                    node.isSet(MECHANISM) ? MECHANISM : key,
                    MECHANISM + " is " + used + (node.isSet(MECHANISM) ? "" : " by default") + ", but " + key
                            + " has only " + String.join(", ", enabled) + ": the "
                            + (node.isBroker() ? "broker" : "node") + " does not start",
                    "Add " + used + " to " + key + ", or set " + MECHANISM + "="
                            + (enabled.isEmpty() ? "" : enabled.getFirst()));
        }
    }

    /** Kafka's default map has a controller listener only under its name as written, and depends on the names of all listeners. */
    private static boolean lacksProtocol(String name, KafkaNode node) {
        boolean isMapped = node.listenerSettings().protocol(name).isPresent();
        if (node.isSet(MAP) || SecurityProtocol.names().contains(name)) {
            return !isMapped;
        }
        String names = NodeListeners.names(node.value("listeners").orElse("")) + " " + node.list(CONTROLLER_LISTENERS);
        return !node.list(CONTROLLER_LISTENERS).contains(name) || (!isMapped && !names.contains("$"));
    }
}
