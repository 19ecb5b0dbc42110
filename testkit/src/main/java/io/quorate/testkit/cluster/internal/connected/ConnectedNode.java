// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.connected;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.KafkaRelease;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;

/** A node of a {@link ConnectedTestCluster}. */
public final class ConnectedNode implements TestNode {
    private final int nodeId;
    private final String listener;
    private final Optional<Node> broker;
    private final Supplier<Set<Role>> roles;
    private final Supplier<Optional<Endpoint>> controller;
    private final Supplier<NodeState> state;
    private final Function<String, UnsupportedOperationException> refusal;

    /** Takes the broker as it was last observed, or nothing for a dedicated controller. */
    ConnectedNode(
            int nodeId,
            String listener,
            Optional<Node> broker,
            Supplier<ConnectedView> now,
            Function<String, UnsupportedOperationException> refusal) {
        this.nodeId = nodeId;
        this.listener = listener;
        this.broker = broker;
        this.roles = () -> roles(broker.isPresent(), now.get().isVoter(nodeId));
        this.controller = () -> now.get().controllerEndpoint(nodeId);
        this.state = () -> now.get().runs(nodeId) ? NodeState.RUNNING : NodeState.STOPPED;
        this.refusal = refusal;
    }

    private ConnectedNode(ConnectedNode live, Supplier<NodeState> state) {
        Set<Role> knownRoles = live.roles();
        Optional<Endpoint> knownController = live.controllerEndpoint();
        this.nodeId = live.nodeId;
        this.listener = live.listener;
        this.broker = live.broker;
        this.roles = () -> knownRoles;
        this.controller = () -> knownController;
        this.state = state;
        this.refusal = live.refusal;
    }

    /** This node as it is now, with its state from another source. The result never queries the cluster, which may be paused. */
    public TestNode withState(Supplier<NodeState> source) {
        return new ConnectedNode(this, source);
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public Set<Role> roles() {
        return roles.get();
    }

    private static Set<Role> roles(boolean isBroker, boolean isVoter) {
        EnumSet<Role> roles = EnumSet.noneOf(Role.class);
        if (isBroker) {
            roles.add(Role.BROKER);
        }
        if (isVoter) {
            roles.add(Role.CONTROLLER);
        }
        return Set.copyOf(roles);
    }

    @Override
    public Optional<String> rack() {
        return broker.map(Node::rack);
    }

    @Override
    public KafkaRelease release() {
        throw refused("determine the Kafka version (brokers report only API versions)");
    }

    @Override
    public NodeState state() {
        return state.get();
    }

    @Override
    public OptionalLong pid() {
        throw refused("access the process");
    }

    @Override
    public Optional<Endpoint> clientEndpoint() {
        return broker.map(seen -> new Endpoint(listener, seen.host(), seen.port()));
    }

    @Override
    public Optional<Endpoint> controllerEndpoint() {
        return controller.get();
    }

    @Override
    public Path logFile() {
        throw refused("access the log file");
    }

    @Override
    public Path dataDirectory() {
        throw refused("access the data directory");
    }

    @Override
    public List<Path> logDirs() {
        return List.of(dataDirectory());
    }

    private UnsupportedOperationException refused(String action) {
        return refusal.apply(action + " of node " + nodeId);
    }

    @Override
    public String toString() {
        return "node " + nodeId;
    }
}
