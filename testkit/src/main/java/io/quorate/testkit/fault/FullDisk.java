// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.Signal;
import java.util.List;

/** Simulates full disks for {@link Faults#fillDisk}, by limiting the size of the files that a node's process may write. */
final class FullDisk {
    private final TestCluster cluster;
    private final int nodeId;

    FullDisk(TestCluster cluster, int nodeId) {
        this.cluster = cluster;
        this.nodeId = nodeId;
    }

    static FullDisk fill(TestCluster cluster, int nodeId) {
        long pid = cluster.node(nodeId)
                .pid()
                .orElseThrow(
                        () -> new FaultException("No fault was injected: node " + nodeId + " has just ended", null));
        // Lowers only the soft limit, to one byte. The JVM does not die of SIGXFSZ: its writes fail.
        try {
            Signal.run(List.of("prlimit", "--pid", Long.toString(pid), "--fsize=1:"));
        } catch (IllegalStateException e) {
            throw new FaultException(
                    "The disks of node " + nodeId + " were not filled, which needs Linux and prlimit (util-linux): "
                            + e.getMessage(),
                    e);
        }
        return new FullDisk(cluster, nodeId);
    }

    /** Restarts the node. The new process has no size limit, and uses the log dirs again that the broker had taken offline. */
    void undo() {
        cluster.kill(nodeId);
        cluster.start(nodeId);
    }
}
