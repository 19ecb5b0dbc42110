// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps a plan from running on a cluster that it was not made for. With wrong bootstrap servers or wrong hosts, a run would judge the
 * safety of one cluster and stop the nodes of another.
 *
 * <p>Before each call opens the journal, {@link #findMismatch(UpgradePlan, ClusterGateway, BrokerLifecycle)} checks both the client and the
 * hosts. During the run, {@link #requireClusterOfPlan} checks the states on which the gate and other decisions rest.
 */
public final class ClusterIdCheck {
    private ClusterIdCheck() {}

    /**
     * Returns the reason to refuse the plan if the client's cluster, or the storage of one of the lifecycle's nodes, has another cluster
     * id. A cluster that does not respond is not refused, because a resumed run may have to start its only node. The run checks again
     * later.
     */
    public static Optional<Reason> findMismatch(UpgradePlan plan, ClusterGateway gateway, BrokerLifecycle lifecycle) {
        return RequiredReads.tryOnce(() -> Observed.present(gateway.observeBrokers()))
                .value()
                .flatMap(state -> ClusterMismatch.find(plan.clusterId(), state.clusterId()))
                .or(() ->
                        findStorageMismatch(plan, lifecycle).map(text -> Reason.outdated(new Subject.Cluster(), text)));
    }

    private static Optional<String> findStorageMismatch(UpgradePlan plan, BrokerLifecycle lifecycle) {
        Map<Integer, String> otherClusterIdsByNode = new TreeMap<>();
        for (int node : plan.nodeIds()) {
            storedClusterId(lifecycle, node)
                    .filter(id -> !id.equals(plan.clusterId()))
                    .ifPresent(id -> otherClusterIdsByNode.put(node, id));
        }
        return otherClusterIdsByNode.isEmpty()
                ? Optional.empty()
                : Optional.of("The plan was made for cluster " + plan.clusterId()
                        + ", but the lifecycle's nodes belong to other clusters: " + otherClusterIdsByNode
                        + ". Check the lifecycle's hosts.");
    }

    /** The cluster id in a node's storage; empty if the lifecycle cannot read it, or does not have the node. */
    public static Optional<String> storedClusterId(BrokerLifecycle lifecycle, int nodeId) {
        return RunContext.readIfLifecycleHasNode(() -> lifecycle.clusterId(nodeId))
                .flatMap(Observed::value);
    }

    /** Ends the run as {@code BLOCKED} if the state was read from another cluster than the plan was made for. */
    public static void requireClusterOfPlan(UpgradePlan plan, ClusterState state) {
        ClusterMismatch.find(plan.clusterId(), state.clusterId()).ifPresent(reason -> {
            throw RunStoppedException.blockedBy(reason, reason.message());
        });
    }
}
