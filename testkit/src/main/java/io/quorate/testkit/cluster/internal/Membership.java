// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.security.internal.ClusterSecurity;
import io.quorate.testkit.time.Time;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Waits until started nodes are ready, for both the process and the container back end, and builds the client properties for the cluster.
 * Each wait throws as soon as a node that it waits for exits, or when the start timeout expires.
 */
public final class Membership {
    /**
     * A broker's network threads load a new certificate one by one, and get new connections in turn, so one connection proves too little.
     */
    private static final int NETWORK_THREADS = 8;

    private static final String RAFT = "kafka.server:type=raft-metrics";

    private final Time time;
    private final Duration startTimeout;
    private final Map<String, Object> security;

    public Membership(Time time, Duration startTimeout, Map<String, Object> security) {
        this.security = Map.copyOf(security);
        this.time = time;
        this.startTimeout = startTimeout;
    }

    /** Returns the properties of a client, which authenticates as the super user if the cluster has one. */
    public Map<String, Object> clientConfig(String bootstrapServers) {
        return clientConfig(bootstrapServers, security);
    }

    public static Map<String, Object> clientConfig(String bootstrapServers, Map<String, Object> identity) {
        Map<String, Object> config = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrapServers,
                "reconnect.backoff.ms", "20",
                "reconnect.backoff.max.ms", "200",
                "retry.backoff.ms", "20"));
        config.putAll(identity);
        return config;
    }

    /** Waits until each broker accepts a login with the credentials of a newly created principal. */
    public void awaitLoginAccepted(Collection<? extends ManagedNode> running, Map<String, Object> identity) {
        for (ManagedNode node : running) {
            node.clientEndpoint()
                    .ifPresent(endpoint -> await(List.of(node), () -> {
                        Map<String, Object> config = clientConfig(endpoint.address(), identity);
                        config.put("metadata.recovery.strategy", "none");
                        try (Admin own = Admin.create(config)) {
                            return new ClusterProbe(own).clusterId().isPresent();
                        }
                    }));
        }
    }

    /** Waits until each broker presents the latest certificate on {@link #NETWORK_THREADS} connections in a row. */
    public void awaitNewCertificate(Collection<? extends ManagedNode> running, ClusterSecurity clusterSecurity) {
        for (ManagedNode node : running) {
            node.ports()
                    .boundClient()
                    .map(endpoint -> new InetSocketAddress(endpoint.host(), endpoint.port()))
                    .ifPresent(address -> await(
                            List.of(node),
                            () -> IntStream.range(0, NETWORK_THREADS)
                                    .allMatch(connection -> clusterSecurity.isLatestCertificateServedAt(address))));
        }
    }

    /**
     * Waits until one of the brokers listens, and opens an admin client for that broker. A client without a reachable bootstrap server
     * would spin and fill the log. Rebootstrapping is turned off, because brokers restart at their previous addresses.
     */
    public Admin connect(Collection<? extends ManagedNode> starting) {
        await(starting, () -> listening(starting).isPresent());
        Endpoint endpoint = listening(starting)
                .orElseThrow(() ->
                        new TestClusterException("A broker stopped listening during startup.\n" + describe(starting)));
        Map<String, Object> config = clientConfig(endpoint.address());
        config.put("metadata.recovery.strategy", "none");
        // The client starts with one broker, and must learn of the others before that broker stops.
        config.put("metadata.max.age.ms", "1000");
        return Admin.create(config);
    }

    private static Optional<Endpoint> listening(Collection<? extends ManagedNode> starting) {
        return starting.stream()
                .map(ManagedNode::ports)
                .filter(ports ->
                        ports.boundClient().filter(ClusterProbe::listens).isPresent())
                .flatMap(ports -> ports.client().stream())
                .findFirst();
    }

    /** Waits until the cluster reports its id. In ZooKeeper mode the first broker generates the id. */
    public String awaitClusterId(Collection<? extends ManagedNode> started, Admin admin) {
        ClusterProbe probe = new ClusterProbe(admin);
        AtomicReference<@Nullable String> found = new AtomicReference<>();
        await(started, () -> {
            probe.clusterId().ifPresent(found::set);
            return found.get() != null;
        });
        return Objects.requireNonNull(found.get());
    }

    /** In ZooKeeper mode, waits until the controller can place replicas on every broker that the cluster lists. */
    public void awaitController(Collection<? extends ManagedNode> starting, Admin admin) {
        ClusterProbe probe = new ClusterProbe(admin);
        await(starting, probe::canPlaceOnAll);
    }

    /** Waits until brokers are registered and not fenced, and controllers follow the metadata log. */
    public void await(Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        ClusterProbe probe = new ClusterProbe(admin);
        List<Integer> brokers = ids(starting, NodeSpec::isBroker);
        List<Integer> controllers = ids(starting, NodeSpec::isController);
        await(starting, () -> probe.areUnfencedBrokers(brokers) && probe.followQuorum(controllers, since));
    }

    /** Waits like {@link #await(Collection, Admin, Instant)} for a new cluster, which has no admin client yet. Uses a temporary client. */
    public void awaitNewCluster(Collection<? extends ManagedNode> starting, Instant since) {
        AdminWarmUp.loadClassesOnce();
        // Send no request until all brokers listen: it would only take CPU time from the nodes that are still starting.
        await(
                starting,
                () -> starting.stream()
                        .flatMap(node -> node.ports().boundClient().stream())
                        .allMatch(ClusterProbe::listens));
        Admin first = connect(starting);
        try {
            await(starting, first, since);
        } finally {
            first.close(Duration.ZERO);
        }
    }

    /**
     * Waits like {@link #await(Collection, Admin, Instant)} for nodes that were added to a running cluster, or restarted in it. Each broker
     * is first queried directly, because other brokers may still list its previous registration, while the broker itself serves no request
     * until it has read its new registration.
     */
    public void awaitInRunningCluster(Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        for (ManagedNode node : starting) {
            if (node.spec().isBroker()) {
                try (Admin own = connect(List.of(node))) {
                    ClusterProbe probe = new ClusterProbe(own);
                    await(starting, () -> probe.areUnfencedBrokers(List.of(node.nodeId())));
                }
            }
        }
        await(starting, admin, since);
    }

    /**
     * Waits for added or restarted nodes while the cluster still uses ZooKeeper, which includes a migration that can be rolled back. The
     * brokers cannot describe a quorum then, so the controllers' readiness is read from their metrics. Finally waits for
     * {@code migrationSettled}, which is false while the controllers copy the metadata.
     */
    public void awaitInZooKeeperCluster(
            BooleanSupplier migrationSettled, Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        List<? extends ManagedNode> brokers =
                starting.stream().filter(node -> node.spec().isBroker()).toList();
        awaitQuorum(starting);
        if (!brokers.isEmpty()) {
            awaitInRunningCluster(brokers, admin, since);
            awaitController(brokers, admin);
        }
        await(starting, migrationSettled);
    }

    /** Waits until each controller among these knows a leader that has committed something. */
    public void awaitQuorum(Collection<? extends ManagedNode> starting) {
        await(
                starting,
                () -> starting.stream()
                        .filter(node -> node.spec().isController())
                        .allMatch(node -> node.metric(RAFT, "current-leader").orElse(-1) >= 0
                                && node.metric(RAFT, "high-watermark").orElse(-1) >= 0));
    }

    private void await(Collection<? extends ManagedNode> starting, BooleanSupplier condition) {
        boolean up = Await.until(time, startTimeout, () -> {
            starting.stream().filter(node -> !node.isRunning()).findFirst().ifPresent(node -> {
                throw new TestClusterException("A node exited during startup.\n" + node.describe());
            });
            return condition.getAsBoolean();
        });
        if (!up) {
            throw new TestClusterException("Nodes " + ids(starting, any -> true) + " were not ready within "
                    + startTimeout.toSeconds() + " s.\n" + describe(starting));
        }
    }

    private static String describe(Collection<? extends ManagedNode> nodes) {
        return nodes.stream().map(ManagedNode::describe).collect(Collectors.joining("\n"));
    }

    private static List<Integer> ids(Collection<? extends ManagedNode> nodes, Predicate<NodeSpec> which) {
        return nodes.stream()
                .map(ManagedNode::spec)
                .filter(which)
                .map(NodeSpec::nodeId)
                .toList();
    }
}
