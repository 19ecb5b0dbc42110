// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.NodePorts;
import io.quorate.testkit.cluster.internal.spec.NodeProperties;
import io.quorate.testkit.cluster.internal.spec.Releases;
import io.quorate.testkit.distribution.KafkaRelease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks whether a cluster can run in containers, and builds the environment variables of each container. It does no I/O. Used by
 * {@link ContainerTestCluster}.
 *
 * <p>All containers listen on the same ports, and reach each other by their network aliases. Only the client port is published on the host;
 * the caller supplies the host's ports.
 */
public final class ContainerPlan {
    static final int CLIENT_PORT = 9092;

    private static final int BROKER_PORT = 9093;
    private static final int CONTROLLER_PORT = 9094;
    private static final String BROKER_LISTENER = "BROKER";
    private static final String DATA = "/var/lib/kafka/data/";

    /** Properties that the user may not set, because the rest of the container setup depends on the testkit's values. */
    private static final Set<String> MANAGED_KEYS = Set.of(
            "advertised.listeners",
            "controller.listener.names",
            "controller.quorum.bootstrap.servers",
            "controller.quorum.voters",
            "inter.broker.listener.name",
            "listener.security.protocol.map",
            "listeners",
            "log.dirs",
            "node.id",
            "process.roles");

    private final ClusterSpec cluster;
    private final ContainerSettings settings;

    public ContainerPlan(ClusterSpec cluster, ContainerSettings settings) {
        this.cluster = cluster;
        this.settings = settings;
    }

    /** Returns every reason why this cluster cannot run in containers. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        KafkaRelease release = cluster.distribution().release();
        if (cluster.store() == MetadataStore.ZOOKEEPER) {
            problems.add("The image does not include ZooKeeper: use Layout.COMBINED or SEPARATE, with 3.7.0 or later");
        }
        settings.image().problem(release).ifPresent(problems::add);
        if (cluster.quorum() == Quorum.DYNAMIC) {
            problems.add("The image formats storage for a static quorum only: remove quorum(Quorum.DYNAMIC)");
        }
        cluster.security()
                .ifPresent(security -> problems.add(
                        "Security (" + security + ") is not supported in containers: remove security(...)"));
        settings.jvmArguments().stream()
                .filter(argument -> argument.chars().anyMatch(Character::isWhitespace))
                .forEach(argument -> problems.add(
                        "JVM argument \"" + argument + "\" contains whitespace, which cannot be passed in KAFKA_OPTS"));
        cluster.nodes().forEach(node -> problems.addAll(problems(node)));
        return problems.stream().distinct().toList();
    }

    /** Returns every reason why this node cannot run in a container. */
    public List<String> problems(NodeSpec node) {
        List<String> problems = new ArrayList<>();
        if (node.distribution().isPresent()) {
            problems.add("Node " + node.nodeId() + " requests "
                    + node.distribution().get()
                    + ", but all containers run the same image: remove withVersion and withDistribution");
        }
        Map<String, String> properties = new HashMap<>(cluster.properties());
        properties.putAll(node.properties());
        new TreeSet<>(properties.keySet())
                .stream()
                        .filter(MANAGED_KEYS::contains)
                        .forEach(key -> problems.add(
                                "Property " + key + " is managed by the testkit in containers: remove it"));
        problems.addAll(KafkaEnvironment.problems(properties));
        return problems;
    }

    /** Builds the environment of one container. {@code clients} maps each broker id to the endpoint at which clients reach that broker. */
    public Map<String, String> environment(
            NodeSpec node, Map<Integer, NodeSpec> nodes, Map<Integer, Endpoint> clients) {
        Map<Integer, NodePorts> ports = nodes.values().stream()
                .collect(Collectors.toMap(
                        NodeSpec::nodeId,
                        any -> portsInContainer(any, Optional.ofNullable(clients.get(any.nodeId())))));
        NodeProperties properties =
                new NodeProperties(cluster, ports, new Releases(Map.of()), Optional.empty(), Optional.empty());
        SortedMap<String, String> all = properties.of(node, logDirs());
        all.merge("listener.security.protocol.map", BROKER_LISTENER + ":PLAINTEXT", ContainerPlan::joined);
        // The image refuses this key on a dedicated controller, whose address is in controller.quorum.voters anyway.
        // Brokers get the key back below, with a second listener for the traffic between containers.
        all.remove("advertised.listeners");
        Optional.ofNullable(clients.get(node.nodeId())).ifPresent(client -> {
            all.merge(
                    "listeners",
                    new Endpoint(BROKER_LISTENER, "0.0.0.0", BROKER_PORT).toString(),
                    ContainerPlan::joined);
            Endpoint broker = new Endpoint(BROKER_LISTENER, alias(node.nodeId()), BROKER_PORT);
            all.put("advertised.listeners", client + "," + broker);
            all.put("inter.broker.listener.name", BROKER_LISTENER);
        });
        Map<String, String> environment = new HashMap<>(KafkaEnvironment.of(all));
        environment.put("CLUSTER_ID", cluster.clusterId());
        environment.put("KAFKA_HEAP_OPTS", "-Xmx256m");
        environment.put("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        if (!settings.jvmArguments().isEmpty()) {
            environment.put("KAFKA_OPTS", String.join(" ", settings.jvmArguments()));
        }
        return environment;
    }

    /** The name of a node in the network of the cluster. */
    static String alias(int nodeId) {
        return "node-" + nodeId;
    }

    /** Where its peers reach the controller of a node. */
    static Endpoint controller(int nodeId) {
        return new Endpoint(NodeProperties.CONTROLLER_LISTENER, alias(nodeId), CONTROLLER_PORT);
    }

    private static NodePorts portsInContainer(NodeSpec node, Optional<Endpoint> client) {
        Optional<Endpoint> controller = node.isController() ? Optional.of(controller(node.nodeId())) : Optional.empty();
        return new NodePorts(
                client,
                controller,
                client.map(known -> new Endpoint(known.listener(), "0.0.0.0", CLIENT_PORT)),
                controller.map(known -> new Endpoint(known.listener(), "0.0.0.0", CONTROLLER_PORT)),
                "");
    }

    private String logDirs() {
        return IntStream.rangeClosed(1, settings.logDirs())
                .mapToObj(number -> DATA + number)
                .collect(Collectors.joining(","));
    }

    private static String joined(String first, String second) {
        return Stream.of(first, second).collect(Collectors.joining(","));
    }
}
