// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Puts the old binaries back on a node that cannot run the new ones, so that the run ends with every node up. */
final class NodeRevert {
    private final RunContext context;
    private final Set<String> outOfSyncBefore;

    NodeRevert(RunContext context, Set<String> outOfSyncBefore) {
        this.context = context;
        this.outOfSyncBefore = outOfSyncBefore;
    }

    /** Always ends in a reason to stop. */
    RunStoppedException of(Roll roll, NodeReadiness.NodeCrashedException crashed) {
        NodeStep step = crashed.step();
        List<String> reasons = new ArrayList<>(List.of(String.valueOf(crashed.getMessage())));
        Optional<Roll> back = context.update().revert(context, roll);
        if (back.isEmpty()) {
            reasons.add("It is down. Fix the cause and start the same plan again, or roll back.");
            return new RunStoppedException(Outcome.BLOCKED, reasons);
        }
        try {
            context.journal()
                    .intend(
                            Action.BACK_OUT,
                            RunJournal.restartKey(roll.purpose().name(), step.nodeId()),
                            Map.of());
            context.tracker().node(step.nodeId(), NodeStage.WAITING, "gets back what it ran before");
            NodeRestart turn = new NodeRestart(context, back.get(), step.nodeId());
            turn.intend();
            turn.perform();
            new NodeReadiness(context, back.get(), outOfSyncBefore, new RecentPolls(context)).await(List.of(step));
            reasons.add("It runs " + back.get().version().map(Object::toString).orElse("what it ran before")
                    + " again and is in sync. Fix the cause and start the same plan again, or roll back.");
        } catch (FencedException e) {
            return new RunStoppedException(Outcome.FENCED, String.valueOf(e.getMessage()));
        } catch (RunStoppedException halt) {
            reasons.addAll(halt.reasons());
            return new RunStoppedException(halt.outcome(), reasons);
        } catch (LifecycleException | NodeReadiness.NodeCrashedException e) {
            reasons.add("Going back to what it ran before failed, too: " + e.getMessage());
        }
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }
}
