// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.KafkaNode.Address;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Listeners with which Kafka refuses to start: K10. */
final class ContradictionRules implements Rules {
    private static final Set<String> SECURE = Set.of("SSL", "SASL_SSL", "SASL_PLAINTEXT");
    private static final String CONTROLLERS = "controller.listener.names";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String MAP = "listener.security.protocol.map";
    private static final String BETWEEN = "inter.broker.listener.name";
    private static final String PROTOCOL = "security.inter.broker.protocol";
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String USUAL_MECHANISM = "GSSAPI";

    @Override
    public void check(Cluster cluster, Findings findings) {
        for (KafkaNode node : cluster.nodes()) {
            listeners(node, findings);
            ofControllers(node, findings);
            interBrokerProtocol(node, findings);
            // Kafka checks the mechanism on a dedicated controller too, but an image may set one there.
            if (node.isBroker() || node.origin == KafkaNode.Origin.FILE) {
                mechanism(node, findings);
            }
            if (node.isController() && !node.isBroker()) {
                ofDedicatedController(node, findings);
            }
            // Some releases of Bitnami's image remove the protocol if the listener is named.
            if (node.getsAsWritten(BETWEEN, PROTOCOL) && !(node.stockEntryPoint && node.image.isBitnami())) {
                findings.error(
                        LintRule.K10,
                        node,
                        PROTOCOL,
                        BETWEEN + " and " + PROTOCOL + " are both set: Kafka does not start",
                        "Remove one of them; in an existing cluster, keep the one that selects the listener that the brokers already use");
            }
            if (node.value(BETWEEN).isPresent() && node.list(CONTROLLERS).contains(node.interBrokerListener())) {
                betweenControllers(node, findings);
            }
        }
    }

    /** Unlike a protocol in the map, this one must be in upper case. Release 3.1 still takes any case, and 3.5 no longer does. */
    private static void interBrokerProtocol(KafkaNode node, Findings findings) {
        String protocol = node.value(PROTOCOL).orElse("").strip();
        if (node.getsAsWritten(PROTOCOL)
                && !node.isSet(BETWEEN)
                && !protocol.equals(node.interBrokerListener())
                && node.image.kafka().filter(kafka -> kafka.isBefore(3, 5)).isEmpty()) {
            findings.error(
                    LintRule.K34,
                    node,
                    PROTOCOL,
                    PROTOCOL + " is " + protocol + ", but must be in upper case: Kafka does not start",
                    "Use " + node.interBrokerListener());
        }
    }

    /** Before release 4.0, a dedicated controller accepts its own listener as that of the brokers. */
    private static void betweenControllers(KafkaNode node, Findings findings) {
        String breaks = BETWEEN + " is a controller listener: Kafka does not start";
        String fix = "Use a separate listener for inter-broker traffic";
        if (node.isBroker()
                || node.image.kafka().filter(kafka -> !kafka.isBefore(4, 0)).isPresent()) {
            findings.error(LintRule.K10, node, BETWEEN, breaks, fix);
        } else {
            findings.warning(
                    LintRule.K10, node, BETWEEN, breaks + " from release 4.0 on", "Remove it from this controller");
        }
    }

    private static void listeners(KafkaNode node, Findings findings) {
        Map<String, Address> listeners = node.listeners("listeners");
        Set<String> ports = new HashSet<>();
        listeners.forEach((name, address) -> {
            if (!ports.add(address.port()) && !mayShare(address.port(), node)) {
                findings.error(
                        LintRule.K10,
                        node,
                        "listeners",
                        "two listeners are on port " + address.port() + ": Kafka does not start",
                        "Give each listener its own port");
            }
            boolean mapped = node.isSet(MAP)
                    ? node.value(MAP).isEmpty() || node.protocols().containsKey(name)
                    : !node.isComplete || isMappedByDefault(name, node);
            if (!mapped) {
                findings.error(
                        LintRule.K10,
                        node,
                        "listeners",
                        "listener " + name + " is not in " + MAP + ": Kafka does not start",
                        "Add " + name + ":<protocol> to the map");
            }
        });
    }

    /** Port 0 stands for any free port. Since release 3.6, one IPv4 and one IPv6 address may have the same port. */
    private static boolean mayShare(String port, KafkaNode node) {
        List<String> hosts = node.listeners("listeners").values().stream()
                .filter(address -> address.port().equals(port))
                .map(Address::host)
                .toList();
        return port.equals("0")
                || (hosts.size() == 2
                        && hosts.stream().anyMatch(host -> host.matches("\\d+(\\.\\d+){3}"))
                        && hosts.stream().anyMatch(host -> host.contains(":"))
                        && node.image
                                .kafka()
                                .filter(kafka -> kafka.isBefore(3, 6))
                                .isEmpty());
    }

    /** A controller listens on all of its listeners, a mere broker on none of them; clients never see them. */
    private static void ofControllers(KafkaNode node, Findings findings) {
        List<String> names = node.list(CONTROLLERS);
        boolean known = node.value("listeners").isPresent() || node.leavesOut("listeners");
        if (node.list("process.roles").isEmpty() || !known || node.origin == KafkaNode.Origin.STRIMZI) {
            return;
        }
        // Images make listeners of the advertised ones.
        boolean areDerived = !node.isSet("listeners") && node.origin != KafkaNode.Origin.FILE;
        Set<String> listeners =
                node.listeners(areDerived ? ADVERTISED : "listeners").keySet();
        List<String> missing =
                names.stream().filter(name -> !listeners.contains(name)).toList();
        List<String> inUpperCase = names.stream().map(KafkaNode::normalized).toList();
        if (node.isController() && !missing.isEmpty() && listeners.containsAll(inUpperCase)) {
            findings.error(
                    LintRule.K10,
                    node,
                    CONTROLLERS,
                    CONTROLLERS + " contains " + String.join(" and ", missing)
                            + ", but only a name in upper case matches a listener: Kafka does not start",
                    "Set " + CONTROLLERS + "=" + String.join(",", inUpperCase));
        } else if (node.isController() && !missing.isEmpty()) {
            findings.error(
                    LintRule.K10,
                    node,
                    node.isSet("listeners") ? "listeners" : CONTROLLERS,
                    CONTROLLERS + " contains " + String.join(" and ", missing) + ", but listeners "
                            + (node.isSet("listeners") ? "does not" : "is not set") + ": Kafka does not start",
                    "Add " + missing.get(0) + "://:9093 to listeners");
        } else if (!node.isController() && missing.size() < names.size()) {
            findings.error(
                    LintRule.K10,
                    node,
                    "listeners",
                    "a broker-only node has the controller listener in listeners: Kafka does not start",
                    "Remove it from listeners, but keep it in " + CONTROLLERS);
        }
        boolean advertised = node.listeners(ADVERTISED).keySet().stream().anyMatch(names::contains);
        if (node.isBroker()
                && advertised
                && node.image.kafka().filter(kafka -> kafka.isBefore(3, 9)).isPresent()) {
            findings.error(
                    LintRule.K10,
                    node,
                    ADVERTISED,
                    ADVERTISED + " contains the controller listener: Kafka does not start before release 3.9",
                    "Remove it from " + ADVERTISED);
        }
    }

    private static void ofDedicatedController(KafkaNode node, Findings findings) {
        List<String> ofBrokers = node.listeners("listeners").keySet().stream()
                .filter(name -> node.list(CONTROLLERS).stream().noneMatch(name::equalsIgnoreCase))
                .toList();
        if (!ofBrokers.isEmpty() && node.getsAsWritten("process.roles", "listeners", CONTROLLERS)) {
            findings.error(
                    LintRule.K10,
                    node,
                    "listeners",
                    "a controller-only node has " + String.join(" and ", ofBrokers) + " in listeners, but not in "
                            + CONTROLLERS + ": Kafka does not start",
                    "If the node still holds partitions, set process.roles=broker,controller; otherwise remove "
                            + String.join(" and ", ofBrokers) + " from listeners");
        }
    }

    /** Brokers log in at each other with one mechanism, which must be among those that they take. */
    private static void mechanism(KafkaNode node, Findings findings) {
        if (!node.protocol(node.interBrokerListener()).startsWith("SASL_")) {
            return;
        }
        String listener = "listener.name." + node.interBrokerListener().toLowerCase(Locale.ROOT) + "." + ENABLED;
        String key = node.isSet(listener) ? listener : ENABLED;
        boolean known = (node.value(MECHANISM).isPresent() || node.leavesOut(MECHANISM))
                && (node.value(key).isPresent() || node.leavesOut(key));
        String used = node.value(MECHANISM).orElse(USUAL_MECHANISM);
        List<String> enabled = node.isSet(key) ? node.list(key) : List.of(USUAL_MECHANISM);
        if (known && !enabled.contains(used)) {
            findings.error(
                    LintRule.K10,
                    node,
                    node.isSet(MECHANISM) ? MECHANISM : key,
                    MECHANISM + " is " + used + (node.isSet(MECHANISM) ? "" : " by default") + ", but " + key
                            + " has only " + String.join(", ", enabled) + ": the "
                            + (node.isBroker() ? "broker" : "node") + " does not start",
                    "Add " + used + " to " + key + ", or set " + MECHANISM + "="
                            + (enabled.isEmpty() ? "" : enabled.get(0)));
        }
    }

    /**
     * Without a map, names of protocols mean themselves, and listeners of controllers are PLAINTEXT if no listener has the name
     * of another protocol (Kafka's {@code effectiveListenerSecurityProtocolMap}).
     */
    private static boolean isMappedByDefault(String name, KafkaNode node) {
        List<String> controllers = node.list(CONTROLLERS);
        boolean plain = Stream.concat(controllers.stream(), node.listeners("listeners").keySet().stream())
                .noneMatch(SECURE::contains);
        return SecurityProtocol.names().contains(name) || (plain && controllers.contains(name));
    }
}
