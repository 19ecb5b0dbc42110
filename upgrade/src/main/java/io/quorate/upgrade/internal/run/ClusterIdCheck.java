// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps a plan from running on a cluster that it was not made for. */
public final class ClusterIdCheck {
    private ClusterIdCheck() {}

    /**
     * Compares the plan with the client's cluster and with the storage of the lifecycle's nodes. A cluster that does not respond is not
     * refused: a resumed run may have to start its only node. The run checks again.
     */
    public static Optional<String> mismatch(UpgradePlan plan, ClusterGateway gateway, BrokerLifecycle lifecycle) {
        return RequiredReads.attempt(() -> Observed.present(gateway.observeBrokers()))
                .value()
                .flatMap(state -> mismatch(plan, state))
                .or(() -> mismatch(plan, lifecycle));
    }

    private static Optional<String> mismatch(UpgradePlan plan, BrokerLifecycle lifecycle) {
        Map<Integer, String> others = new TreeMap<>();
        for (int node : plan.nodeIds()) {
            clusterId(lifecycle, node)
                    .filter(id -> !id.equals(plan.clusterId()))
                    .ifPresent(id -> others.put(node, id));
        }
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of("The plan was made for cluster " + plan.clusterId()
                        + ", but the lifecycle's nodes belong to other clusters: " + others
                        + ". Check the lifecycle's hosts.");
    }

    /** Empty if the lifecycle cannot tell, or does not have the node. */
    public static Optional<String> clusterId(BrokerLifecycle lifecycle, int nodeId) {
        return RunContext.ifKnown(() -> lifecycle.clusterId(nodeId)).flatMap(Observed::value);
    }

    public static void haltIfOther(UpgradePlan plan, ClusterState state) {
        mismatch(plan, state).ifPresent(reason -> {
            throw new RunStoppedException(Outcome.BLOCKED, reason);
        });
    }

    private static Optional<String> mismatch(UpgradePlan plan, ClusterState state) {
        return plan.clusterId().equals(state.clusterId())
                ? Optional.empty()
                : Optional.of(Reasons.typed(
                        "The plan was made for cluster " + plan.clusterId()
                                + ", but the client is connected to cluster " + state.clusterId()
                                + ". Check bootstrap.servers, or make a plan for this cluster.",
                        OutdatedPlanException::new));
    }
}
