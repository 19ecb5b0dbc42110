// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;

/**
 * Injects faults into a cluster: kills, stops, pauses and isolates nodes, and fills their disks. Closing a fault undoes it. Faults that are
 * still active are undone in reverse order when this object is closed. Closing the cluster also ends all faults.
 *
 * <pre>{@code
 * try (Faults faults = Faults.on(cluster)) {
 *     faults.kill(Target.leaderOf("orders", 0));
 *     ...
 * }
 * Recovery.of(cluster).await(Duration.ofSeconds(30));
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class Faults implements AutoCloseable {
    private final TestCluster cluster;
    private final Deque<Fault> open = new ConcurrentLinkedDeque<>();

    private Faults(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns a fault injector for a cluster, without injecting a fault.
     *
     * @param cluster a running cluster
     * @return the injector, which the caller must close
     */
    public static Faults on(TestCluster cluster) {
        Faults faults = new Faults(cluster);
        cluster.closeFirst(faults::onClusterClose);
        return faults;
    }

    /**
     * Kills a node (SIGKILL).
     *
     * @param target the node
     * @return the fault; closing it restarts the node
     */
    public Fault kill(Target target) {
        int nodeId = requireRunningNode(target);
        cluster.kill(nodeId);
        return register(nodeId, "killed node " + nodeId, () -> cluster.start(nodeId));
    }

    /**
     * Kills all running nodes of a rack simultaneously (SIGKILL).
     *
     * @param rack a value of {@code broker.rack}
     * @return the fault; closing it restarts these nodes in parallel. {@link Fault#nodeId()} returns the first killed node
     */
    public Fault killRack(String rack) {
        return killTogether(
                "rack " + rack, node -> node.rack().filter(rack::equals).isPresent());
    }

    /**
     * Kills all running nodes simultaneously (SIGKILL), as in a power failure.
     *
     * @return the fault; closing it restarts these nodes in parallel. {@link Fault#nodeId()} returns the first killed node
     */
    public Fault killAll() {
        return killTogether("all nodes", node -> true);
    }

    private Fault killTogether(String what, Predicate<TestNode> which) {
        int[] nodeIds = cluster.nodes().stream()
                .filter(node -> node.state() == NodeState.RUNNING && which.test(node))
                .mapToInt(TestNode::nodeId)
                .toArray();
        if (nodeIds.length == 0) {
            throw new FaultException(
                    "Did not kill " + what + ": no node is running. Start one first, or name another rack.", null);
        }
        cluster.kill(nodeIds);
        return register(nodeIds[0], "killed " + what + ": " + Arrays.toString(nodeIds), () -> cluster.start(nodeIds));
    }

    /**
     * Stops a node as an operator would (SIGTERM, controlled shutdown).
     *
     * @param target the node
     * @return the fault; closing it restarts the node
     */
    public Fault stop(Target target) {
        int nodeId = requireRunningNode(target);
        cluster.stop(nodeId);
        return register(nodeId, "stopped node " + nodeId, () -> cluster.start(nodeId));
    }

    /**
     * Freezes a node with SIGSTOP or, for a container, by pausing the container. The node's connections stay open, but it does not respond.
     * If this JVM is killed in the meantime, a frozen process is killed too.
     *
     * @param target the node
     * @return the fault; closing it resumes the node
     * @throws UnsupportedOperationException if this system cannot freeze a process: on Windows, or without {@code sh}
     */
    public Fault pause(Target target) {
        int nodeId = requireRunningNode(target);
        cluster.pause(nodeId);
        return register(nodeId, "paused node " + nodeId, () -> cluster.resume(nodeId));
    }

    /**
     * Restarts a node with a controlled shutdown, and waits until it has rejoined the cluster. There is nothing to undo.
     *
     * @param target the node
     * @return the node that was restarted
     */
    public int restart(Target target) {
        int nodeId = requireRunningNode(target);
        cluster.stop(nodeId);
        cluster.start(nodeId);
        return nodeId;
    }

    /**
     * Repeatedly kills and restarts a node.
     *
     * @param target the node
     * @param alive how long the node runs before each kill
     * @return the fault; closing it ends the loop and leaves the node running
     */
    public CrashLoop crashLoop(Target target, Duration alive) {
        int nodeId = requireRunningNode(target);
        CrashLoop loop = CrashLoop.start(cluster, nodeId, alive, open::remove);
        open.addLast(loop);
        return loop;
    }

    /**
     * Returns a builder for network faults on a node's connections.
     *
     * @param target the node
     * @return the builder; nothing is injected until one of its fault methods is called
     */
    public LinkFaults links(Target target) {
        return new LinkFaults(this, target);
    }

    /**
     * Simulates full disks by preventing a node's files from growing: writes fail with an {@link java.io.IOException}. A broker with one
     * log dir exits soon after. The server log cannot grow either, so messages logged during the fault are lost. This fault uses
     * {@code prlimit}, so it works only on Linux. It does not need root.
     *
     * @param target the node
     * @return the fault; closing it lifts the file size limit. Closing also restarts the node, because an offline log dir needs a restart
     */
    public Fault fillDisk(Target target) {
        int nodeId = requireRunningNode(target);
        return register(nodeId, "filled the disks of node " + nodeId, FullDisk.fill(cluster, nodeId)::undo);
    }

    /**
     * Simulates a disk failure by removing a node's last log dir. The broker notices within seconds, when it next writes a checkpoint or
     * creates a file there. The broker exits if it has no other log dir. Otherwise it continues with the remaining log dirs.
     *
     * @param target the node
     * @return the fault; closing it restores the log dir. Closing also restarts the node, because an offline log dir needs a restart
     */
    public Fault failLogDir(Target target) {
        int nodeId = requireRunningNode(target);
        FailedLogDir failed = FailedLogDir.moveAside(cluster, nodeId);
        return register(nodeId, "took log dir " + failed + " of node " + nodeId, failed::undo);
    }

    /**
     * Shifts a node's wall clock ({@link System#currentTimeMillis}). The clock rate and {@link System#nanoTime} are unaffected. This method
     * attaches a Java agent to the node's process, so the test must run on a JDK with the {@code jdk.attach} module. Restarting the node
     * resets its clock.
     *
     * @param target the node
     * @param offset the amount to shift by; negative for the past
     * @return the fault. Closing it undoes a backward shift by resetting the clock. To undo a forward shift, closing kills and restarts the
     *     node: if the clock jumped back, a running node might open no connections until the clock had caught up
     */
    public Fault shiftClock(Target target, Duration offset) {
        int nodeId = requireRunningNode(target);
        ShiftedClock clock = new ShiftedClock(cluster, nodeId);
        clock.set(offset);
        return register(nodeId, "clock of node " + nodeId + " shifted by " + offset, () -> clock.undo(offset));
    }

    /**
     * Moves partition leadership away from a node. For each partition that the node leads, another in-sync replica takes over. A partition
     * that has no other in-sync replica keeps its leader. To clients this looks like a controlled shutdown, but the node keeps running.
     * This method reorders the replicas with {@code alterPartitionReassignments} and then calls {@code electLeaders}. It uses only the
     * admin client, so it also works on clusters from {@link TestCluster#connect}. Requires Kafka 2.4 or later.
     *
     * @param target the node
     * @return the fault; closing it restores the replica order and the preferred leaders
     * @throws FaultException if the node leads no partition that has another in-sync replica
     */
    public Fault moveLeaders(Target target) {
        return register(MovedLeaders.awayFrom(requireRunningNode(target), cluster.admin(), open::remove));
    }

    /**
     * Throttles all clients that have no quota of their own. The limit is set as {@code producer_byte_rate} and {@code consumer_byte_rate},
     * and applies to each client id on each broker. This method uses only the admin client, so it also works on clusters from
     * {@link TestCluster#connect}. The quotas take a moment to reach each broker. Requires Kafka 2.6 or later.
     *
     * @param bytesPerSecond the quota; must be at least 1
     * @return the fault, which is not specific to a node; closing it restores the previous quotas
     */
    public Fault throttleClients(long bytesPerSecond) {
        return register(ThrottledClients.to(bytesPerSecond, cluster.admin(), open::remove));
    }

    private Fault register(Fault fault) {
        open.addLast(fault);
        return fault;
    }

    /** {@return the active faults, in the order of injection} */
    public List<Fault> open() {
        return List.copyOf(open);
    }

    /**
     * Undoes all active faults in reverse order. New faults can be injected afterwards.
     *
     * @throws FaultException if a fault could not be undone
     */
    public void undo() {
        close();
    }

    /**
     * Undoes all active faults in reverse order, and continues if one of them cannot be undone.
     *
     * @throws FaultException if a fault could not be undone; further failures are attached as suppressed exceptions
     */
    @Override
    public void close() {
        RuntimeException failure = null;
        for (Fault fault = open.pollLast(); fault != null; fault = open.pollLast()) {
            try {
                fault.close();
            } catch (RuntimeException e) {
                FaultException wrapped = new FaultException("Not undone: " + fault.describe(), e);
                if (failure == null) {
                    failure = wrapped;
                } else {
                    failure.addSuppressed(wrapped);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Called when the cluster closes. On the test's own cluster, ends the crash loops and drops the open faults without undoing them, so
     * that no node is started again. Any other cluster keeps running, so its faults are undone.
     */
    private void onClusterClose() {
        if (!cluster.isOwn()) {
            close();
            return;
        }
        open.forEach(fault -> {
            if (fault instanceof CrashLoop loop) {
                loop.end();
            }
        });
        open.clear();
    }

    TestCluster cluster() {
        return cluster;
    }

    Fault register(int nodeId, String description, Runnable undo) {
        OpenFault fault = new OpenFault(nodeId, description, undo, open::remove);
        open.addLast(fault);
        return fault;
    }

    private int requireRunningNode(Target target) {
        TestNode node = cluster.node(target.nodeId(cluster));
        if (node.state() != NodeState.RUNNING) {
            throw new FaultException(
                    "No fault was injected: node " + node.nodeId() + " is not running. Start it first.", null);
        }
        return node.nodeId();
    }
}
