// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestClusterException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The nodes of a {@link ManagedCluster}, by id. */
public final class ManagedNodes<N extends ManagedNode> {
    /** A controlled shutdown takes a second or two, but may never finish if no controller is reachable. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final ConcurrentNavigableMap<Integer, N> byId = new ConcurrentSkipListMap<>();

    public void add(N node) {
        byId.put(node.nodeId(), node);
    }

    /** Forgets and kills a node that failed to start, and releases its ports. */
    public void killAndRemove(N node) {
        byId.remove(node.nodeId());
        node.kill();
        node.awaitGone();
        node.close();
    }

    public Collection<N> all() {
        return byId.values();
    }

    public N one(int nodeId) {
        return NodeLookup.one(byId, nodeId);
    }

    public List<N> some(int... nodeIds) {
        return NodeLookup.some(byId, nodeIds);
    }

    public List<N> runningBrokers() {
        return all().stream()
                .filter(node -> node.spec().isBroker() && node.isRunning())
                .toList();
    }

    /** Those of the given nodes that are not running. */
    public List<N> stopped(int... nodeIds) {
        return some(nodeIds).stream().filter(node -> !node.isRunning()).toList();
    }

    public void stop(int... nodeIds) {
        List<N> stopping = some(nodeIds);
        stopping.forEach(ManagedNode::askToStop);
        Optional<N> stuck =
                stopping.stream().filter(node -> !node.awaitEnd(STOP_TIMEOUT)).findFirst();
        if (stuck.isPresent()) {
            String seen = stuck.get().describe();
            killAndAwait(nodeIds);
            throw new TestClusterException("A node did not stop within " + STOP_TIMEOUT.toSeconds()
                    + " s of the request and was killed.\n" + seen);
        }
    }

    public void killAndAwait(int... nodeIds) {
        List<N> killed = some(nodeIds);
        killed.forEach(ManagedNode::kill);
        killed.forEach(ManagedNode::awaitGone);
    }

    public void failIfTaken(int nodeId) {
        if (byId.containsKey(nodeId)) {
            throw new IllegalArgumentException(
                    "Node " + nodeId + " was not added: the id is in use. The cluster has nodes " + byId.keySet());
        }
    }

    /** Refuses to add a controller while another is running, because the voters of a static quorum are fixed when it forms. */
    public void failIfQuorumRuns(int added) {
        List<Integer> running = all().stream()
                .filter(node -> node.spec().isController() && node.isRunning())
                .map(ManagedNode::nodeId)
                .toList();
        if (!running.isEmpty()) {
            throw new IllegalArgumentException("Controller " + added + " was not added: controllers " + running
                    + " are already running as a static quorum. Call placeNode"
                    + " for all controllers before starting the first.");
        }
    }

    public String addresses(Function<N, Optional<Endpoint>> endpoint) {
        return all().stream()
                .flatMap(node -> endpoint.apply(node).stream())
                .map(Endpoint::address)
                .collect(Collectors.joining(","));
    }

    public void kill() {
        all().forEach(ManagedNode::kill);
    }

    public void awaitGone() {
        all().forEach(ManagedNode::awaitGone);
    }

    /** Releases the ports of all nodes. Does not stop the nodes. */
    public void close() {
        all().forEach(ManagedNode::close);
    }
}
