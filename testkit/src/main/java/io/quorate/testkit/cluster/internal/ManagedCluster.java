// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** What a cluster of processes and a cluster of containers have in common. */
public abstract class ManagedCluster<N extends ManagedNode> implements TestCluster, HasLinks {
    protected final ManagedNodes<N> nodes = new ManagedNodes<>();
    protected final ClosedFirst closedFirst = new ClosedFirst();
    protected final ClusterFiles files;
    protected volatile boolean closed;
    private volatile @Nullable Admin admin;

    protected ManagedCluster(ClusterFiles files) {
        this.files = files;
    }

    /** Runs the first start. If it fails, the nodes are ended and their files are kept. */
    protected final void startOrClose(Runnable start) {
        OpenClusters.add(this, this::close);
        try {
            start.run();
        } catch (RuntimeException e) {
            keepFiles();
            close();
            throw e;
        }
    }

    /** Opens the shared admin client, and waits until it reports that all nodes have joined since the given time. */
    protected final void connect(Membership membership, Instant since) {
        admin = membership.connect(nodes.all());
        membership.await(nodes.all(), admin(), since);
    }

    protected final void disconnect() {
        Admin open = admin;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }

    protected final void failIfClosed() {
        if (closed) {
            throw new IllegalStateException("The cluster has been closed");
        }
    }

    /** Not synchronized: a thread that waits for one node to join may depend on another being resumed. */
    @Override
    public final void pause(int... nodeIds) {
        failIfClosed();
        nodes.some(nodeIds).forEach(ManagedNode::pause);
    }

    @Override
    public final void resume(int... nodeIds) {
        failIfClosed();
        nodes.some(nodeIds).forEach(ManagedNode::resume);
    }

    @Override
    public final Set<Integer> stoppedOrPausedNodes() {
        return nodes.all().stream()
                .filter(node -> !node.isRunning() || node.isPaused())
                .map(ManagedNode::nodeId)
                .collect(Collectors.toUnmodifiableSet());
    }

    final boolean hasAdmin(Admin client) {
        return client.equals(admin);
    }

    @Override
    public final String bootstrapServers() {
        return nodes.addresses(ManagedNode::clientEndpoint);
    }

    @Override
    public final Admin admin() {
        Admin open = admin;
        if (open == null) {
            throw new IllegalStateException("The cluster has not started");
        }
        return open;
    }

    @Override
    public final List<TestNode> nodes() {
        return List.copyOf(nodes.all());
    }

    @Override
    public final TestNode node(int nodeId) {
        return nodes.one(nodeId);
    }

    @Override
    public final void closeFirst(AutoCloseable resource) {
        failIfClosed();
        closedFirst.add(resource);
    }

    @Override
    public final void keepFiles() {
        files.keep();
    }
}
