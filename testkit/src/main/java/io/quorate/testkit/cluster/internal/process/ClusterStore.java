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
 * Tracks whether a {@link ProcessTestCluster} keeps its metadata in KRaft or in ZooKeeper, which a migration changes, and derives the
 * nodes' properties from that. Also owns the ZooKeeper process, if the cluster was built with one.
 */
final class ClusterStore {
    private static final String MIGRATION_STATE_MBEAN = "kafka.controller:type=KafkaController,name=ZkMigrationState";

    /** The values of {@code ZkMigrationState} once the metadata has been copied: MIGRATION (1, dual writes) and POST_MIGRATION (3). */
    private static final Set<Double> COPY_COMPLETE_STATES = Set.of(1.0, 3.0);

    private final ClusterSpec built;
    private final ManagedNodes<ProcessNode> nodes;
    private final Optional<ClusterSecurity> security;
    private final Optional<ZooKeeperNode> zooKeeper;
    private final Optional<Endpoint> zooKeeperEndpointForNodes;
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
        this.zooKeeperEndpointForNodes = zooKeeper.map(process -> process.endpointForBrokers(links));
    }

    String clusterId() {
        return clusterId;
    }

    /** Records the cluster id, which the first broker generates in ZooKeeper mode. */
    void setClusterId(String newClusterId) {
        clusterId = newClusterId;
    }

    /**
     * Whether the cluster was built with ZooKeeper, and either no node has started yet or some node last started with
     * {@code zookeeper.connect}.
     */
    boolean usesZooKeeper() {
        return zooKeeper.isPresent()
                && nodes.all().stream()
                        .map(ProcessNode::lastStartProperties)
                        .flatMap(Optional::stream)
                        .map(read -> read.containsKey(NodeProperties.ZOOKEEPER_CONNECT))
                        .reduce(Boolean::logicalOr)
                        .orElse(true);
    }

    Optional<Endpoint> endpoint() {
        return zooKeeper.filter(any -> usesZooKeeper()).map(ZooKeeperNode::endpoint);
    }

    /** The spec of the cluster as it is now. After a migration from ZooKeeper, that is a KRaft spec with the current nodes and releases. */
    ClusterSpec spec() {
        ClusterSpec named = built.withClusterId(clusterId);
        return zooKeeper.isEmpty() || usesZooKeeper()
                ? named
                : named.migratedToKraft(nodes.all().stream()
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

    /** The source of the properties for nodes that start now. */
    NodeProperties properties() {
        return new NodeProperties(
                spec(),
                nodes.all().stream().collect(Collectors.toMap(ProcessNode::nodeId, ProcessNode::ports)),
                new Releases(nodes.all().stream().collect(Collectors.toMap(ProcessNode::nodeId, ProcessNode::release))),
                usesZooKeeper() ? zooKeeperEndpointForNodes : Optional.empty(),
                security);
    }

    /**
     * Whether no migration is copying the metadata. The copy begins by itself once the last broker has restarted ready to migrate, and no
     * topic can be changed until it ends. So this is true if no controller runs, if some broker is not ready to migrate yet, or if a
     * controller reports that the copy is complete.
     */
    boolean isMigrationSettled() {
        List<ProcessNode> controllers = nodes.all().stream()
                .filter(node -> node.spec().isController() && node.isRunning())
                .toList();
        return controllers.isEmpty()
                || !nodes.all().stream().filter(node -> node.spec().isBroker()).allMatch(ClusterStore::isReadyToMigrate)
                || controllers.stream()
                        .anyMatch(node -> COPY_COMPLETE_STATES.contains(
                                node.metric(MIGRATION_STATE_MBEAN, "Value").orElse(-1)));
    }

    /** Whether the broker last started in KRaft mode, or with the migration enabled. */
    private static boolean isReadyToMigrate(ProcessNode broker) {
        return broker.lastStartProperties()
                .filter(read ->
                        read.containsKey(NodeProperties.ROLES) || "true".equals(read.get(NodeProperties.MIGRATION)))
                .isPresent();
    }

    /**
     * If any of the starting nodes will use ZooKeeper, starts ZooKeeper and waits until their previous broker registrations have expired.
     */
    void prepareZooKeeperFor(
            Collection<ProcessNode> starting, NodeProperties properties, ProcessSettings settings, Time time) {
        List<ProcessNode> zooKeeperClients = starting.stream()
                .filter(node -> node.properties(properties).containsKey(NodeProperties.ZOOKEEPER_CONNECT))
                .toList();
        zooKeeper.filter(any -> !zooKeeperClients.isEmpty()).ifPresent(process -> {
            process.startUnlessRunning(settings);
            if (closed) {
                process.kill(); // another thread closed the cluster, perhaps the shutdown hook
                throw new IllegalStateException("The cluster has been closed");
            }
            zooKeeperClients.forEach(
                    node -> process.awaitBrokerUnregistered(node.nodeId(), time, settings.startTimeout()));
        });
    }

    /** Applies the action to ZooKeeper if the ids include {@link Link#ZOOKEEPER}, and returns the remaining ids, those of Kafka nodes. */
    int[] applyToZooKeeperAndReturnOthers(int[] nodeIds, Consumer<ZooKeeperNode> action) {
        if (zooKeeper.isPresent() && Arrays.stream(nodeIds).anyMatch(id -> id == Link.ZOOKEEPER)) {
            action.accept(zooKeeper.get());
        }
        return zooKeeper.isEmpty()
                ? nodeIds
                : Arrays.stream(nodeIds).filter(id -> id != Link.ZOOKEEPER).toArray();
    }

    void kill() {
        closed = true;
        zooKeeper.ifPresent(ZooKeeperNode::kill);
    }

    /** Waits for ZooKeeper to exit, and releases its ports. Call {@link #kill} first. */
    void close() {
        zooKeeper.ifPresent(ZooKeeperNode::close);
    }
}
