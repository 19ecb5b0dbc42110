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

/** Waits until nodes that were started take part in their cluster, and fails as soon as one of them ends. */
public final class Membership {
    /** A broker's network threads take a new certificate one after the other, and connections go to them in turn. */
    private static final int NETWORK_THREADS = 8;

    private static final String RAFT = "kafka.server:type=raft-metrics";

    private final Time time;
    private final Duration atMost;
    private final Map<String, Object> security;

    public Membership(Time time, Duration atMost, Map<String, Object> security) {
        this.security = Map.copyOf(security);
        this.time = time;
        this.atMost = atMost;
    }

    /** What a client is told that comes as the super user, if there is one. */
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

    /** Waits until each of these lets somebody in that was made a moment ago. */
    public void awaitLetIn(Collection<? extends ManagedNode> running, Map<String, Object> identity) {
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

    /** Waits until each of these shows the latest certificate, whichever of its threads is asked. */
    public void awaitShown(Collection<? extends ManagedNode> running, ClusterSecurity made) {
        for (ManagedNode node : running) {
            node.ports()
                    .boundClient()
                    .map(endpoint -> new InetSocketAddress(endpoint.host(), endpoint.port()))
                    .ifPresent(address -> await(List.of(node), () -> IntStream.range(0, NETWORK_THREADS)
                            .allMatch(look -> made.isShownAt(address))));
        }
    }

    /**
     * Opens a client through the first of these that listens. A client that finds nobody to bootstrap from spins and logs;
     * and as brokers come back at the addresses they had, there is nothing to bootstrap again.
     */
    public Admin connect(Collection<? extends ManagedNode> starting) {
        await(starting, () -> listening(starting).isPresent());
        Endpoint endpoint = listening(starting)
                .orElseThrow(() ->
                        new TestClusterException("A broker stopped listening during startup.\n" + describe(starting)));
        Map<String, Object> config = clientConfig(endpoint.address());
        config.put("metadata.recovery.strategy", "none");
        // It is opened when there is one broker; it must have heard of the others before that one dies.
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

    /** The id of a cluster that chose it by itself. */
    public String clusterId(Collection<? extends ManagedNode> started, Admin admin) {
        ClusterProbe probe = new ClusterProbe(admin);
        AtomicReference<@Nullable String> found = new AtomicReference<>();
        await(started, () -> {
            probe.clusterId().ifPresent(found::set);
            return found.get() != null;
        });
        return Objects.requireNonNull(found.get());
    }

    /** Waits, with ZooKeeper, until the controller counts on all brokers that others know. */
    public void awaitController(Collection<? extends ManagedNode> starting, Admin admin) {
        ClusterProbe probe = new ClusterProbe(admin);
        await(starting, probe::canPlaceOnAll);
    }

    /** Waits until brokers are registered and not fenced, and controllers follow the metadata log. */
    public void await(Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        ClusterProbe probe = new ClusterProbe(admin);
        List<Integer> brokers = ids(starting, NodeSpec::isBroker);
        List<Integer> controllers = ids(starting, NodeSpec::isController);
        await(starting, () -> probe.areBrokers(brokers) && probe.followQuorum(controllers, since));
    }

    /** The same for nodes of a cluster that has just been formed, which nobody knows yet. */
    public void awaitFirst(Collection<? extends ManagedNode> starting, Instant since) {
        FirstClient.prepare();
        // Who asks a broker while others start takes processor time from them, and learns nothing of use.
        await(starting, () -> starting.stream()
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
     * The same for nodes of a cluster that runs. Each broker is asked itself first: others may still know it from its former
     * life, while it serves nobody before it has read of its new registration.
     */
    public void awaitAgain(Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        for (ManagedNode node : starting) {
            if (node.spec().isBroker()) {
                try (Admin own = connect(List.of(node))) {
                    ClusterProbe probe = new ClusterProbe(own);
                    await(starting, () -> probe.areBrokers(List.of(node.nodeId())));
                }
            }
        }
        await(starting, admin, since);
    }

    /**
     * The same while ZooKeeper has the metadata, or may get it back. Brokers know of no quorum then, so controllers are asked
     * themselves.
     */
    public void awaitBeside(
            BooleanSupplier settled, Collection<? extends ManagedNode> starting, Admin admin, Instant since) {
        List<? extends ManagedNode> brokers =
                starting.stream().filter(node -> node.spec().isBroker()).toList();
        awaitQuorum(starting);
        if (!brokers.isEmpty()) {
            awaitAgain(brokers, admin, since);
            awaitController(brokers, admin);
        }
        await(starting, settled);
    }

    /** Waits until each controller among these knows a leader that has committed something. */
    public void awaitQuorum(Collection<? extends ManagedNode> starting) {
        await(starting, () -> starting.stream()
                .filter(node -> node.spec().isController())
                .allMatch(node -> node.metric(RAFT, "current-leader").orElse(-1) >= 0
                        && node.metric(RAFT, "high-watermark").orElse(-1) >= 0));
    }

    private void await(Collection<? extends ManagedNode> starting, BooleanSupplier condition) {
        boolean up = Await.until(time, atMost, () -> {
            starting.stream().filter(node -> !node.isRunning()).findFirst().ifPresent(node -> {
                throw new TestClusterException("A node exited during startup.\n" + node.describe());
            });
            return condition.getAsBoolean();
        });
        if (!up) {
            throw new TestClusterException("Nodes " + ids(starting, any -> true) + " were not ready within "
                    + atMost.toSeconds() + " s.\n" + describe(starting));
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
