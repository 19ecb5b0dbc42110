// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Optional;

/** Keeps a plan from running on a cluster that it was not made for. */
public final class ClusterIdCheck {
    private ClusterIdCheck() {}

    /** A cluster that does not respond is not refused: a resumed run may have to start its only node. The run checks again. */
    public static Optional<String> mismatch(UpgradePlan plan, ClusterGateway gateway) {
        return RequiredReads.attempt(() -> Observed.present(gateway.observeBrokers()))
                .value()
                .flatMap(state -> mismatch(plan, state));
    }

    public static void haltIfOther(UpgradePlan plan, ClusterState state) {
        mismatch(plan, state).ifPresent(reason -> {
            throw new RunStoppedException(Outcome.BLOCKED, reason);
        });
    }

    private static Optional<String> mismatch(UpgradePlan plan, ClusterState state) {
        return plan.clusterId().equals(state.clusterId())
                ? Optional.empty()
                : Optional.of("The plan was made for cluster " + plan.clusterId()
                        + ", but the client is connected to cluster " + state.clusterId()
                        + ". Check bootstrap.servers, or make a plan for this cluster.");
    }
}
