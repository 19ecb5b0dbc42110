// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.ManagedNodes;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.NodeProperties;
import io.quorate.testkit.cluster.internal.spec.Releases;
import io.quorate.testkit.link.Link;
import io.quorate.testkit.security.internal.ClusterSecurity;
import io.quorate.testkit.time.Time;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Where the nodes of a cluster keep its metadata: in a quorum of their own, or in ZooKeeper, as long as one of them asks it. What
 * a node asks stands in the properties that it has started with.
 */
final class ClusterStore {
    private static final String STATE = "kafka.controller:type=KafkaController,name=ZkMigrationState";

    /** The controllers write to ZooKeeper what they decide, or do so no more. */
    private static final Set<Double> TAKEN_OVER = Set.of(1.0, 3.0);

    private final ClusterSpec built;
    private final ManagedNodes<ProcessNode> nodes;
    private final Optional<ClusterSecurity> security;
    private final Optional<ZooKeeperNode> zooKeeper;
    private final Optional<Endpoint> forNodes;
    private volatile String clusterId;
    private volatile boolean closed;

    ClusterStore(
            ClusterSpec built,
            ManagedNodes<ProcessNode> nodes,
            Optional<ClusterSecurity> security,
            ClusterFiles files,
            ClusterLinks links) {
        this.built = built;
        this.nodes = nodes;
        this.security = security;
        this.clusterId = built.clusterId();
        this.zooKeeper = ZooKeeperNode.of(built, files);
        this.forNodes = zooKeeper.map(process -> process.endpointForBrokers(links));
    }

    String clusterId() {
        return clusterId;
    }

    /** The id that the first broker has made. */
    void named(String newClusterId) {
        clusterId = newClusterId;
    }

    boolean isZooKeeper() {
        return zooKeeper.isPresent()
                && nodes.all().stream()
                        .map(ProcessNode::started)
                        .flatMap(Optional::stream)
                        .map(read -> read.containsKey(NodeProperties.ZOOKEEPER))
                        .reduce(Boolean::logicalOr)
                        .orElse(true);
    }

    Optional<Endpoint> endpoint() {
        return zooKeeper.filter(any -> isZooKeeper()).map(ZooKeeperNode::endpoint);
    }

    /** What the cluster is now: one that has left ZooKeeper is as if it had been built without, of the releases that it has. */
    ClusterSpec spec() {
        ClusterSpec named = built.withClusterId(clusterId);
        return zooKeeper.isEmpty() || isZooKeeper()
                ? named
                : named.withQuorum(nodes.all().stream()
                        .map(node -> node.spec().withDistribution(node.distribution()))
                        .toList());
    }

    /** The brokers whose new storage will not name the voters of a dynamic quorum. */
    List<ProcessNode> brokersWithoutVoters() {
        NodeProperties properties = properties();
        return nodes.all().stream()
                .filter(node -> built.quorum() == Quorum.DYNAMIC && node.learnsVotersFromTheLog(properties))
                .toList();
    }

    /** What each node is told when it starts now. */
    NodeProperties properties() {
        return new NodeProperties(
                spec(),
                nodes.all().stream().collect(Collectors.toMap(ProcessNode::nodeId, ProcessNode::ports)),
                new Releases(nodes.all().stream().collect(Collectors.toMap(ProcessNode::nodeId, ProcessNode::release))),
                isZooKeeper() ? forNodes : Optional.empty(),
                security);
    }

    /**
     * Whether no copy of the metadata is under way: it begins unasked when the last broker lets the controllers take over, and
     * until it has ended nobody can change a topic.
     */
    boolean isSettled() {
        List<ProcessNode> controllers = nodes.all().stream()
                .filter(node -> node.spec().isController() && node.isRunning())
                .toList();
        return controllers.isEmpty()
                || !nodes.all().stream().filter(node -> node.spec().isBroker()).allMatch(ClusterStore::letsTakeOver)
                || controllers.stream()
                        .anyMatch(node ->
                                TAKEN_OVER.contains(node.metric(STATE, "Value").orElse(-1)));
    }

    private static boolean letsTakeOver(ProcessNode broker) {
        return broker.started()
                .filter(read ->
                        read.containsKey(NodeProperties.ROLES) || "true".equals(read.get(NodeProperties.MIGRATION)))
                .isPresent();
    }

    /** Lets ZooKeeper run if one of these nodes will ask it, and forget the former life of each. */
    void prepare(Collection<ProcessNode> starting, NodeProperties properties, ProcessSettings settings, Time time) {
        List<ProcessNode> asking = starting.stream()
                .filter(node -> node.properties(properties).containsKey(NodeProperties.ZOOKEEPER))
                .toList();
        zooKeeper.filter(any -> !asking.isEmpty()).ifPresent(process -> {
            process.startUnlessRunning(settings);
            if (closed) {
                process.kill(); // closed meanwhile, perhaps because this JVM ends
                throw new IllegalStateException("The cluster has been closed");
            }
            asking.forEach(node -> process.awaitForgotten(node.nodeId(), time, settings.startTimeout()));
        });
    }

    /** Does something to ZooKeeper if it is named among nodes, and returns the nodes. */
    int[] besides(int[] named, Consumer<ZooKeeperNode> action) {
        if (zooKeeper.isPresent() && Arrays.stream(named).anyMatch(id -> id == Link.ZOOKEEPER)) {
            action.accept(zooKeeper.get());
        }
        return zooKeeper.isEmpty()
                ? named
                : Arrays.stream(named).filter(id -> id != Link.ZOOKEEPER).toArray();
    }

    void kill() {
        closed = true;
        zooKeeper.ifPresent(ZooKeeperNode::kill);
    }

    /** After it was killed. */
    void close() {
        zooKeeper.ifPresent(ZooKeeperNode::close);
    }
}
