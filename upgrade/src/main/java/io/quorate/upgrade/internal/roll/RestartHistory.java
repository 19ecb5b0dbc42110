// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.NodeHistory;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Works out how far earlier calls got with a roll: which restarts are done, which must be finished, and which must begin again.
 * {@link NodeRoller} asks before its first wave. Without it, a resumed run could leave a node down, or skip the checks of a node that it
 * had started.
 *
 * <p>What the lifecycle and the nodes report overrides the journal, because a run can be killed between an action and its result, and a
 * node can change after its restart.
 */
record RestartHistory(RunContext context, Roll roll) {
    /**
     * The restarts to finish.
     *
     * @param stopped the nodes that are down
     * @param started the nodes that run their updated process, but have not passed the checks after it
     * @param obstacles why other interrupted nodes cannot be finished
     */
    record Interrupted(List<NodeStep> stopped, List<NodeStep> started, List<String> obstacles) {
        Interrupted only(Set<Integer> nodes) {
            return new Interrupted(
                    stopped.stream()
                            .filter(step -> nodes.contains(step.nodeId()))
                            .toList(),
                    started.stream()
                            .filter(step -> nodes.contains(step.nodeId()))
                            .toList(),
                    obstacles);
        }
    }

    /**
     * Returns the roll with the waves of interrupted nodes first, because no other node can be stopped while one of them is not back. Only
     * the rolls of an upgrade's release, of a restart and of their rollback are reordered.
     */
    Roll rollWithInterruptedFirst() {
        Set<Integer> interrupted = context.journal().interruptedNodes();
        if (PendingEdits.areFoundIn(context.plan().preflight())) {
            // A pending edit may forbid the stop of a running node. That must not keep another node down, so nodes
            // that are down go first too.
            NodeSteps.ids(roll.steps()).stream()
                    .filter(node -> context.status(node).isStopped())
                    .forEach(interrupted::add);
        }
        // In the sort below, false comes first: the waves that contain an interrupted node.
        boolean keepsPlannedOrder = !Set.of(Roll.Purpose.BINARIES, Roll.Purpose.RESTART, Roll.Purpose.BACK)
                .contains(roll.purpose());
        return keepsPlannedOrder
                ? roll
                : new Roll(
                        roll.purpose(),
                        roll.version(),
                        roll.change(),
                        roll.waves().stream()
                                .sorted(Comparator.comparing(wave -> Collections.disjoint(wave.nodeIds(), interrupted)))
                                .toList());
    }

    /**
     * Whether the restart is recorded as done, and since then the node has neither lost the roll's release or settings, nor begun another
     * restart that a rollback must take over.
     */
    boolean isDone(NodeStep step) {
        return restartInRoll(step).isDone()
                && restartToTakeOver(step).isEmpty()
                && matchesRoll(context.status(step.nodeId()));
    }

    /** Whether a rollback or a revert has restored the node, which has gone down since. It needs a start, and no second restore. */
    boolean hasDiedSinceRestore(NodeStep step) {
        return isDownAndRestorable(step) && isDone(step);
    }

    /**
     * In a rollback, returns the node's unfinished restart, in whichever roll. A repeated forward call may have stopped a
     * reverted node without updating it, which leaves the results of the revert in place.
     */
    private Optional<Restart> restartToTakeOver(NodeStep step) {
        return roll.purpose() == Roll.Purpose.BACK
                ? context.journal().node(step.nodeId()).interruptedRestart()
                : Optional.empty();
    }

    /**
     * Finds the interrupted restarts that can be finished without another stop. A node that was never stopped, or was started unchanged, is
     * not among them: its restart begins again at the gate. A rollback also takes every other node that it must restore and that is down.
     */
    Interrupted findInterrupted(Set<Integer> doneNodes) {
        List<NodeStep> stopped = new ArrayList<>();
        List<NodeStep> started = new ArrayList<>();
        List<String> obstacles = new ArrayList<>();
        for (NodeStep step : roll.steps()) {
            boolean isBegun = restartInRoll(step).stop().isBegun()
                    || restartToTakeOver(step).isPresent();
            if (doneNodes.contains(step.nodeId())) {
                continue;
            } else if (!isBegun) {
                if (isDownAndRestorable(step)) {
                    stopped.add(step);
                }
                continue;
            }
            NodeStatus status;
            try {
                status = NodeRestart.requireKnownStatus(context, step.nodeId());
            } catch (RunStoppedException unknown) {
                if (unknown.outcome() != Outcome.BLOCKED) {
                    throw unknown;
                }
                obstacles.addAll(unknown.reasons());
                obstacles.add(
                        "If the host of node " + step.nodeId()
                                + " is gone for good, move its replicas and remove it from the cluster. The next call then skips it.");
                continue;
            }
            if (status.isStopped()) {
                stopped.add(step);
            } else if (runsUpdatedProcess(step, status)) {
                started.add(step);
            }
        }
        return new Interrupted(stopped, started, obstacles);
    }

    /** Whether an interrupted node lacks the run's update, and runs another process than the one that its latest stop intent named. */
    boolean wasStartedUnchanged(NodeStep step) {
        NodeHistory history = context.journal().node(step.nodeId());
        Optional<String> startIdToStop = history.interruptedRestart().flatMap(Restart::startIdToStop);
        if (startIdToStop.isEmpty() || history.mayBeUpdated()) {
            return false;
        }
        NodeStatus status = context.status(step.nodeId());
        return status.isRunning() && !status.startId().orElse("").equals(startIdToStop.get());
    }

    /** Whether the node is down, and a rollback may restore it without the gate although its restart was not interrupted. */
    boolean isDownAndRestorable(NodeStep step) {
        return NodeUpdate.isRollback(roll) && context.status(step.nodeId()).isStopped() && !needsQuorumFirst(step);
    }

    /**
     * Whether this is a crashed controller whose start would discard its metadata while no leader is known from which to copy it back. It is
     * left to the gate, which waits for a quorum.
     */
    private boolean needsQuorumFirst(NodeStep step) {
        return step.role().isController()
                && new StorageCheck(context, step.nodeId())
                        .obstacleToStop(StorageCheck.Basis.NO_QUORUM)
                        .isPresent()
                && !new LostQuorum(context).isLeaderKnown();
    }

    /**
     * Whether only the checks remain for a running node: its update is complete and in effect, and the process that the stop intent named
     * has been replaced, or no longer needs to be.
     */
    private boolean runsUpdatedProcess(NodeStep step, NodeStatus status) {
        // The latest stop counts, because the process that it named may still be shutting down.
        Optional<String> startIdToStop =
                restartToTakeOver(step).orElse(restartInRoll(step)).startIdToStop();
        return (!status.startId().equals(startIdToStop) || haveLostFollowersReturned(step))
                && restartInRoll(step).update().isDone()
                && matchesRoll(status);
    }

    /** Whether the {@link FollowerCheck} asked for another restart only in case the followers stay away, and they have returned. */
    private boolean haveLostFollowersReturned(NodeStep step) {
        return restartInRoll(step).stopDetails().containsKey(LostFollowers.STOP_ONLY_IF_STILL_LOST)
                && new LostFollowers(context, step.nodeId()).haveReturned();
    }

    private boolean matchesRoll(NodeStatus status) {
        return hasReleaseOfRoll(status)
                && (!status.isRunning()
                        || context.nodeUpdate()
                                .describeSettingMismatches(context, status.nodeId(), roll)
                                .isEmpty());
    }

    /**
     * Asks the lifecycle first, and else the node, which reveals only its release line. A release that neither reports counts as a match.
     */
    private boolean hasReleaseOfRoll(NodeStatus status) {
        if (roll.version().isEmpty()) {
            return true;
        }
        if (status.version().isPresent()) {
            return status.version().equals(roll.version());
        }
        return !status.isRunning()
                || context.gateway().versions(Set.of(status.nodeId())).values().stream()
                        .flatMap(found -> found.line().stream())
                        .allMatch(roll.version().get().line()::equals);
    }

    private Restart restartInRoll(NodeStep step) {
        return context.journal().node(step.nodeId()).restart(roll.purpose());
    }
}
