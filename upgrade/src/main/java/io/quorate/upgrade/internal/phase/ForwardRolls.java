// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.run.FoundReleases;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.state.RunPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the phases of {@code start} for an upgrade or a restart: the rolls that can still be rolled back, with the checks and the changes of
 * retention pins before and after them. The other rolls of a plan are left to {@link FeatureFinalizer}.
 *
 * <p>The journal shows only that a node was restarted. Without the checks after the rolls, a call could succeed although a node has since
 * died or lost its new settings.
 */
record ForwardRolls(RunContext context, BaselineVerifier verifier) {
    void run() {
        // The preconditions describe the cluster before the run, so a call that resumes the restarts skips them.
        if (context.journal().nodesWithStopIntent().isEmpty()) {
            new Preconditions(context).requirePlanStillHolds();
        }
        new MetadataInUse(context).requireDowngradeStillPossible();
        PinUpdates pins = new PinUpdates(context);
        pins.recordAndRaiseBeforeRolls();
        for (Roll roll : context.plan().rolls()) {
            if (UpgradeRun.isReversible(roll)) {
                context.tracker().enterPhase(RunPhase.ROLLING, Changes.describe(context.plan(), roll));
                new NodeRoller(context, roll, verifier).run(findAlreadyUpgradedNodes(roll));
            }
        }
        Membership membership = new Membership(context);
        membership.requireAddedBrokersRunRelease(
                membership.awaitAllUp(),
                context.plan().request().target(),
                "Plan again with the same request and start that plan: it continues this run.");
        pins.applyPendingAfterRolls();
        reversibleRolls().forEach(roll -> new ReadBack(context, roll).requireRollInEffect());
        pins.checkNewTimesInEffect();
    }

    /**
     * Ends a finalization before it begins if a restarted node no longer reports the plan's settings. Days may have passed since the rolls,
     * and {@code start} can repair such a node only until the finalization has begun.
     */
    void requireSettingsKept() {
        if (UpgradeRollback.hasBegunFinalization(context.journal())) {
            return;
        }
        List<String> reasons = new ArrayList<>();
        for (Roll roll : reversibleRolls()) {
            context.journal().nodesWithStopIntent().stream()
                    .filter(node -> !context.plan().change(node).isEmpty())
                    .forEach(node -> reasons.addAll(new ReadBack(context, roll).describeDifferences(node)));
        }
        if (!reasons.isEmpty()) {
            reasons.add(
                    "Nothing was finalized. Start the plan again to restart these nodes with its settings, then finalize.");
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
    }

    private List<Roll> reversibleRolls() {
        return context.plan().rolls().stream().filter(UpgradeRun::isReversible).toList();
    }

    /**
     * Returns the nodes that the roll can skip, and notes each in the run's progress. They already run the roll's release, the roll changes
     * none of their settings, and this run has not begun to restart them.
     */
    private Set<Integer> findAlreadyUpgradedNodes(Roll roll) {
        Set<Integer> upgraded = new TreeSet<>();
        if (roll.version().isEmpty()) {
            return upgraded;
        }
        new FoundReleases(context).recordBeforeUpgrade();
        for (NodeStep step : roll.steps()) {
            if (!context.plan().change(roll, step.nodeId()).isEmpty()) {
                continue;
            }
            NodeStatus status = context.status(step.nodeId());
            boolean hasRestartBegun = context.journal()
                    .node(step.nodeId())
                    .restart(roll.purpose())
                    .stop()
                    .isBegun();
            if (status.isRunning() && status.version().equals(roll.version()) && !hasRestartBegun) {
                context.tracker()
                        .note("Node " + step.nodeId() + " already runs "
                                + roll.version().get());
                upgraded.add(step.nodeId());
            }
        }
        return upgraded;
    }
}
