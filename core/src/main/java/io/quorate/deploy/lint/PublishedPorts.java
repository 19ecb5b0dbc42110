// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A listener for clients on the host whose advertised port Compose does not publish: K09. */
final class PublishedPorts implements Rules {
    private static final String ADVERTISED = "advertised.listeners";
    private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?(?:/\\w+)?");

    /** An entry of {@code ports}; each side is a port or a range. Without a published one, Docker chooses it. */
    private record Port(String published, String target) {
        static Port of(Yaml entry) {
            if (entry.text().isEmpty()) {
                return new Port(
                        entry.at("published").textOr(""), entry.at("target").textOr(""));
            }
            String text = entry.textOr("");
            if (text.contains("$")) {
                return new Port(text, text);
            }
            String[] parts = text.split(":", -1);
            return new Port(parts.length > 1 ? parts[parts.length - 2] : "", parts[parts.length - 1]);
        }

        boolean isUnknown() {
            return published.contains("$");
        }
    }

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        List<KafkaNode> brokers =
                cluster.composeNodes().stream().filter(KafkaNode::isBroker).toList();
        // If no listener is published, the cluster is for other containers only.
        if (brokers.stream().anyMatch(PublishedPorts::publishesListener)) {
            brokers.forEach(node -> check(node, cluster, findings));
        }
    }

    private static void check(KafkaNode node, LintedCluster cluster, LintFindingCollector findings) {
        Map<String, WrittenAddress> advertised = new LinkedHashMap<>(node.listeners(ADVERTISED));
        advertised.keySet().removeAll(node.list("controller.listener.names"));
        if (isReachable(node, advertised, ports(node.service).toList())) {
            return;
        }
        List<Yaml> services = cluster.found().projects.stream()
                .filter(project -> project.file().equals(node.project))
                .flatMap(project -> project.services().values().stream())
                .toList();
        // On a network that is shared with the host or another service, the node's own ports prove nothing.
        boolean sharesNetwork = !Set.of("", "bridge")
                        .contains(node.service.at("network_mode").textOr(""))
                || services.stream()
                        .map(service -> service.at("network_mode").textOr("").split(":", 2))
                        .anyMatch(mode -> mode.length > 1 && node.hosts.contains(mode[1]));
        // Another service may be a proxy that publishes the port.
        if (sharesNetwork
                || ports(node.service).anyMatch(Port::isUnknown)
                || isReachable(
                        node,
                        advertised,
                        services.stream().flatMap(PublishedPorts::ports).toList())) {
            return;
        }
        advertised.forEach((name, address) -> {
            // Between brokers, localhost is either right (there is one) or a finding of its own.
            boolean isForBrokers = name.equals(node.interBrokerListener())
                    && (advertised.size() > 1 || cluster.brokers().size() > 1);
            if (!isForBrokers && isDockerHost(address.host()) && address.port().matches("\\d{1,5}")) {
                String bound =
                        node.listeners("listeners").getOrDefault(name, address).port();
                findings.error(
                        LintRule.K09,
                        node,
                        ADVERTISED,
                        name + " is advertised as " + address.host() + ":" + address.port()
                                + ", but that port is not published: clients on the host cannot reach this broker",
                        "Add \"" + address.port() + ":" + bound
                                + "\" to ports, or advertise the port that is published for this listener");
            }
        });
    }

    private static boolean isDockerHost(String host) {
        return Hosts.isLoopback(host) || host.equals("host.docker.internal");
    }

    /** With one listener that works from outside, another at localhost is for tools inside the container. */
    private static boolean isReachable(KafkaNode node, Map<String, WrittenAddress> advertised, List<Port> ports) {
        return advertised.values().stream()
                .filter(address -> !node.hosts.contains(address.host())
                        || isDockerHost(address.host())
                        || address.host().contains("."))
                .anyMatch(address -> ports.stream().anyMatch(port -> mayPublish(port, address.port())));
    }

    private static boolean publishesListener(KafkaNode node) {
        Map<String, WrittenAddress> listeners =
                new LinkedHashMap<>(node.listeners(node.isSet("listeners") ? "listeners" : ADVERTISED));
        listeners.keySet().removeAll(node.list("controller.listener.names"));
        return ports(node.service)
                .anyMatch(
                        port -> listeners.values().stream().anyMatch(address -> covers(port.target(), address.port())));
    }

    private static boolean mayPublish(Port port, String number) {
        return port.isUnknown() ? port.published().contains(number) : covers(port.published(), number);
    }

    private static Stream<Port> ports(Yaml service) {
        return service.at("ports").items().stream().map(Port::of);
    }

    private static boolean covers(String range, String port) {
        Matcher ends = RANGE.matcher(range);
        if (!ends.matches() || !port.matches("\\d{1,5}")) {
            return false;
        }
        int number = Integer.parseInt(port);
        return Integer.parseInt(ends.group(1)) <= number
                && number <= Integer.parseInt(ends.group(ends.group(2) == null ? 1 : 2));
    }
}
