// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.connected;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.ClosedFirst;
import io.quorate.testkit.cluster.internal.HasLinks;
import io.quorate.testkit.cluster.internal.Membership;
import io.quorate.testkit.cluster.internal.NodeLookup;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.link.internal.Links;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/**
 * An existing cluster that the testkit did not start, returned by {@code TestCluster.connect}. It is observed only through an admin client,
 * so operations on processes, files and links throw {@link UnsupportedOperationException}. Closing it stops no node.
 */
public class ConnectedTestCluster implements TestCluster, HasLinks {
    private final Map<String, Object> clientConfig;
    private final String bootstrapServers;
    private final String reason;
    private final Admin admin;
    private final String clusterId;
    private final ClosedFirst closedFirst = new ClosedFirst();
    private final ConcurrentNavigableMap<Integer, Node> brokers = new ConcurrentSkipListMap<>();
    private volatile boolean closed;

    /** Connects. The reason explains, in messages, why an operation is not supported. */
    protected ConnectedTestCluster(Map<String, ?> given, String reason) {
        Object servers = given.get("bootstrap.servers");
        if (servers == null || servers.toString().isBlank()) {
            throw new IllegalArgumentException(
                    "Cannot connect: bootstrap.servers is missing from the client properties " + given.keySet());
        }
        this.reason = reason;
        this.bootstrapServers = servers.toString();
        this.clientConfig = Map.copyOf(Membership.clientConfig(bootstrapServers, new HashMap<>(given)));
        this.admin = Admin.create(clientConfig);
        try {
            this.clusterId = ConnectedView.get(admin.describeCluster().clusterId());
        } catch (RuntimeException e) {
            admin.close(Duration.ZERO);
            throw new TestClusterException(
                    "Cannot connect to a cluster at " + servers
                            + ". Check that it is running, that its advertised listeners are reachable, and that"
                            + " the client properties match its security settings. Properties given: " + given.keySet(),
                    e);
        }
    }

    public static TestCluster to(Map<String, ?> clientConfig) {
        TestCluster cluster = new ConnectedTestCluster(
                clientConfig,
                "the testkit did not start this cluster (TestCluster.connect). Ask its"
                        + " operator, or start your own cluster with TestCluster.builder().");
        OpenClusters.addWithoutClosing(cluster);
        return cluster;
    }

    private UnsupportedOperationException refused(String action) {
        return new UnsupportedOperationException("Cannot " + action + ": " + reason);
    }

    private UnsupportedOperationException refused(int[] nodeIds, String action) {
        return refused(action + " nodes " + Arrays.toString(nodeIds));
    }

    protected final boolean isClosed() {
        return closed;
    }

    /** Describes the cluster now, and remembers its brokers, so that {@link #nodes()} still lists them after they have stopped. */
    private ConnectedView observe() {
        failIfClosed();
        ConnectedView view = ConnectedView.of(admin);
        brokers.putAll(view.brokers());
        return view;
    }

    protected final void failIfClosed() {
        if (closed) {
            throw new IllegalStateException("The connection to the cluster has been closed");
        }
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public boolean isOwn() {
        return false;
    }

    @Override
    public String bootstrapServers() {
        return bootstrapServers;
    }

    @Override
    public String bootstrapControllers() {
        ConnectedView view = observe();
        return view.quorum().stream()
                .flatMap(quorum -> quorum.nodes().keySet().stream())
                .flatMap(nodeId -> view.controllerEndpoint(nodeId).stream())
                .map(Endpoint::address)
                .collect(Collectors.joining(","));
    }

    @Override
    public Optional<Endpoint> zooKeeper() {
        return Optional.empty();
    }

    @Override
    public Map<String, Object> clientConfig() {
        return new HashMap<>(clientConfig);
    }

    @Override
    public Map<String, Object> principal(String name) {
        throw refused("create principal " + name);
    }

    @Override
    public Admin admin() {
        return admin;
    }

    /** {@inheritDoc} These are the brokers that any call has observed since connecting, and the current voters of the quorum. */
    @Override
    public List<TestNode> nodes() {
        ConnectedView view = observe();
        Stream<Integer> voters = view.quorum().stream()
                .flatMap(quorum -> quorum.voters().stream())
                .map(voter -> voter.replicaId());
        return Stream.concat(brokers.keySet().stream(), voters)
                .distinct()
                .sorted()
                .<TestNode>map(nodeId -> new ConnectedNode(
                        nodeId, listener(), Optional.ofNullable(brokers.get(nodeId)), this::observe, this::refused))
                .toList();
    }

    private String listener() {
        return clientConfig.getOrDefault("security.protocol", "PLAINTEXT").toString();
    }

    @Override
    public TestNode node(int nodeId) {
        return NodeLookup.one(nodes().stream().collect(Collectors.toMap(TestNode::nodeId, node -> node)), nodeId);
    }

    @Override
    public TestNode addNode(NodeSpec spec) {
        throw refused("add node " + spec.nodeId());
    }

    @Override
    public void stop(int... nodeIds) {
        throw refused(nodeIds, "stop");
    }

    @Override
    public void kill(int... nodeIds) {
        throw refused(nodeIds, "kill");
    }

    @Override
    public void start(int... nodeIds) {
        throw refused(nodeIds, "start");
    }

    @Override
    public void pause(int... nodeIds) {
        throw refused(nodeIds, "pause");
    }

    @Override
    public void resume(int... nodeIds) {
        throw refused(nodeIds, "resume");
    }

    @Override
    public void install(int nodeId, KafkaDistribution distribution) {
        throw refused("install " + distribution + " on node " + nodeId);
    }

    @Override
    public Path directory() {
        throw refused("access the files of the nodes");
    }

    @Override
    public Links links() {
        throw refused("inject network faults");
    }

    @Override
    public void closeFirst(AutoCloseable resource) {
        failIfClosed();
        closedFirst.add(resource);
    }

    @Override
    public void keepFiles() {
        // The testkit deletes no files of this cluster.
    }

    @Override
    public void close() {
        if (!closed) {
            closedFirst.close();
            closed = true;
            OpenClusters.remove(this);
            admin.close(Duration.ofSeconds(5));
        }
    }
}
