// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.phase.ControllersOfRun;
import io.quorate.upgrade.internal.phase.NodesOfRun;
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
     * Returns the plan with the nodes that it lacks, although they belong to the run that its call continues or rolls back. A plan that is
     * made again shows only what Kafka lists at that moment.
     */
    static UpgradePlan withNodesOfRun(UpgradePlan plan, Mode call, RunJournal latest, BrokerLifecycle lifecycle) {
        String key = journalKey(plan);
        UpgradePlan completed = plan;
        if (continuesRun(plan, call, latest, lifecycle)) {
            if (ControllersOfRun.mayBeMissingFrom(plan)) {
                completed = savedPlan(latest)
                        .map(saved -> ControllersOfRun.addTo(plan, saved))
                        .orElse(plan);
            }
            // Until its first stop, a run is judged by the preflight of the plan that continues it.
            if (call != Mode.ROLL || !latest.nodesWithStopIntent().isEmpty()) {
                completed = NodesOfRun.addTo(completed, latest, () -> savedPlan(latest));
            }
        }
        Optional<RunJournal> upgrade = call == Mode.ROLL_BACK
                ? EarlierUpgrade.find(plan, latest, run -> isRunOf(plan, key, run))
                        .map(EarlierUpgrade::run)
                : Optional.empty();
        return upgrade.isPresent()
                ? NodesOfRun.addTo(completed, upgrade.get(), () -> savedPlan(upgrade.get()))
                : completed;
    }

    /**
     * Whether a call with this plan may continue the run: with the same settings, or with corrected ones while a node that the run began to
     * stop is interrupted, changed or down. Otherwise {@link RunOpening} begins a new run.
     */
    private static boolean continuesRun(UpgradePlan plan, Mode call, RunJournal run, BrokerLifecycle lifecycle) {
        String key = journalKey(plan);
        if (run.isSettled()) {
            return call == Mode.ROLL_BACK && isRunOf(plan, key, run);
        }
        return isRunOf(plan, key, run)
                || (hasSameGoal(key, run)
                        && run.nodesWithStopIntent().stream()
                                .anyMatch(node -> run.node(node).isInterrupted()
                                        || run.mayBeUpdated(node)
                                        || !RunContext.status(lifecycle, node).isRunning()));
    }

    private static Optional<UpgradePlan> savedPlan(RunJournal run) {
        return run.runValue(PlanKeys.SAVED_PLAN).isEmpty()
                ? Optional.empty()
                : Optional.of(RunOpening.savedPlan(run, Map.of()));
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
