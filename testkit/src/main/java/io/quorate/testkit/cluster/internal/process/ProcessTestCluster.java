// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.LostBootstrap;
import io.quorate.testkit.cluster.internal.ManagedCluster;
import io.quorate.testkit.cluster.internal.Membership;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.NodeProperties;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.link.internal.Links;
import io.quorate.testkit.security.internal.ClusterSecurity;
import io.quorate.testkit.time.Time;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A cluster whose nodes are local processes: children of this JVM, or the running nodes of a shared cluster that this JVM took over. */
public final class ProcessTestCluster extends ManagedCluster<ProcessNode> {
    private final ClusterSpec spec;
    private final ClusterStore store;
    private final ProcessSettings settings;
    private final Time time = Time.system();
    private final Membership membership;
    private final ClusterLinks links;
    private final Optional<ClusterSecurity> security;
    private final Principals principals;

    private ProcessTestCluster(ClusterSpec spec, ProcessSettings settings, Optional<SharedState> sharedState) {
        super(sharedState
                .map(former -> ClusterFiles.takeOver(former.directory()))
                .orElseGet(() -> ClusterFiles.in(settings.directory())));
        this.spec = spec;
        this.settings = settings;
        Path secrets = files.directory().resolve("security");
        this.security = spec.security()
                .map(what -> sharedState.isPresent()
                        ? ClusterSecurity.reopen(what, secrets, time)
                        : ClusterSecurity.make(what, secrets, time));
        this.membership = new Membership(
                time,
                settings.startTimeout(),
                security.map(clusterSecurity -> clusterSecurity.clientConfig(ClusterSecurity.SUPER_USER))
                        .orElse(Map.of()));
        this.principals = new Principals(security, membership, spec.clientListener());
        this.links = ClusterLinks.wired(settings.wiring());
        try {
            this.store = new ClusterStore(spec, nodes, security, files, links);
            spec.nodes()
                    .forEach(node -> place(
                            node,
                            spec.distributionOf(node),
                            sharedState.flatMap(former -> former.node(node.nodeId()))));
        } catch (RuntimeException e) {
            links.close();
            nodes.close();
            throw e;
        }
    }

    /** Checks and starts a new cluster. If the start fails, the processes are killed and their files are kept. */
    public static ProcessTestCluster start(ClusterSpec spec, ProcessSettings settings) {
        spec.failIfIncompatible(
                spec.nodes().stream().map(spec::distributionOf).toList(),
                settings.jvm().java());
        ProcessTestCluster cluster = new ProcessTestCluster(spec, settings, Optional.empty());
        cluster.startOrClose(cluster::startNewCluster);
        return cluster;
    }

    private void startNewCluster() {
        LostBootstrap.startWithRetries(nodes.all(), this::startAll, () -> {
            disconnect();
            nodes.kill();
            nodes.awaitGone();
        });
        if (store.usesZooKeeper()) {
            store.setClusterId(membership.awaitClusterId(nodes.all(), admin()));
            membership.awaitController(nodes.all(), admin());
        }
    }

    private void startAll() {
        Instant since = launchAll();
        membership.awaitNewCluster(nodes.all(), since);
        // Open a new client: the temporary one may know only one broker, and would fail once that broker stops.
        connect(membership, since);
    }

    /** Takes over a shared cluster that was left running. If it does not respond, its nodes are killed and its files are deleted. */
    public static ProcessTestCluster takeOver(ClusterSpec spec, ProcessSettings settings, SharedState sharedState) {
        ProcessTestCluster cluster =
                new ProcessTestCluster(spec.withClusterId(sharedState.clusterId()), settings, Optional.of(sharedState));
        OpenClusters.add(cluster, cluster::close);
        try {
            // The nodes were not restarted, so a fetch of the metadata log at any time counts as having joined.
            cluster.connect(cluster.membership, Instant.EPOCH);
            return cluster;
        } catch (RuntimeException e) {
            cluster.discard();
            throw e;
        }
    }

    private ProcessNode place(NodeSpec node, KafkaDistribution distribution, Optional<SharedState.Node> former) {
        ProcessNode placed = new ProcessNode(
                node,
                new NodeHome(
                        files.ofNode(node.nodeId()),
                        settings.logDirs(),
                        text -> security.map(clusterSecurity -> clusterSecurity.redact(text))
                                .orElse(text),
                        former),
                distribution,
                spec.clientListener(),
                links);
        nodes.add(placed);
        return placed;
    }

    /**
     * Launches the nodes of a new cluster. Brokers whose storage does not name the voters start only after the quorum has a leader, because
     * the first elections could leave them without voters; see {@link NodeProperties#toolForStorage}.
     */
    private Instant launchAll() {
        List<ProcessNode> late = store.brokersWithoutVoters();
        List<ProcessNode> first =
                nodes.all().stream().filter(node -> !late.contains(node)).toList();
        Instant since = launch(first);
        if (!late.isEmpty()) {
            membership.awaitQuorum(first);
            launch(late);
        }
        return since;
    }

    /**
     * Starts the processes, after ZooKeeper if they need it, without waiting for them. Returns the time just before the first one started.
     */
    private Instant launch(Collection<ProcessNode> starting) {
        Map<ProcessNode, List<String>> classData = starting.stream()
                .collect(Collectors.toMap(
                        Function.identity(), node -> settings.classData().apply(node.distribution())));
        NodeProperties properties = store.properties();
        store.prepareZooKeeperFor(starting, properties, settings, time);
        killZooKeeperAndFailIfClosed();
        Instant since = time.now();
        for (ProcessNode node : starting) {
            node.start(
                    settings.jvm().withArguments(links.jvmArguments(node.nodeId())),
                    properties,
                    classData.getOrDefault(node, List.of()));
            if (closed) {
                node.kill(); // another thread closed the cluster, perhaps the shutdown hook
                throw new IllegalStateException("The cluster has been closed");
            }
        }
        return since;
    }

    @Override
    public synchronized TestNode placeNode(NodeSpec added) {
        return checkAndPlace(added);
    }

    private ProcessNode checkAndPlace(NodeSpec added) {
        failIfClosed();
        nodes.failIfTaken(added.nodeId());
        ClusterSpec now = store.spec();
        now.failIfIncompatible(
                List.of(now.distributionOf(added)), settings.jvm().java());
        now.failIfCannotAdd(added);
        if (added.isController() && now.store() == MetadataStore.ZOOKEEPER) {
            nodes.failIfQuorumRuns(added.nodeId());
        }
        return place(added, now.distributionOf(added), Optional.empty());
    }

    @Override
    public synchronized TestNode addNode(NodeSpec added) {
        ProcessNode node = checkAndPlace(added);
        try {
            startInRunningCluster(List.of(node));
            return node;
        } catch (RuntimeException e) {
            nodes.killAndRemove(node);
            keepFiles();
            throw e;
        }
    }

    @Override
    public synchronized void start(int... nodeIds) {
        startInRunningCluster(startZooKeeperAndListStopped(nodeIds));
    }

    @Override
    public synchronized void launch(int... nodeIds) {
        launch(startZooKeeperAndListStopped(nodeIds));
    }

    /** Starts ZooKeeper if the ids name it, and returns the stopped nodes that the other ids name. */
    private List<ProcessNode> startZooKeeperAndListStopped(int... nodeIds) {
        failIfClosed();
        int[] others = store.applyToZooKeeperAndReturnOthers(nodeIds, process -> process.startUnlessRunning(settings));
        killZooKeeperAndFailIfClosed();
        return nodes.stopped(others);
    }

    /** Another thread, such as the shutdown hook, may have closed the cluster while ZooKeeper was being started. */
    private void killZooKeeperAndFailIfClosed() {
        if (closed) {
            store.kill();
        }
        failIfClosed();
    }

    @Override
    public void configure(int nodeId, Map<String, String> set, Set<String> without) {
        nodes.one(nodeId).configure(set, without);
    }

    @Override
    public Map<String, String> properties(int nodeId) {
        return Map.copyOf(nodes.one(nodeId).properties(store.properties()));
    }

    private void startInRunningCluster(List<ProcessNode> starting) {
        Instant since = launch(starting);
        if (store.usesZooKeeper()) {
            membership.awaitInZooKeeperCluster(store::isMigrationSettled, starting, admin(), since);
        } else {
            membership.awaitInRunningCluster(starting, admin(), since);
        }
    }

    @Override
    public synchronized void stop(int... nodeIds) {
        failIfClosed();
        nodes.stop(store.applyToZooKeeperAndReturnOthers(nodeIds, ZooKeeperNode::killAndAwait));
    }

    @Override
    public synchronized void kill(int... nodeIds) {
        failIfClosed();
        nodes.killAndAwait(store.applyToZooKeeperAndReturnOthers(nodeIds, ZooKeeperNode::killAndAwait));
    }

    @Override
    public synchronized void install(int nodeId, KafkaDistribution distribution) {
        ProcessNode node = nodes.one(nodeId);
        if (node.isRunning()) {
            throw new IllegalStateException(
                    "Cannot install " + distribution + " on node " + nodeId + " while it is running: stop it first");
        }
        store.spec().failIfIncompatible(List.of(distribution), settings.jvm().java());
        node.install(distribution);
    }

    @Override
    public String clusterId() {
        return store.clusterId();
    }

    @Override
    public String bootstrapControllers() {
        return nodes.addresses(ProcessNode::controllerEndpoint);
    }

    @Override
    public Optional<Endpoint> zooKeeper() {
        return store.endpoint();
    }

    @Override
    public Map<String, Object> clientConfig() {
        return membership.clientConfig(bootstrapServers());
    }

    @Override
    public synchronized Map<String, Object> principal(String name) {
        failIfClosed();
        Map<String, Object> identity = principals.add(name, admin(), nodes.runningBrokers());
        return Membership.clientConfig(bootstrapServers(), identity);
    }

    @Override
    public synchronized void renewCertificates() {
        failIfClosed();
        principals.renewCertificates(admin(), nodes.runningBrokers());
    }

    @Override
    public Path directory() {
        return files.directory();
    }

    @Override
    public Links links() {
        return links.links();
    }

    /** {@inheritDoc} False for a shared cluster, which {@link #close} may give back for reuse. */
    @Override
    public boolean isOwn() {
        return settings.lease().isEmpty();
    }

    /**
     * Gives a shared cluster back if it can be reused, and otherwise kills the nodes. Not synchronized, so that the shutdown hook can close
     * the cluster while a start is in progress. A pending interrupt is put off until the cluster is closed.
     */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            if (!closed) {
                // Undo the faults of a shared cluster before it is marked as closed, because that may restart nodes.
                boolean sharedAndFaultsUndone = !isOwn() && closedFirst.close();
                closed = true;
                // Closes the resources of a cluster that is not shared. Those of a shared one were closed above.
                closedFirst.close();
                Optional<SharedState> sharedState = sharedAndFaultsUndone
                        ? SharedState.ifReusable(spec, files, reusableNodeStates())
                        : Optional.empty();
                sharedState.ifPresentOrElse(this::giveBack, this::killAndCleanUp);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Map<Integer, Optional<SharedState.Node>> reusableNodeStates() {
        return nodes.all().stream().collect(Collectors.toMap(ProcessNode::nodeId, ProcessNode::reusableState));
    }

    private void giveBack(SharedState sharedState) {
        security.ifPresent(ClusterSecurity::saveForReuse);
        files.recordOwner(sharedState.nodes().values().iterator().next().process());
        releaseClientAndPorts();
        settings.lease().orElseThrow().giveBack(sharedState);
    }

    /** Kills a shared cluster and deletes its files, instead of giving it back. */
    public void discard() {
        closed = true;
        killAndCleanUp();
    }

    private void killAndCleanUp() {
        nodes.kill();
        store.kill();
        releaseClientAndPorts();
        nodes.awaitGone();
        files.deleteUnlessKept();
        settings.lease().ifPresent(SharedLease::end);
    }

    private void releaseClientAndPorts() {
        disconnect();
        links.close();
        nodes.close();
        store.close();
        OpenClusters.remove(this);
    }
}
