// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.plan.internal.waves.GateVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The changed nodes that have failed and hold up a rollback at the gate, as found in one poll of {@link PreStopCheck}.
 *
 * <p>A rollback does not stop a silent majority, which looks like a network partition, or a lagging broker that a min ISR needs. Only the
 * operator can know that the run's change is the cause, so the wait names those nodes at its beginning, and ends once one of them is down.
 *
 * @param failedSteps the nodes that await their rollback, and are absent, out of sync or silent
 */
record RollbackWait(RunContext context, Roll roll, List<NodeStep> failedSteps) {
    /** The reasons that a failed node can cause. Their own remedies are for nodes that are lost, not for those that await their repair. */
    private static final Set<GateReason.Category> CAUSED_BY_FAILED_NODES = Set.of(
            GateReason.Category.NODE_DOWN,
            GateReason.Category.QUORUM,
            GateReason.Category.OFFLINE,
            GateReason.Category.UNDER_MIN_ISR,
            GateReason.Category.ALREADY_UNDER_MIN_ISR);

    /** Finds no nodes in any other roll than that of a rollback. */
    static RollbackWait of(RunContext context, Roll roll, ClusterState state, Set<Integer> excludedNodes) {
        if (roll.purpose() != Roll.Purpose.BACK) {
            return new RollbackWait(context, roll, List.of());
        }
        UndoGate undoGate = new UndoGate(context, Set.of());
        Set<Integer> failed = undoGate.findSuspectsAbsentOrOutOfSync(state);
        failed.addAll(new SignsOfLife(context, state, excludedNodes).findSilentBrokersAwaitingRollback());
        failed.removeAll(excludedNodes);
        return new RollbackWait(
                context,
                roll,
                roll.steps().stream()
                        .filter(step -> failed.contains(step.nodeId()))
                        .toList());
    }

    /** Whether one of the nodes is down, and so can be restored without the gate. */
    boolean hasRestorableNode() {
        return failedSteps.stream().anyMatch(new RestartHistory(context, roll)::isDownAndRestorable);
    }

    /** Returns the refusal with a first reason that names the running nodes among them, or unchanged if they cannot be its cause. */
    GateVerdict explain(GateVerdict refusal) {
        Set<Integer> running = NodeSteps.ids(failedSteps);
        running.removeIf(node -> !context.status(node).isRunning());
        if (running.isEmpty()
                || refusal.reasons().stream()
                        .noneMatch(reason -> CAUSED_BY_FAILED_NODES.contains(reason.category())
                                || reason.category() == GateReason.Category.NOT_OBSERVED)) {
            return refusal;
        }
        List<GateReason> reasons = new ArrayList<>();
        reasons.add(new GateReason(
                GateReason.Category.NODE_DOWN,
                new Subject.Other(Text.named("node", running)),
                Text.plural(running.size(), "has", "have") + " the run's change, and "
                        + Text.plural(running.size(), "is", "are")
                        + " silent or out of sync, but cannot be stopped safely.",
                "Check the network, and start any other node that is down. If you know that the change is the cause, stop "
                        + Text.plural(running.size(), "that node", "one of these nodes")
                        + " yourself, unless it is a partition's last in-sync replica or has no persistent storage."
                        + " The rollback restores a stopped node at once."));
        refusal.reasons()
                .forEach(reason -> reasons.add(
                        CAUSED_BY_FAILED_NODES.contains(reason.category())
                                ? new GateReason(reason.category(), reason.reason(), "")
                                : reason));
        return new GateVerdict(reasons);
    }
}
