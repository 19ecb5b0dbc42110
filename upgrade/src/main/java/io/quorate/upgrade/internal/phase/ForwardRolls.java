// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rolls of a plan that can be rolled back. */
record ForwardRolls(RunContext context, Verifier verifier) {
    void run() {
        if (context.journal().touched().isEmpty()) {
            new Preconditions(context).require();
        }
        PinUpdates pins = new PinUpdates(context);
        pins.beforeRolls();
        for (Roll roll : context.plan().rolls()) {
            if (UpgradeRun.isReversible(roll)) {
                context.tracker().phase(RunPhase.ROLLING, Changes.describe(context.plan(), roll));
                new NodeRoller(context, roll, verifier).run(alreadyUpgraded(roll));
            }
        }
        Membership membership = new Membership(context);
        membership.awaitAllUp();
        membership.requireAddedBrokersRun(
                context.plan().request().target(),
                "Plan again with the same request and start that plan: it continues this run.");
        pins.afterRolls();
        reversible().forEach(roll -> new ReadBack(context, roll).require());
        pins.checkEffect();
    }

    /** Days may pass before the finalization, and {@code start} can repair a node only until it has begun. */
    void requireSettingsKept() {
        if (Downgrade.hasBegunFinalization(context.journal())) {
            return;
        }
        List<String> reasons = new ArrayList<>();
        for (Roll roll : reversible()) {
            context.journal().touched().stream()
                    .filter(node -> !context.plan().change(node).isEmpty())
                    .forEach(node -> reasons.addAll(new ReadBack(context, roll).differences(node)));
        }
        if (!reasons.isEmpty()) {
            reasons.add(
                    "Nothing was finalized. Start the plan again to restart these nodes with its settings, then finalize.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    private List<Roll> reversible() {
        return context.plan().rolls().stream().filter(UpgradeRun::isReversible).toList();
    }

    /** Nodes that run the target without this run having touched them. */
    private Set<Integer> alreadyUpgraded(Roll roll) {
        Set<Integer> upgraded = new TreeSet<>();
        if (roll.version().isEmpty()) {
            return upgraded;
        }
        for (NodeStep step : roll.steps()) {
            if (!context.plan().change(roll, step.nodeId()).isEmpty()) {
                continue;
            }
            NodeStatus status = context.lifecycle().status(step.nodeId());
            boolean begun = context.journal()
                    .isIntended(
                            RunJournal.Action.STOP,
                            RunJournal.restartKey(roll.purpose().name(), step.nodeId()));
            if (status.isRunning() && status.version().equals(roll.version()) && !begun) {
                context.tracker()
                        .note("Node " + step.nodeId() + " already runs "
                                + roll.version().get());
                upgraded.add(step.nodeId());
            }
        }
        return upgraded;
    }
}
