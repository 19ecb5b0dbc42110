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
 * Restarts all nodes, or some, one after the other, the active controller last, and waits before and after each until the cluster is
 * {@linkplain Recovery whole}.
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
     * @param stop from the signal to the end of the process
     * @param start from the start of the process until the node took part
     * @param recovery from then until the cluster was whole
     */
    public record Restarted(int nodeId, Duration stop, Duration start, Duration recovery) {}

    /**
     * Returns a rolling restart that has not begun.
     *
     * @param cluster a running cluster
     * @return a description
     */
    public static RollingRestart of(TestCluster cluster) {
        return new RollingRestart(cluster);
    }

    /**
     * Sets how long the cluster may take to be whole, before the first restart and after each. If not set, 60 seconds.
     *
     * @param timeout how long
     * @return this
     */
    public RollingRestart nodeTimeout(Duration timeout) {
        nodeTimeout = timeout;
        return this;
    }

    /**
     * Sets which Kafka each node runs when it starts again. If not set, the one that it ran.
     *
     * @param newDistribution another Kafka
     * @return this
     */
    public RollingRestart installing(KafkaDistribution newDistribution) {
        distribution = newDistribution;
        return this;
    }

    /**
     * Sets which nodes are restarted. If not set, all.
     *
     * @param newNodeIds their ids; without any, no node is restarted
     * @return this
     */
    public RollingRestart nodes(int... newNodeIds) {
        nodeIds = Arrays.stream(newNodeIds).boxed().toList();
        return this;
    }

    /**
     * Sets with which properties each node starts again, as {@link TestCluster#configure} does. If not set, with those that it had.
     *
     * @param newSet keys with their values
     * @param newWithout keys that it is to have no value for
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
     * @return what was done, in order
     * @throws FaultException if the cluster is not whole in time; the nodes that are left are not restarted then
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

    /** Those that were named, or all; the active controller last, as each time that it stops another one has to take over. */
    static List<Integer> order(List<Integer> all, List<Integer> named, int active) {
        return all.stream()
                .filter(nodeId -> named.isEmpty() || named.contains(nodeId))
                .sorted(Comparator.comparing(nodeId -> nodeId == active))
                .toList();
    }
}
