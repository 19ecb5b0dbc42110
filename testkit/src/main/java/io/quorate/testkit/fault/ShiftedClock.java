// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.jvm.NodeJar;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.internal.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/** Shifts the clock of a node that runs, by an agent that is attached to its process. {@link Faults} calls it. */
final class ShiftedClock {
    private final TestCluster cluster;
    private final int nodeId;

    ShiftedClock(TestCluster cluster, int nodeId) {
        this.cluster = cluster;
        this.nodeId = nodeId;
    }

    /** Does nothing if the node does not run: it starts with the right time. */
    void set(Duration offset) {
        OptionalLong pid = cluster.node(nodeId).pid();
        if (pid.isEmpty()) {
            return;
        }
        try {
            VirtualMachine node = VirtualMachine.attach(Long.toString(pid.getAsLong()));
            try {
                node.loadAgent(jar(QuorateCache.ofUser()).toString(), Long.toString(offset.toMillis()));
            } finally {
                node.detach();
            }
        } catch (AgentLoadException | AgentInitializationException | AttachNotSupportedException | IOException e) {
            throw new FaultException(
                    "The clock of node " + nodeId + " (process " + pid.getAsLong() + ") was not shifted by " + offset
                            + ": no agent could be loaded into it. See "
                            + cluster.node(nodeId).logFile(),
                    e);
        }
    }

    /**
     * Resets a clock that was shifted back. A clock that was shifted forward needs a restart: Kafka delays each connection until some
     * milliseconds after the last one, so after a jump back the node might not connect until its clock had caught up.
     */
    void undo(Duration offset) {
        if (offset.isNegative()) {
            set(Duration.ZERO);
        } else if (cluster.node(nodeId).pid().isPresent()) {
            cluster.kill(nodeId);
            cluster.start(nodeId);
        }
    }

    private static Path jar(QuorateCache cache) {
        String manifest = "Can-Retransform-Classes: true\nAgent-Class: " + ClockAgent.class.getName();
        return NodeJar.cached(cache, "clock", NodeJar.ofAgent(manifest, ClockAgent.class, NodeClock.class));
    }
}
