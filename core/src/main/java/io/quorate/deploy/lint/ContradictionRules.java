// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.KafkaNode.Address;
import java.util.HashSet;
import java.util.List;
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
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String USUAL_MECHANISM = "GSSAPI";

    @Override
    public void check(Cluster cluster, Findings findings) {
        for (KafkaNode node : cluster.nodes()) {
            listeners(node, findings);
            ofControllers(node, findings);
            if (node.isBroker()) {
                mechanism(node, findings);
            }
            if (node.list(CONTROLLERS).contains(node.value(BETWEEN).orElse(""))) {
                findings.error(
                        LintRule.K10,
                        node,
                        BETWEEN,
                        BETWEEN + " is a controller listener: Kafka does not start",
                        "Use a separate listener for inter-broker traffic");
            }
        }
    }

    private static void listeners(KafkaNode node, Findings findings) {
        Map<String, Address> listeners = node.listeners("listeners");
        Set<String> ports = new HashSet<>();
        listeners.forEach((name, address) -> {
            if (!ports.add(address.port())) {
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

    /** A controller listens on all of its listeners, a mere broker on none of them; clients never see them. */
    private static void ofControllers(KafkaNode node, Findings findings) {
        List<String> names = node.list(CONTROLLERS);
        boolean known = node.value("listeners").isPresent() || node.leavesOut("listeners");
        if (node.list("process.roles").isEmpty() || !known || node.origin == KafkaNode.Origin.STRIMZI) {
            return;
        }
        // Images make listeners of the advertised ones.
        Set<String> listeners = node.listeners(node.isSet("listeners") ? "listeners" : ADVERTISED)
                .keySet();
        List<String> missing =
                names.stream().filter(name -> !listeners.contains(name)).toList();
        if (node.isController() && !missing.isEmpty()) {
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

    /** Brokers log in at each other with one mechanism, which must be among those that they take. */
    private static void mechanism(KafkaNode node, Findings findings) {
        if (!node.protocol(node.interBrokerListener()).startsWith("SASL_")) {
            return;
        }
        String listener =
                "listener.name." + node.interBrokerListener().toLowerCase(java.util.Locale.ROOT) + "." + ENABLED;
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
                            + " has only " + String.join(", ", enabled) + ": the broker does not start",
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
