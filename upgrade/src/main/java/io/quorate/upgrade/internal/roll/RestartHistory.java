// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** How far earlier coordinators got with a roll. What the lifecycle and the nodes report wins over the journal. */
record RestartHistory(RunContext context, Roll roll) {
    /** Nodes that are down, and nodes that run their new process but were not seen in sync. */
    record Interrupted(List<NodeStep> stopped, List<NodeStep> started) {}

    /** Nodes whose restart was interrupted go first: while one of them is not back, no other node can be stopped. */
    Roll interruptedFirst() {
        Set<Integer> interrupted = context.journal().interrupted();
        if (PendingEdits.areFoundIn(context.plan().preflight())) {
            // The refusal to stop one node must not keep another down.
            NodeSteps.ids(roll.steps()).stream()
                    .filter(node -> context.status(node).isStopped())
                    .forEach(interrupted::add);
        }
        boolean hasOwnOrder = !Set.of(Roll.Purpose.BINARIES, Roll.Purpose.RESTART, Roll.Purpose.BACK)
                .contains(roll.purpose());
        return hasOwnOrder
                ? roll
                : new Roll(
                        roll.purpose(),
                        roll.version(),
                        roll.change(),
                        roll.waves().stream()
                                .sorted(Comparator.comparing(wave -> Collections.disjoint(wave.nodeIds(), interrupted)))
                                .toList());
    }

    boolean isDone(NodeStep step) {
        return context.journal().isDone(Action.TURN, key(step))
                && runsAsWanted(context.lifecycle().status(step.nodeId()));
    }

    /** A node that was never stopped, or was started unchanged, is not among them: its restart begins again with the pre-stop check. */
    Interrupted interrupted(Set<Integer> done) {
        List<NodeStep> stopped = new ArrayList<>();
        List<NodeStep> started = new ArrayList<>();
        for (NodeStep step : roll.steps()) {
            boolean isBegun = context.journal().isIntended(Action.STOP, key(step))
                    || (roll.purpose() == Roll.Purpose.BACK
                            && context.journal().interrupted().contains(step.nodeId()));
            if (done.contains(step.nodeId()) || !isBegun) {
                continue;
            }
            NodeStatus status = NodeRestart.knownStatus(context, step.nodeId());
            if (status.isStopped()) {
                stopped.add(step);
            } else if (isStartedSince(step, status)) {
                started.add(step);
            }
        }
        return new Interrupted(stopped, started);
    }

    private boolean isStartedSince(NodeStep step, NodeStatus status) {
        Optional<String> stopped =
                context.journal().intent(Action.STOP, key(step)).map(values -> values.getOrDefault("startId", ""));
        return (!status.startId().equals(stopped) || hasHealed(step))
                && context.journal().isDone(Action.SWAP, key(step))
                && runsAsWanted(status);
    }

    private boolean hasHealed(NodeStep step) {
        return context.journal()
                        .intent(Action.STOP, key(step))
                        .orElse(Map.of())
                        .containsKey(LostFollowers.IF_STILL_LOST)
                && new LostFollowers(context, step.nodeId()).haveReturned();
    }

    private boolean runsAsWanted(NodeStatus status) {
        return runsWantedRelease(status)
                && (!status.isRunning()
                        || context.update()
                                .differences(context, status.nodeId(), roll)
                                .isEmpty());
    }

    private boolean runsWantedRelease(NodeStatus status) {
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

    private String key(NodeStep step) {
        return RunJournal.restartKey(roll.purpose().name(), step.nodeId());
    }
}
