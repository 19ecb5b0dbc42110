// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;

/**
 * Restarts every node of a cluster, for example to apply a new configuration, JVM or machine image. The Kafka version does not change. The
 * restart uses the same safety checks and crash recovery as an upgrade, and stores its progress in the same journal.
 */
public final class RollingRestart {
    private final RollingUpgradeCoordinator coordinator;

    private RollingRestart(RollingUpgradeCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    /**
     * Returns a rolling restart.
     *
     * @param coordinator the object that runs the restart
     * @return the restart
     */
    public static RollingRestart using(RollingUpgradeCoordinator coordinator) {
        return new RollingRestart(coordinator);
    }

    /**
     * Plans and starts the restart, or resumes it after a crash.
     *
     * @param survey a fresh observation of the cluster
     * @param request the restart request, from {@link UpgradeRequest#restart()}
     * @return the run, which continues in a background thread
     * @throws IllegalArgumentException if the request has a target release
     * @throws UpgradeRefusedException if the plan failed its preflight checks, or another run is not finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution start(UpgradeSurvey survey, UpgradeRequest request) {
        if (request.target().isPresent()) {
            throw new IllegalArgumentException("Cannot start a rolling restart: the request is for an upgrade to "
                    + request.target().get() + ". Use UpgradeRequest.restart(), or plan an upgrade.");
        }
        UpgradePlan plan = UpgradePlanner.targeting(request).plan(survey);
        return coordinator.start(plan);
    }
}
