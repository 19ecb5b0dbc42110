// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.spec.NodePorts;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** A node that the testkit starts and stops, as a process or as a container. */
public abstract class ManagedNode implements TestNode {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final NodeSpec spec;

    protected ManagedNode(NodeSpec spec) {
        this.spec = spec;
    }

    public abstract NodePorts ports();

    public abstract boolean isRunning();

    /** The state, settings and last log lines, for messages. */
    public abstract String describe();

    /** Sends SIGTERM, and does not wait. */
    public abstract void askToStop();

    /** Sends SIGKILL, and does not wait. */
    public abstract void kill();

    public abstract void pause();

    public abstract void resume();

    public abstract boolean isPaused();

    /** Waits for the node to exit, and returns whether it did in time. */
    public abstract boolean awaitEnd(Duration timeout);

    /** Releases the node's ports. */
    public abstract void close();

    /** Waits for the exit of a node that was killed. */
    public final void awaitGone() {
        if (!awaitEnd(KILL_TIMEOUT)) {
            throw new TestClusterException("Node " + nodeId() + " is still running " + KILL_TIMEOUT.toSeconds()
                    + " s after SIGKILL.\n" + describe());
        }
    }

    public final NodeSpec spec() {
        return spec;
    }

    @Override
    public final int nodeId() {
        return spec.nodeId();
    }

    @Override
    public final Set<Role> roles() {
        return spec.roles();
    }

    @Override
    public final Optional<String> rack() {
        return spec.rack();
    }

    @Override
    public final NodeState state() {
        return isRunning() ? NodeState.RUNNING : NodeState.STOPPED;
    }

    @Override
    public final Optional<Endpoint> clientEndpoint() {
        return ports().client();
    }

    @Override
    public final Optional<Endpoint> controllerEndpoint() {
        return ports().controller();
    }

    @Override
    public final String toString() {
        return "node " + nodeId() + " " + state();
    }
}
