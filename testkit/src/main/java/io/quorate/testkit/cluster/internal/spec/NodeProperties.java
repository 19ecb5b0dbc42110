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

/**
 * Computes the {@code server.properties} of each node, and the arguments for formatting its storage. It does no I/O. {@code ClusterStore}
 * uses it for processes, and {@code ContainerPlan} for containers.
 */
public final class NodeProperties {
    public static final String CLIENT_LISTENER = "PLAINTEXT";
    public static final String CONTROLLER_LISTENER = "CONTROLLER";

    /** Only nodes that use ZooKeeper have this key. */
    public static final String ZOOKEEPER_CONNECT = "zookeeper.connect";

    public static final String MIGRATION = "zookeeper.metadata.migration.enable";

    /** Only KRaft nodes have this key. They keep a metadata log, and so need formatted storage. */
    public static final String ROLES = "process.roles";

    /**
     * Defaults for tests on any release: quick consumer groups, little disk and memory. A release only warns about a key that it does not
     * know.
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

    /** Matches the properties that change where or how storage is formatted. A node that has one is formatted by Kafka's storage tool. */
    private static final Pattern AFFECTS_FORMATTING =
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

    /**
     * Returns a node's properties. Those that the test set for the cluster override the computed ones, and those for the node override
     * both.
     */
    public SortedMap<String, String> of(NodeSpec node, String dataDirectory) {
        NodePorts own = own(node);
        SortedMap<String, String> all = new TreeMap<>(FOR_TESTS);
        all.putAll(timeouts(node.isController() ? MetadataStore.KRAFT : cluster.store()));
        addInternalTopicProperties(all);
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
        // A controller in a ZooKeeper cluster is there for a migration. It is a KRaft node that also connects to
        // ZooKeeper.
        zooKeeper
                .filter(endpoint -> !node.isController())
                .ifPresentOrElse(
                        endpoint -> addZooKeeperProperties(node, endpoint, all), () -> addKraftProperties(node, all));
        zooKeeper.filter(endpoint -> node.isController()).ifPresent(endpoint -> addMigrationProperties(endpoint, all));
        security.ifPresent(clusterSecurity ->
                all.putAll(clusterSecurity.nodeProperties(cluster.clientListener(), CONTROLLER_LISTENER)));
        if (security.filter(ClusterSecurity::keepsUsersInMetadata).isPresent()) {
            // Without a snapshot, a KRaft node that starts after the deletion of one SCRAM user can lose all of them.
            // With an interval of 2 s, a test that deleted a user right after the start still lost them.
            // A ZooKeeper broker gets the key too, because it keeps its properties in a migration.
            all.put("metadata.log.max.snapshot.interval.ms", "100");
        }
        if (zooKeeper.isPresent() && !node.isController()) {
            // The security properties name KRaft's authorizer, which a ZooKeeper broker cannot use.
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
                        // When all brokers stop at once, the last ones retry a controlled shutdown that cannot succeed.
                        "controlled.shutdown.retry.backoff.ms", "500",
                        // For a migration: the KRaft controllers have the short session timeout below.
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

    /**
     * Adds the properties of a ZooKeeper broker. With mixed releases, every broker must use the protocol version of the oldest: a newer
     * broker that does not would start, but never join an ISR.
     */
    private void addZooKeeperProperties(NodeSpec node, Endpoint endpoint, SortedMap<String, String> all) {
        all.put("listener.security.protocol.map", CLIENT_LISTENER + ":PLAINTEXT");
        all.put("broker.id", Integer.toString(node.nodeId()));
        all.put("broker.id.generation.enable", "false");
        all.put(ZOOKEEPER_CONNECT, endpoint.address());
        all.put("zookeeper.connection.timeout.ms", "30000");
        releases.oldestLineIfOlderThan(node.nodeId()).ifPresent(line -> all.put("inter.broker.protocol.version", line));
    }

    /** Adds the properties with which a controller in a ZooKeeper cluster migrates the metadata to KRaft (KIP-866). */
    private void addMigrationProperties(Endpoint endpoint, SortedMap<String, String> all) {
        all.put(ZOOKEEPER_CONNECT, endpoint.address());
        all.put(MIGRATION, "true");
        all.put("inter.broker.listener.name", cluster.clientListener());
    }

    private void addKraftProperties(NodeSpec node, SortedMap<String, String> all) {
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
                    joinInitialVoters(id -> id + "@" + endpoint(id).address()));
        } else {
            all.put(
                    "controller.quorum.bootstrap.servers",
                    controllers.values().stream().map(Endpoint::address).collect(Collectors.joining(",")));
        }
    }

    /**
     * The value of {@code advertised.listeners}. It includes the controller listener only if that is bound at another address, and only
     * since 3.9. Older releases reject it there, and find controllers by {@code controller.quorum.voters} alone.
     */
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
     * Returns the main class of Kafka's storage tool, followed by its arguments.
     *
     * <p>In a dynamic quorum, nodes that are only brokers are given the initial controllers too. Otherwise a broker knows the voters only
     * from the log, and loses them if it truncates what it fetched from a short-lived leader. It then learns them again only at the next
     * election, or exits after a minute (Kafka 4.3.1: {@code truncateNewEntries} of {@code KRaftControlRecordStateMachine} forgets the
     * voters and does not read the log again).
     */
    public List<String> toolForStorage(NodeSpec node, Path properties) {
        List<String> arguments = new ArrayList<>(List.of("kafka.tools.StorageTool", "format"));
        // An id from ZooKeeper can begin with a dash, and would be taken for an option if it were a separate argument.
        arguments.addAll(List.of("--config", properties.toString(), "--cluster-id=" + cluster.clusterId()));
        arguments.add("--ignore-formatted");
        releases.oldestLineIfOlderThan(node.nodeId())
                .ifPresent(line -> arguments.addAll(List.of("--release-version", line)));
        // Controllers that migrate from ZooKeeper copy the SCRAM users from there.
        security.filter(clusterSecurity -> zooKeeper.isEmpty())
                .ifPresent(clusterSecurity -> arguments.addAll(clusterSecurity.formatArguments()));
        if (cluster.quorum() == Quorum.DYNAMIC) {
            if (cluster.nodes().contains(node)) {
                arguments.add("--initial-controllers");
                arguments.add(joinInitialVoters(id ->
                        id + "@" + endpoint(id).address() + ":" + ports(id).directoryId()));
            } else {
                arguments.add("--no-initial-controllers");
            }
        }
        return arguments;
    }

    /**
     * Returns the initial voters for formatting the node without Kafka's storage tool; the list is empty for a static quorum. Returns no
     * list if the node needs the tool: it was added to a dynamic quorum later, the cluster has an older release line, SCRAM users must be
     * bootstrapped, or a property affects formatting.
     */
    public Optional<List<StorageLayout.Voter>> votersForTemplate(NodeSpec node) {
        boolean canUseTemplate = (cluster.quorum() == Quorum.STATIC
                        || cluster.nodes().contains(node))
                && releases.oldestLineIfOlderThan(node.nodeId()).isEmpty()
                && security.filter(clusterSecurity ->
                                !clusterSecurity.formatArguments().isEmpty())
                        .isEmpty()
                && Stream.concat(cluster.properties().keySet().stream(), node.properties().keySet().stream())
                        .noneMatch(key -> AFFECTS_FORMATTING.matcher(key).find());
        if (!canUseTemplate) {
            return Optional.empty();
        }
        if (cluster.quorum() == Quorum.STATIC) {
            return Optional.of(List.of());
        }
        return Optional.of(initialVoters().stream()
                .map(id -> new StorageLayout.Voter(id, ports(id).directoryId(), endpoint(id)))
                .toList());
    }

    /** Whether the node is to start as a candidate, and so become the first leader: it has the lowest id of several initial voters. */
    public boolean standsForElection(NodeSpec node) {
        List<Integer> voters = initialVoters();
        return voters.size() > 1 && voters.get(0) == node.nodeId();
    }

    /**
     * Returns the main class and arguments of the tool that stores the SCRAM super user in ZooKeeper, or an empty list if none is needed.
     */
    public List<String> toolForZooKeeper() {
        return zooKeeper
                .flatMap(endpoint ->
                        security.map(clusterSecurity -> clusterSecurity.zooKeeperArguments(endpoint.address())))
                .orElse(List.of());
    }

    /** The content of the node's {@code meta.properties}: the ids of the cluster, the node and its log directory. */
    public String metaProperties(NodeSpec node) {
        return StorageLayout.meta(cluster.clusterId(), node.nodeId(), own(node).directoryId());
    }

    private void addInternalTopicProperties(SortedMap<String, String> all) {
        long replicas = Math.min(3, cluster.brokers());
        String replicationFactor = Long.toString(replicas);
        String minIsr = Long.toString(Math.max(1, replicas - 1));
        all.put("offsets.topic.replication.factor", replicationFactor);
        all.put("transaction.state.log.replication.factor", replicationFactor);
        all.put("transaction.state.log.min.isr", minIsr);
        all.put("share.coordinator.state.topic.replication.factor", replicationFactor);
        all.put("share.coordinator.state.topic.min.isr", minIsr);
    }

    private String joinInitialVoters(java.util.function.IntFunction<String> form) {
        return initialVoters().stream().map(form::apply).collect(Collectors.joining(","));
    }

    /**
     * For a static quorum, all controllers, including those added for a migration. For a dynamic quorum, the controllers in the cluster's
     * spec.
     */
    private List<Integer> initialVoters() {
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
