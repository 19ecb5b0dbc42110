// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.secret.PlanDigestCache;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.Map;
import java.util.Optional;

/** Tells {@link RunOpening} and {@link RollingUpgradeCoordinator} whether a run in the journal belongs to a plan. */
final class RunRecognition {
    private RunRecognition() {}

    static boolean isRunOf(UpgradePlan plan, String key, RunJournal run) {
        return hasSameGoal(key, run)
                && PlanKeys.isSameChange(
                        key,
                        Changes.allWithScopePrefixes(plan.request()).set(),
                        PlanDigestCache.of(plan),
                        run::runValue);
    }

    /**
     * Returns the plan that the run has saved, if a call with this plan may continue that run: with the same settings, or with corrected
     * ones while a node that the run began to stop is interrupted, changed or down. Otherwise {@link RunOpening} begins a new run.
     */
    static Optional<UpgradePlan> findPlanOfContinuedRun(
            UpgradePlan plan, Mode call, RunJournal run, BrokerLifecycle lifecycle) {
        String key = journalKey(plan);
        boolean continuesRun = isRunOf(plan, key, run)
                ? !run.isSettled() || call == Mode.ROLL_BACK
                : !run.isSettled()
                        && hasSameGoal(key, run)
                        && run.nodesWithStopIntent().stream()
                                .anyMatch(node -> run.interruptedNodes().contains(node)
                                        || run.mayBeUpdated(node)
                                        || !RunContext.status(lifecycle, node).isRunning());
        return continuesRun && !run.runValue(PlanKeys.SAVED_PLAN).isEmpty()
                ? Optional.of(RunOpening.savedPlan(run, Map.of()))
                : Optional.empty();
    }

    /** The text by which a journal recognizes a plan; {@code PlanKeys} reads it. */
    static String journalKey(UpgradePlan plan) {
        UpgradeRequest request = plan.request();
        String restart = request.chosenNodes().isEmpty() ? "restart" : "restart only " + request.chosenNodes();
        return plan.clusterId() + " " + plan.era() + " to "
                + request.target().map(Object::toString).orElse(restart) + ", nodes " + plan.nodeIds() + ", "
                + Changes.allWithScopePrefixes(request).describe();
    }

    static boolean hasSameGoal(String key, RunJournal run) {
        return PlanKeys.goal(key).equals(PlanKeys.goal(run.runValue(PlanKeys.PLAN_KEY)));
    }
}
