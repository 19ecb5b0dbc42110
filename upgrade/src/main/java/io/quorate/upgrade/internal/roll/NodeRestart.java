// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes one node through its turn: stops it, replaces what is to be replaced, and starts it. Each step is written down before it
 * begins and after it is done, and can be done again. It does not ask whether that is safe; it was asked before.
 */
final class NodeRestart {
    private final RunContext context;
    private final BrokerLifecycle lifecycle;
    private final Roll roll;
    private final int nodeId;
    private final String turn;
    private final PostStopCheck exit;

    NodeRestart(RunContext context, Roll roll, int nodeId) {
        this(context, roll, nodeId, PostStopCheck.open(context));
    }

    NodeRestart(RunContext context, Roll roll, int nodeId, PostStopCheck exit) {
        this.context = context;
        this.exit = exit;
        this.lifecycle = context.lifecycle();
        this.roll = roll;
        this.nodeId = nodeId;
        this.turn = RunJournal.restartKey(roll.purpose().name(), nodeId);
    }

    /** Writes down that the process that runs now is going to be stopped. */
    void intend() {
        NodeStatus status = lifecycle.status(nodeId);
        context.journal()
                .intend(Action.STOP, turn, Map.of("startId", status.startId().orElse("")));
    }

    /** From the process that was meant to be stopped, or from none, to the next one. */
    void perform() {
        try {
            if (lifecycle.swapOrder() == SwapOrder.INSTALL_STOP_START) {
                swap();
                stop();
            } else {
                stop();
                startAsItWasIfSomethingIsLost();
                swapOrStartAsItIs();
            }
            start();
        } catch (FencedException e) {
            throw new RunStoppedException(Outcome.FENCED, e.getMessage() == null ? e.toString() : e.getMessage());
        } catch (LifecycleException e) {
            throw failed(e);
        }
    }

    private void stop() {
        NodeStatus status = lifecycle.status(nodeId);
        String meant = context.journal()
                .intent(Action.STOP, turn)
                .map(values -> values.getOrDefault("startId", ""))
                .orElse("");
        if (!status.isStopped()) {
            context.tracker().node(nodeId, NodeStage.STOPPING, "");
            String named = meant.isEmpty() ? status.startId().orElse("") : meant;
            lifecycle.stop(
                    context.journal().fence(),
                    nodeId,
                    new StopRequest(
                            named,
                            StopMode.CONTROLLED,
                            context.settings().timeouts().stop()));
        }
        context.journal().done(Action.STOP, turn, Map.of());
    }

    /** What went down with the node comes back soonest with the binaries that are known to run it. */
    private void startAsItWasIfSomethingIsLost() {
        Optional<PostStopCheck.Loss> lost = exit.lost(nodeId);
        if (lost.isEmpty()) {
            return;
        }
        context.journal().gate(turn + "/exit", lost.get().cause());
        start();
        context.tracker()
                .node(
                        nodeId,
                        NodeStage.FAILED,
                        "started again as it was, because " + lost.get().cause());
        throw new RunStoppedException(
                Outcome.BLOCKED,
                List.of(
                        "Node " + nodeId + " was started again as it was, right after its stop, because "
                                + lost.get().cause() + ".",
                        "Nothing was replaced on it. " + lost.get().remedy()));
    }

    /** An install that fails must not keep the node down: what was installed before still is. */
    private void swapOrStartAsItIs() {
        try {
            swap();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            lifecycle.start(context.journal().fence(), nodeId);
            throw e;
        }
    }

    private void swap() {
        context.tracker().node(nodeId, NodeStage.SWAPPING, "");
        context.journal().intend(Action.SWAP, turn, Map.of());
        context.update().apply(context, nodeId, roll);
        context.journal().done(Action.SWAP, turn, Map.of());
    }

    void start() {
        context.tracker().node(nodeId, NodeStage.STARTING, "");
        context.journal().intend(Action.START, turn, Map.of());
        lifecycle.start(context.journal().fence(), nodeId);
        context.journal().done(Action.START, turn, Map.of());
    }

    private RunStoppedException failed(LifecycleException e) {
        NodeStatus status = lifecycle.status(nodeId);
        String now = status.describe();
        context.tracker().node(nodeId, NodeStage.FAILED, now);
        List<String> reasons = new ArrayList<>();
        reasons.add("Node " + nodeId + " was not taken through its turn: " + e.getMessage());
        reasons.add("Now " + now + ".");
        if (status.isStopped()) {
            reasons.add(ServerLog.explain(lifecycle, nodeId));
        }
        reasons.add("Fix the cause and start the same plan again, or roll back.");
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }
}
