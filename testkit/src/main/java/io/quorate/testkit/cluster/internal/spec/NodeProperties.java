// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.storage.StorageLayout;
import io.quorate.testkit.security.internal.ClusterSecurity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides the properties and the format arguments of a node. Pure: ports and directories are given. */
public final class NodeProperties {
    public static final String CLIENT_LISTENER = "PLAINTEXT";
    public static final String CONTROLLER_LISTENER = "CONTROLLER";

    /** The key that only nodes have which ask ZooKeeper. */
    public static final String ZOOKEEPER = "zookeeper.connect";

    public static final String MIGRATION = "zookeeper.metadata.migration.enable";

    /** The key that only nodes have which keep a metadata log, and need a formatted storage for it. */
    public static final String ROLES = "process.roles";

    /**
     * What suits tests, whichever the release: quick consumer groups, little disk and memory. The release says only at WARN
     * that it does not know a key.
     */
    private static final Map<String, String> FOR_TESTS = Map.ofEntries(
            Map.entry("auto.create.topics.enable", "false"),
            Map.entry("unclean.leader.election.enable", "false"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("offsets.topic.num.partitions", "3"),
            Map.entry("transaction.state.log.num.partitions", "3"),
            Map.entry("share.coordinator.state.topic.num.partitions", "3"),
            Map.entry("log.index.size.max.bytes", "1048576"),
            Map.entry("log.cleaner.dedupe.buffer.size", "2097152"),
            Map.entry("num.network.threads", "2"),
            Map.entry("num.io.threads", "4"));

    private static final String AUTHORIZER = "authorizer.class.name";

    /** Properties that change where or how a storage is formatted. */
    private static final Pattern FOR_THE_TOOL =
            Pattern.compile("^(unstable|internal|controller|node|process|metadata\\.log\\.dir|log\\.dirs?$)");

    private final ClusterSpec cluster;
    private final SortedMap<Integer, Endpoint> controllers;
    private final Map<Integer, NodePorts> ports;
    private final Releases releases;
    private final Optional<Endpoint> zooKeeper;
    private final Optional<ClusterSecurity> security;

    /** Takes the ports and releases of all nodes, those added later too, and where ZooKeeper is, if the cluster has one. */
    public NodeProperties(
            ClusterSpec cluster,
            Map<Integer, NodePorts> ports,
            Releases releases,
            Optional<Endpoint> zooKeeper,
            Optional<ClusterSecurity> security) {
        this.cluster = cluster;
        this.releases = releases;
        this.zooKeeper = zooKeeper;
        this.security = security;
        this.ports = Map.copyOf(ports);
        this.controllers = new TreeMap<>();
        ports.forEach((nodeId, of) -> of.controller().ifPresent(endpoint -> controllers.put(nodeId, endpoint)));
    }

    public SortedMap<String, String> of(NodeSpec node, String dataDirectory) {
        NodePorts own = own(node);
        SortedMap<String, String> all = new TreeMap<>(FOR_TESTS);
        all.putAll(timeouts(node.isController() ? MetadataStore.KRAFT : cluster.store()));
        internalTopics(all);
        all.put("log.dirs", dataDirectory);
        all.put(
                "listeners",
                Stream.of(own.boundClient(), own.boundController())
                        .flatMap(endpoint -> endpoint.stream())
                        .map(Endpoint::toString)
                        .collect(Collectors.joining(",")));
        own.client().ifPresent(endpoint -> {
            all.put("inter.broker.listener.name", endpoint.listener());
        });
        String advertised = advertised(own);
        if (!advertised.isEmpty()) {
            all.put("advertised.listeners", advertised);
        }
        zooKeeper
                .filter(endpoint -> !node.isController())
                .ifPresentOrElse(endpoint -> zooKeeper(node, endpoint, all), () -> kraft(node, all));
        zooKeeper.filter(endpoint -> node.isController()).ifPresent(endpoint -> migration(endpoint, all));
        security.ifPresent(made -> all.putAll(made.nodeProperties(cluster.clientListener(), CONTROLLER_LISTENER)));
        if (zooKeeper.isPresent() && !node.isController()) {
            all.computeIfPresent(AUTHORIZER, (key, ofKraft) -> releases.authorizerWithZooKeeper(node.nodeId()));
        }
        node.rack().filter(rack -> node.isBroker()).ifPresent(rack -> all.put("broker.rack", rack));
        all.putAll(cluster.properties());
        all.putAll(node.properties());
        return all;
    }

    private Map<String, String> timeouts(MetadataStore store) {
        if (cluster.timeouts() == Timeouts.KAFKA_DEFAULTS) {
            return Map.of();
        }
        return store == MetadataStore.ZOOKEEPER
                ? Map.of(
                        "zookeeper.session.timeout.ms", "2000",
                        // When all brokers stop at once, the last ones ask in vain for a controlled shutdown.
                        "controlled.shutdown.retry.backoff.ms", "500",
                        // For controllers that take over from ZooKeeper, and have the other time-outs.
                        "broker.heartbeat.interval.ms", "200",
                        "replica.fetch.backoff.ms", "50")
                : Map.of(
                        "broker.session.timeout.ms", "2000",
                        "broker.heartbeat.interval.ms", "200",
                        "controller.quorum.election.timeout.ms", "500",
                        "controller.quorum.fetch.timeout.ms", "1500",
                        "controller.quorum.election.backoff.max.ms", "200",
                        "replica.fetch.backoff.ms", "50");
    }

    /** Brokers of mixed releases must speak as the oldest does; a newer one that does not starts and never joins an ISR. */
    private void zooKeeper(NodeSpec node, Endpoint endpoint, SortedMap<String, String> all) {
        all.put("listener.security.protocol.map", CLIENT_LISTENER + ":PLAINTEXT");
        all.put("broker.id", Integer.toString(node.nodeId()));
        all.put("broker.id.generation.enable", "false");
        all.put(ZOOKEEPER, endpoint.address());
        all.put("zookeeper.connection.timeout.ms", "30000");
        releases.olderThan(node.nodeId()).ifPresent(line -> all.put("inter.broker.protocol.version", line));
    }

    /** A controller beside ZooKeeper is there to take the metadata over from it (KIP-866). */
    private void migration(Endpoint endpoint, SortedMap<String, String> all) {
        all.put(ZOOKEEPER, endpoint.address());
        all.put(MIGRATION, "true");
        all.put("inter.broker.listener.name", cluster.clientListener());
    }

    private void kraft(NodeSpec node, SortedMap<String, String> all) {
        all.put("listener.security.protocol.map", CLIENT_LISTENER + ":PLAINTEXT," + CONTROLLER_LISTENER + ":PLAINTEXT");
        all.put("node.id", Integer.toString(node.nodeId()));
        all.put(
                ROLES,
                node.roles().stream()
                        .sorted()
                        .map(role -> role.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(",")));
        all.put("controller.listener.names", CONTROLLER_LISTENER);
        if (cluster.quorum() == Quorum.STATIC) {
            all.put(
                    "controller.quorum.voters",
                    firstControllers(id -> id + "@" + endpoint(id).address()));
        } else {
            all.put(
                    "controller.quorum.bootstrap.servers",
                    controllers.values().stream().map(Endpoint::address).collect(Collectors.joining(",")));
        }
    }

    /** Releases before 3.9 allow no controller there: others know it by {@code controller.quorum.voters} alone. */
    private String advertised(NodePorts own) {
        Optional<Endpoint> controller = own.controller()
                .filter(endpoint -> cluster.distribution().release().isAtLeast(3, 9))
                .filter(endpoint -> !own.boundController().equals(own.controller()));
        return Stream.of(own.client(), controller)
                .flatMap(Optional::stream)
                .map(Endpoint::toString)
                .collect(Collectors.joining(","));
    }

    /**
     * The storage tool, and what it is told.
     *
     * <p>Mere brokers are told the first controllers too. One that knows them from the log alone, and must take back what it
     * read of a controller that led for a moment, learns them again only when another one is elected, or ends after a minute
     * (Kafka 4.3.1: {@code truncateNewEntries} of {@code KRaftControlRecordStateMachine} forgets the voters and does not read
     * the log again).
     */
    public List<String> toolForStorage(NodeSpec node, Path properties) {
        List<String> arguments = new ArrayList<>(List.of("kafka.tools.StorageTool", "format"));
        arguments.addAll(List.of("--config", properties.toString(), "--cluster-id", cluster.clusterId()));
        arguments.add("--ignore-formatted");
        releases.olderThan(node.nodeId()).ifPresent(line -> arguments.addAll(List.of("--release-version", line)));
        // Beside ZooKeeper, they copy its users.
        security.filter(made -> zooKeeper.isEmpty()).ifPresent(made -> arguments.addAll(made.formatArguments()));
        if (cluster.quorum() == Quorum.DYNAMIC) {
            if (cluster.nodes().contains(node)) {
                arguments.add("--initial-controllers");
                arguments.add(firstControllers(id ->
                        id + "@" + endpoint(id).address() + ":" + ports(id).directoryId()));
            } else {
                arguments.add("--no-initial-controllers");
            }
        }
        return arguments;
    }

    /**
     * The voters that a plain storage begins with, none for a static quorum; nothing if what was asked for this node is for
     * the storage tool to understand.
     */
    public Optional<List<StorageLayout.Voter>> plainVoters(NodeSpec node) {
        boolean plain = (cluster.quorum() == Quorum.STATIC || cluster.nodes().contains(node))
                && releases.olderThan(node.nodeId()).isEmpty()
                && security.filter(made -> !made.formatArguments().isEmpty()).isEmpty()
                && Stream.concat(cluster.properties().keySet().stream(), node.properties().keySet().stream())
                        .noneMatch(key -> FOR_THE_TOOL.matcher(key).find());
        if (!plain) {
            return Optional.empty();
        }
        if (cluster.quorum() == Quorum.STATIC) {
            return Optional.of(List.of());
        }
        return Optional.of(firstVoters().stream()
                .map(id -> new StorageLayout.Voter(id, ports(id).directoryId(), endpoint(id)))
                .toList());
    }

    /** Whether this one of several first voters is to be the first leader. */
    public boolean standsForElection(NodeSpec node) {
        List<Integer> voters = firstVoters();
        return voters.size() > 1 && voters.get(0) == node.nodeId();
    }

    /** The tool that lets ZooKeeper know the super user before the first broker starts, if users are kept there. */
    public List<String> toolForZooKeeper() {
        return zooKeeper
                .flatMap(endpoint -> security.map(made -> made.zooKeeperArguments(endpoint.address())))
                .orElse(List.of());
    }

    /** Of the cluster, the node and its log dir. */
    public String meta(NodeSpec node) {
        return StorageLayout.meta(cluster.clusterId(), node.nodeId(), own(node).directoryId());
    }

    private void internalTopics(SortedMap<String, String> all) {
        long replicas = Math.min(3, cluster.brokers());
        String replicationFactor = Long.toString(replicas);
        String minIsr = Long.toString(Math.max(1, replicas - 1));
        all.put("offsets.topic.replication.factor", replicationFactor);
        all.put("transaction.state.log.replication.factor", replicationFactor);
        all.put("transaction.state.log.min.isr", minIsr);
        all.put("share.coordinator.state.topic.replication.factor", replicationFactor);
        all.put("share.coordinator.state.topic.min.isr", minIsr);
    }

    private String firstControllers(java.util.function.IntFunction<String> form) {
        return firstVoters().stream().map(form::apply).collect(Collectors.joining(","));
    }

    /** In a static quorum all controllers; there, too, that were placed beside ZooKeeper. */
    private List<Integer> firstVoters() {
        return cluster.quorum() == Quorum.STATIC
                ? List.copyOf(controllers.keySet())
                : cluster.nodes().stream()
                        .filter(NodeSpec::isController)
                        .map(NodeSpec::nodeId)
                        .sorted()
                        .toList();
    }

    private Endpoint endpoint(int nodeId) {
        Endpoint endpoint = controllers.get(nodeId);
        if (endpoint == null) {
            throw new IllegalArgumentException("Controller " + nodeId + " has no port");
        }
        return endpoint;
    }

    private NodePorts own(NodeSpec node) {
        return ports(node.nodeId());
    }

    private NodePorts ports(int nodeId) {
        NodePorts found = ports.get(nodeId);
        if (found == null) {
            throw new IllegalArgumentException("Node " + nodeId + " has no ports");
        }
        return found;
    }
}
