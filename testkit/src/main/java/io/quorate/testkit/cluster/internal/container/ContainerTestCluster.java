// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import io.quorate.testkit.cluster.BackEnd;
import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.ManagedCluster;
import io.quorate.testkit.cluster.internal.Membership;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.link.internal.Links;
import io.quorate.testkit.time.Time;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.containers.Network;

/** A cluster whose nodes are containers in one network. */
public final class ContainerTestCluster extends ManagedCluster<ContainerNode> {
    private static final Logger LOGGER = LoggerFactory.getLogger(ContainerTestCluster.class);

    private final ClusterSpec spec;
    private final ContainerSettings settings;
    private final ContainerPlan plan;
    private final Time time = Time.system();
    private final Membership membership;
    private final DockerEngine engine = DockerEngine.connected();
    private final Network network = Network.newNetwork();

    private ContainerTestCluster(ClusterSpec spec, ContainerSettings settings) {
        super(ClusterFiles.in(settings.directory()));
        this.spec = spec;
        this.settings = settings;
        this.plan = new ContainerPlan(spec, settings);
        this.membership = new Membership(time, settings.startTimeout(), Map.of());
        spec.nodes().forEach(this::place);
    }

    /** Checks and starts a new cluster. If the start fails, the containers are removed and their logs are kept. */
    public static ContainerTestCluster start(ClusterSpec spec, ContainerSettings settings, List<String> problems) {
        failIfAny(
                "This cluster cannot run in containers",
                Stream.concat(problems.stream(), new ContainerPlan(spec, settings).problems().stream())
                        .toList());
        BackEnd.CONTAINERS.missing().ifPresent(missing -> {
            throw new TestClusterException("Cannot start a cluster of containers. " + missing
                    + ". To use child processes instead, remove backEnd(BackEnd.CONTAINERS).");
        });
        ContainerTestCluster cluster = new ContainerTestCluster(spec, settings);
        cluster.startOrClose(cluster::startNewCluster);
        return cluster;
    }

    private void startNewCluster() {
        Instant since = launch(nodes.all());
        membership.awaitNewCluster(nodes.all(), since);
        connect(membership, since);
    }

    private static void failIfAny(String what, List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    what + ". These limits do not apply to child processes (BackEnd.PROCESSES):\n - "
                            + String.join("\n - ", problems));
        }
    }

    private ContainerNode place(NodeSpec node) {
        ContainerNode placed =
                new ContainerNode(node, spec.distribution().release(), files.ofNode(node.nodeId()), engine);
        nodes.add(placed);
        return placed;
    }

    private Instant launch(Collection<ContainerNode> starting) {
        Instant since = time.now();
        Map<Integer, NodeSpec> specs =
                nodes.all().stream().collect(Collectors.toMap(ContainerNode::nodeId, ContainerNode::spec));
        Map<Integer, Endpoint> clients = nodes.all().stream()
                .filter(node -> node.clientEndpoint().isPresent())
                .collect(Collectors.toMap(
                        ContainerNode::nodeId, node -> node.clientEndpoint().orElseThrow()));
        for (ContainerNode node : starting) {
            node.start(settings.image(), network, plan.environment(node.spec(), specs, clients));
            if (closed) {
                node.remove(); // another thread closed the cluster, perhaps the shutdown hook
                throw new IllegalStateException("The cluster has been closed");
            }
        }
        return since;
    }

    @Override
    public synchronized TestNode addNode(NodeSpec added) {
        failIfClosed();
        nodes.failIfTaken(added.nodeId());
        if (added.isController()) {
            throw new IllegalArgumentException(
                    "Node " + added.nodeId() + " was not added: containers use a static quorum, to which"
                            + " controllers cannot be added. Add a broker (NodeSpec.broker(" + added.nodeId()
                            + ")), or use BackEnd.PROCESSES.");
        }
        failIfAny("Node " + added.nodeId() + " cannot run in a container", plan.problems(added));
        ContainerNode node = place(added);
        try {
            membership.awaitInRunningCluster(List.of(node), admin(), launch(List.of(node)));
            return node;
        } catch (RuntimeException e) {
            runOrWarn(node::remove);
            nodes.killAndRemove(node);
            keepFiles();
            throw e;
        }
    }

    @Override
    public synchronized void start(int... nodeIds) {
        failIfClosed();
        List<ContainerNode> starting = nodes.stopped(nodeIds);
        membership.awaitInRunningCluster(starting, admin(), launch(starting));
    }

    @Override
    public synchronized void stop(int... nodeIds) {
        failIfClosed();
        nodes.stop(nodeIds);
    }

    @Override
    public synchronized void kill(int... nodeIds) {
        failIfClosed();
        nodes.killAndAwait(nodeIds);
    }

    @Override
    public void install(int nodeId, KafkaDistribution distribution) {
        throw refused(
                "Cannot install " + distribution + " on node " + nodeId + ": a container runs the Kafka of its image");
    }

    private static UnsupportedOperationException refused(String what) {
        return new UnsupportedOperationException(
                what + ". This requires child processes: build the cluster with backEnd(BackEnd.PROCESSES).");
    }

    @Override
    public String clusterId() {
        return spec.clusterId();
    }

    @Override
    public String bootstrapControllers() {
        throw refused("The controllers are reachable only inside the container network, not from this JVM");
    }

    @Override
    public Optional<Endpoint> zooKeeper() {
        return Optional.empty();
    }

    @Override
    public Map<String, Object> clientConfig() {
        return membership.clientConfig(bootstrapServers());
    }

    @Override
    public Map<String, Object> principal(String name) {
        throw new IllegalStateException("Cannot create principal " + name
                + ": a cluster of containers has no authentication. Build a cluster of"
                + " child processes (BackEnd.PROCESSES) with security(...).");
    }

    @Override
    public Path directory() {
        // logFile() copies each container's log into the directory.
        nodes.all().forEach(ContainerNode::logFile);
        return files.directory();
    }

    @Override
    public Links links() {
        throw refused("Cannot inject network faults: there is no proxy between containers");
    }

    /** Not synchronized, so that the shutdown hook can close the cluster while a start is in progress. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        closedFirst.close();
        disconnect();
        nodes.all().forEach(node -> runOrWarn(node::remove));
        runOrWarn(network::close);
        nodes.close();
        files.deleteUnlessKept();
        OpenClusters.remove(this);
    }

    private static void runOrWarn(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // Only log the failure, so that the caller's remaining cleanup still runs.
            LOGGER.warn("Cannot remove a container or the network of a test cluster", e);
        }
    }
}
