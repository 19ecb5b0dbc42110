// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.NodeLookup;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.cluster.internal.connected.ConnectedNode;
import io.quorate.testkit.cluster.internal.connected.ConnectedTestCluster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.containers.GenericContainer;

/**
 * A cluster in containers that the user started and still owns. The testkit only pauses and resumes them. Used by {@code KafkaContainers}.
 */
public final class AdoptedCluster extends ConnectedTestCluster {
    private static final Logger LOGGER = LoggerFactory.getLogger(TestCluster.class);
    private static final String REASON = "the testkit can only pause and resume containers that it did not start"
            + " (KafkaContainers.connect). For other faults, start a cluster with TestCluster.builder().";

    /** Read once, because a paused broker cannot list the nodes. */
    private final SortedMap<Integer, TestNode> nodes = new TreeMap<>();

    private final SortedMap<Integer, Adopted> containers = new TreeMap<>();

    /** The id is kept here because Testcontainers forgets it when the user stops the container. */
    private record Adopted(DockerEngine engine, String id) {
        /** As for the other back ends, a paused node counts as running. */
        NodeState state() {
            return engine.isRunning(id) ? NodeState.RUNNING : NodeState.STOPPED;
        }

        boolean isStoppedOrPaused() {
            return !engine.isRunning(id) || engine.isPaused(id);
        }
    }

    private AdoptedCluster(Map<String, ?> clientConfig) {
        super(clientConfig, REASON);
    }

    public static TestCluster of(Map<String, ?> clientConfig, List<GenericContainer<?>> containers) {
        if (containers.isEmpty()) {
            throw new IllegalArgumentException(
                    "Cannot connect: no container was given. Pass the containers of the brokers,"
                            + " or use TestCluster.connect(...).");
        }
        containers.forEach(AdoptedCluster::requireRunning);
        AdoptedCluster cluster = new AdoptedCluster(clientConfig);
        try {
            cluster.adopt(containers);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        // A reusable container outlives this JVM, and must not stay paused.
        OpenClusters.add(cluster, cluster::close);
        return cluster;
    }

    /** Fails at once where an admin client would wait for its timeout. */
    public static void requireRunning(GenericContainer<?> container) {
        String id = Objects.requireNonNull(container, "container").getContainerId();
        if (id == null) {
            throw new IllegalStateException(
                    "Cannot connect: the container has not been started, or has been stopped. Call"
                            + " start() first. With @Container, connect in @BeforeAll or later, not in a field initializer.");
        }
        DockerEngine engine = DockerEngine.of(container);
        if (!engine.isRunning(id)) {
            throw new IllegalStateException(
                    "Cannot connect: container " + id + " is no longer running. Check its log.");
        }
        if (engine.isPaused(id)) {
            throw new IllegalStateException("Cannot connect: container " + id + " is paused. Resume it first.");
        }
    }

    private void adopt(List<GenericContainer<?>> given) {
        super.nodes().forEach(node -> nodes.put(node.nodeId(), node));
        for (GenericContainer<?> container : given) {
            Adopted adopted = new Adopted(DockerEngine.of(container), container.getContainerId());
            ConnectedNode node = (ConnectedNode) brokerOf(adopted);
            containers.put(node.nodeId(), adopted);
            nodes.put(node.nodeId(), node.withState(adopted::state));
        }
    }

    /** By port, because all containers of testcontainers-kafka have the same node id and cluster id by default. */
    private TestNode brokerOf(Adopted container) {
        Set<Integer> ports = container.engine().publishedPorts(container.id());
        List<TestNode> matches = nodes.values().stream()
                .filter(node -> node.clientEndpoint()
                        .filter(endpoint -> ports.contains(endpoint.port()))
                        .isPresent())
                .toList();
        if (matches.size() != 1) {
            List<String> advertised = nodes.values().stream()
                    .flatMap(node -> node.clientEndpoint().stream())
                    .map(Endpoint::address)
                    .toList();
            throw new IllegalArgumentException("Cannot match container " + container.id()
                    + " to one broker: it publishes"
                    + " the ports " + ports + ", but the brokers advertise " + advertised + ". Pass only the broker"
                    + " containers of this cluster. If clients connect through a proxy, use TestCluster.connect(...).");
        }
        return matches.get(0);
    }

    @Override
    public List<TestNode> nodes() {
        failIfClosed();
        return List.copyOf(nodes.values());
    }

    @Override
    public synchronized void pause(int... nodeIds) {
        containersOf(nodeIds, "pause").forEach(container -> container.engine().pause(container.id()));
    }

    @Override
    public synchronized void resume(int... nodeIds) {
        containersOf(nodeIds, "resume").forEach(container -> container.engine().resume(container.id()));
    }

    @Override
    public Set<Integer> stoppedOrPausedNodes() {
        return containers.entrySet().stream()
                .filter(entry -> entry.getValue().isStoppedOrPaused())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Checks all ids before the caller changes any container. */
    private List<Adopted> containersOf(int[] nodeIds, String action) {
        failIfClosed();
        for (TestNode node : NodeLookup.some(nodes, nodeIds)) {
            if (!containers.containsKey(node.nodeId())) {
                throw new UnsupportedOperationException("Cannot " + action + " node " + node.nodeId()
                        + ": its container was not passed to KafkaContainers.connect");
            }
        }
        return NodeLookup.some(containers, nodeIds);
    }

    @Override
    public void close() {
        if (isClosed()) {
            return;
        }
        resumeAll(); // undoing the other faults needs the brokers
        super.close();
        resumeAll(); // another thread may have paused one in between
        OpenClusters.remove(this);
    }

    private synchronized void resumeAll() {
        containers.values().forEach(container -> {
            try {
                container.engine().resume(container.id());
            } catch (RuntimeException e) {
                LOGGER.warn("Cannot resume container {}. If it is paused, run docker unpause.", container.id(), e);
            }
        });
    }
}
