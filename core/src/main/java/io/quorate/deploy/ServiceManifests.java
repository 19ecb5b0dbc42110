// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.ProcessRole;
import io.quorate.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/** Builds the Services and the network policies for {@link KubernetesManifests}. */
final class ServiceManifests {
    private final ClusterTopology topology;
    private final String namespace;

    ServiceManifests(ClusterTopology topology, String namespace) {
        this.topology = topology;
        this.namespace = namespace;
    }

    List<YamlMap> services() {
        List<Listener> all = topology.listeners();
        List<Listener> clients =
                all.stream().filter(ServiceManifests::isForClients).toList();
        YamlMap nodes = new YamlMap()
                .put("clusterIP", "None")
                .put(
                        "publishNotReadyAddresses",
                        true,
                        "Nodes must resolve each other before they are ready, or none becomes ready.")
                .put("selector", Labels.of(topology))
                .put("ports", ports(all));
        YamlMap bootstrap = new YamlMap()
                .put("selector", Labels.of(topology, ProcessRole.BROKER))
                .put("ports", ports(clients));
        return List.of(
                service(KubernetesManifests.headless(topology), nodes),
                service(topology.name() + "-bootstrap", bootstrap));
    }

    private YamlMap service(String name, YamlMap spec) {
        return resource("v1", "Service", name).put("spec", spec);
    }

    private YamlMap resource(String version, String kind, String name) {
        return new YamlMap()
                .put("apiVersion", version)
                .put("kind", kind)
                .put("metadata", Labels.metadata(topology, namespace, name));
    }

    /** Where nodes have ports of their own, the target is the name of the container's port, which Kubernetes looks up in each pod. */
    private List<Object> ports(List<Listener> listeners) {
        List<Object> ports = new ArrayList<>();
        for (Listener listener : listeners) {
            YamlMap port = new YamlMap().put("name", portName(listener)).put("port", listener.port());
            ports.add(portNumbers(listener::equals).size() > 1 ? port.put("targetPort", portName(listener)) : port);
        }
        return ports;
    }

    /** Returns the declared ports of the selected listeners, and those that nodes use instead. */
    private Set<Integer> portNumbers(Predicate<Listener> isSelected) {
        Set<Integer> ports = new LinkedHashSet<>();
        topology.listeners().stream().filter(isSelected).forEach(listener -> ports.add(listener.port()));
        topology.nodes().values().forEach(node -> ports.addAll(portNumbers(node, isSelected)));
        return ports;
    }

    private List<Integer> portNumbers(TopologyNode node, Predicate<Listener> isSelected) {
        return topology.listeners(node).stream()
                .filter(isSelected)
                .map(listener -> topology.endpoint(node, listener).port())
                .toList();
    }

    private static boolean isForClients(Listener listener) {
        return listener.use() == Listener.Use.CLIENTS;
    }

    /** Kubernetes limits the name of a container port to 15 characters. */
    static String portName(Listener listener) {
        String name = listener.name().toLowerCase(Locale.ROOT).replace('_', '-');
        String cut = name.length() > 15 ? name.substring(0, 15) : name;
        return cut.endsWith("-") ? cut.substring(0, cut.length() - 1) : cut;
    }

    /**
     * Returns the policy of the cluster. A port that serves clients on one node, and only nodes on another, is not opened there, but in a
     * further policy for each pod on which it serves clients.
     */
    List<YamlMap> networkPolicies() {
        Set<Integer> ofNodes = portNumbers(listener -> !isForClients(listener));
        Set<Integer> open = portNumbers(ServiceManifests::isForClients);
        open.removeAll(ofNodes);
        List<Object> rules = new ArrayList<>();
        rules.add(new YamlMap()
                .put("from", List.of(YamlMap.of("podSelector", YamlMap.of("matchLabels", Labels.of(topology)))))
                .put("ports", policyPorts(portNumbers(_ -> true))));
        // A rule without ports would open all of them.
        if (!open.isEmpty()) {
            rules.add(YamlMap.of("ports", policyPorts(open)));
        }
        List<YamlMap> policies = new ArrayList<>();
        policies.add(policy(
                topology.name(),
                Labels.of(topology),
                rules,
                "Kafka nodes can reach all listeners; other pods can reach only the client listeners."));
        topology.podNames().forEach((nodeId, pod) -> {
            List<Integer> own = portNumbers(topology.node(nodeId), ServiceManifests::isForClients).stream()
                    .filter(ofNodes::contains)
                    .toList();
            if (!own.isEmpty()) {
                policies.add(policy(
                        pod,
                        Labels.of(topology).put("statefulset.kubernetes.io/pod-name", pod),
                        List.of(YamlMap.of("ports", policyPorts(own))),
                        "These ports serve clients on this pod, but not on every pod."));
            }
        });
        return policies;
    }

    private YamlMap policy(String name, YamlMap podLabels, List<Object> rules, String comment) {
        return resource("networking.k8s.io/v1", "NetworkPolicy", name)
                .put(
                        "spec",
                        new YamlMap()
                                .put("podSelector", YamlMap.of("matchLabels", podLabels))
                                .put("policyTypes", List.of("Ingress"))
                                .put("ingress", rules, comment));
    }

    private static List<Object> policyPorts(Collection<Integer> numbers) {
        List<Object> ports = new ArrayList<>();
        numbers.forEach(number -> ports.add(new YamlMap().put("protocol", "TCP").put("port", number)));
        return ports;
    }
}
