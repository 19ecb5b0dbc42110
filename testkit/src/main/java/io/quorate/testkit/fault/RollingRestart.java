// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restarts all or selected nodes one at a time, with the active controller last. Before and after each restart, {@link #run()} waits until
 * the cluster has {@linkplain Recovery recovered}: all nodes are up, and all replicas are in sync.
 */
public final class RollingRestart {
    private final TestCluster cluster;
    private final Time time = Time.system();
    private Duration nodeTimeout = Duration.ofSeconds(60);
    private @Nullable KafkaDistribution distribution;
    private @Nullable List<Integer> nodeIds;
    private Map<String, String> set = Map.of();
    private Set<String> without = Set.of();

    private RollingRestart(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * A node that was restarted.
     *
     * @param nodeId its id
     * @param stop the time from the shutdown signal until the process exited
     * @param start the time from the start of the process until the node rejoined
     * @param recovery the time from rejoining until the cluster recovered
     */
    public record Restarted(int nodeId, Duration stop, Duration start, Duration recovery) {}

    /**
     * Returns a rolling restart that has not begun.
     *
     * @param cluster a running cluster
     * @return the restart, to be configured and run
     */
    public static RollingRestart of(TestCluster cluster) {
        return new RollingRestart(cluster);
    }

    /**
     * Sets how long the cluster may take to recover, before the first restart and after each restart. The default is 60 seconds.
     *
     * @param timeout the maximum time to wait
     * @return this
     */
    public RollingRestart nodeTimeout(Duration timeout) {
        nodeTimeout = timeout;
        return this;
    }

    /**
     * Sets the Kafka distribution to install on each node during its restart. By default, each node keeps its current distribution.
     *
     * @param newDistribution the distribution to install
     * @return this
     */
    public RollingRestart installing(KafkaDistribution newDistribution) {
        distribution = newDistribution;
        return this;
    }

    /**
     * Sets which nodes are restarted. By default, all nodes are restarted.
     *
     * @param newNodeIds the node ids. If you pass none, no node is restarted
     * @return this
     */
    public RollingRestart nodes(int... newNodeIds) {
        nodeIds = Arrays.stream(newNodeIds).boxed().toList();
        return this;
    }

    /**
     * Changes each node's properties during its restart, as {@link TestCluster#configure} does. By default, they are unchanged.
     *
     * @param newSet the properties to set
     * @param newWithout the keys to remove
     * @return this
     */
    public RollingRestart configuring(Map<String, String> newSet, Set<String> newWithout) {
        set = Map.copyOf(newSet);
        without = Set.copyOf(newWithout);
        return this;
    }

    /**
     * Restarts the nodes.
     *
     * @return the restarted nodes with their timings, in order
     * @throws FaultException if the cluster does not recover in time; the remaining nodes are not restarted
     */
    public List<Restarted> run() {
        if (nodeIds != null && nodeIds.isEmpty()) {
            return List.of();
        }
        Recovery recovery = Recovery.of(cluster);
        recovery.await(nodeTimeout);
        List<Restarted> done = new ArrayList<>();
        for (int nodeId : order(
                cluster.nodes().stream().map(TestNode::nodeId).toList(),
                nodeIds == null ? List.of() : nodeIds,
                Target.activeController().nodeId(cluster))) {
            long begin = time.nanos();
            cluster.stop(nodeId);
            KafkaDistribution other = distribution;
            if (other != null) {
                cluster.install(nodeId, other);
            }
            if (!set.isEmpty() || !without.isEmpty()) {
                cluster.configure(nodeId, set, without);
            }
            long stopped = time.nanos();
            cluster.start(nodeId);
            long started = time.nanos();
            Duration whole = recovery.await(nodeTimeout);
            done.add(new Restarted(
                    nodeId, Duration.ofNanos(stopped - begin), Duration.ofNanos(started - stopped), whole));
        }
        return List.copyOf(done);
    }

    /** The named nodes, or all if none is named. The active controller comes last, because each stop of it forces a failover. */
    static List<Integer> order(List<Integer> all, List<Integer> named, int active) {
        return all.stream()
                .filter(nodeId -> named.isEmpty() || named.contains(nodeId))
                .sorted(Comparator.comparing(nodeId -> nodeId == active))
                .toList();
    }
}
