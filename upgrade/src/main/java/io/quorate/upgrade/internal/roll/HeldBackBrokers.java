// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps a broker whose start is refused from keeping other nodes down. {@link NodeRoller} runs its roll through this class. After a
 * refusal the roll is run again, but only for the nodes that need no stop: those that are down, and those that lack only their checks.
 */
record HeldBackBrokers(RunContext context, Roll roll) {

    /** Calls {@code rollWithout} with the nodes to skip, and again after each refused start. Ends the run if there was one. */
    void runRoll(Set<Integer> skippedNodes, Consumer<Set<Integer>> rollWithout) {
        try {
            rollWithout.accept(skippedNodes);
        } catch (StartRefusedException refused) {
            List<String> reasons = new ArrayList<>(refused.reasons());
            reasons.addAll(RunStoppedException.reasonsIfBlocked(
                    () -> finishNodesThatNeedNoStop(skippedNodes, refused.brokers(), rollWithout)));
            throw refused.reworded(reasons.stream().distinct().toList());
        }
    }

    /** Each round has fewer nodes than the one before. */
    private void finishNodesThatNeedNoStop(
            Set<Integer> skippedBefore, Set<Integer> heldBackBrokers, Consumer<Set<Integer>> rollWithout) {
        List<NodeState> statesBefore = context.tracker().progress().nodes();
        Set<Integer> excludedNodes = nodesInStage(statesBefore, NodeStage.DONE);
        excludedNodes.addAll(skippedBefore);
        excludedNodes.addAll(heldBackBrokers);
        if (NodeUpdate.isForward(roll)) {
            beginRestartsOfStoppedBrokers(excludedNodes, heldBackBrokers);
        }
        RestartHistory.Interrupted interrupted = new RestartHistory(context, roll).findInterrupted(excludedNodes);
        Set<Integer> skippedNodes = NodeSteps.ids(roll.steps());
        skippedNodes.removeAll(NodeSteps.ids(interrupted.stopped()));
        skippedNodes.removeAll(NodeSteps.ids(interrupted.started()));
        if (skippedNodes.size() < roll.steps().size()) {
            try {
                runRoll(skippedNodes, rollWithout);
            } finally {
                restoreStages(skippedNodes, statesBefore);
            }
        }
    }

    /**
     * The gate admits no node beside a broker that stays down, so those that are down too become interrupted, and need no gate. Nodes of
     * another role wait, because the order of the roles must hold. A node that another tool has claimed is skipped without a wait.
     */
    private void beginRestartsOfStoppedBrokers(Set<Integer> excludedNodes, Set<Integer> heldBackBrokers) {
        List<NodeRole> roles = roll.steps().stream()
                .filter(step -> heldBackBrokers.contains(step.nodeId()))
                .map(NodeStep::role)
                .toList();
        for (NodeStep step : roll.steps()) {
            int node = step.nodeId();
            if (roles.contains(step.role())
                    && !excludedNodes.contains(node)
                    && !context.journal().node(node).isInterrupted()
                    && context.status(node).isStopped()) {
                NodeRestart restart = new NodeRestart(context, roll, node);
                new RunClaims(context).recoverUnclaimedNodes(Set.of(node), _ -> restart.recordStopIntent());
            }
        }
    }

    /** A roll shows the nodes that it skips as done, so they get their earlier stage back. */
    private void restoreStages(Set<Integer> skippedNodes, List<NodeState> statesBefore) {
        List<NodeState> states = new ArrayList<>(context.tracker().progress().nodes());
        states.removeIf(state -> skippedNodes.contains(state.nodeId()));
        statesBefore.stream()
                .filter(state -> skippedNodes.contains(state.nodeId()))
                .forEach(states::add);
        context.tracker().beginRoll(NodeSteps.ids(roll.steps()), nodesInStage(states, NodeStage.DONE));
        states.stream()
                .filter(state -> state.stage() == NodeStage.FAILED)
                .forEach(state -> context.tracker().markFailed(state.nodeId(), state.detail()));
    }

    private static Set<Integer> nodesInStage(List<NodeState> states, NodeStage stage) {
        Set<Integer> nodes = new TreeSet<>();
        states.stream().filter(state -> state.stage() == stage).forEach(state -> nodes.add(state.nodeId()));
        return nodes;
    }
}
