// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The evidence that the run's settings have cost the cluster its quorum. Only brokers that respond can show that there is none. */
record LostQuorum(RunContext context) {
    static final String REASON =
            "The brokers found no active controller after this run had changed the controllers' settings.";

    /** Enough for a controller to start, and for an election. */
    private static final Duration RETURN = Duration.ofSeconds(45);

    private static final Pattern CONNECTION_KEY = Pattern.compile(
            "ssl\\.|sasl\\.|listener|security|controller\\.|authorizer|super\\.users|\\.acl\\.|principal|connection|socket\\.");

    /** The controllers that have the run's settings, and can be restored. A combined node still serves clients, so its change must concern connections. */
    List<NodeStep> suspects(Roll roll) {
        return roll.steps().stream()
                .filter(step -> step.role().isController() && context.journal().isUpdated(step.nodeId()))
                .filter(step -> Changes.keys(context.plan().change(step.nodeId())).stream()
                        .anyMatch(key -> !step.role().isBroker()
                                || CONNECTION_KEY.matcher(key).find()))
                .filter(step -> !isRestored(step.nodeId())
                        && context.update()
                                .revertObstacle(context, step.nodeId())
                                .isEmpty())
                .toList();
    }

    private boolean isRestored(int node) {
        String key = RunJournal.restartKey(Roll.Purpose.BACK.name(), node);
        return Stream.of(Action.STOP, Action.SWAP, Action.START)
                .allMatch(action -> context.journal().isDone(action, key));
    }

    /** Ends a roll that would wait in vain. A quorum of one or two is expected to be lost while a voter restarts. */
    void endIfLost(Roll roll, List<NodeStep> restarting) {
        if (NodeUpdate.isForward(roll)
                && controllers().size() > 2
                && !restarting.containsAll(suspects(roll))
                && persists()) {
            throw new RunStoppedException(Outcome.BLOCKED, REASON);
        }
    }

    boolean persists() {
        return !context.poller()
                        .timeout(RETURN)
                        .until("an active controller", this::isSeen, lost -> !lost)
                        .isMet()
                && hasNoOtherCause();
    }

    boolean isSeen() {
        try {
            Observed<MetadataQuorum> quorum =
                    context.gateway().observeReplicas().quorum();
            return quorum.value()
                    .map(found -> found.leadership().leaderId() < 0)
                    .orElseGet(() -> quorum.gaps().stream()
                            .allMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE || gap.kind() == Gap.Kind.FAILED));
        } catch (ClusterObservationException e) {
            return false;
        }
    }

    /** A controller that has died is the likelier cause. If a running broker is silent, we may be on the small side of a network partition. */
    boolean hasNoOtherCause() {
        Set<Integer> restarting = context.journal().interrupted();
        return controllers().stream()
                        .allMatch(node -> context.status(node).isRunning()
                                || (restarting.contains(node)
                                        && context.status(node).isStopped()))
                && context.plan().brokerIds().stream()
                        .allMatch(node -> restarting.contains(node)
                                || context.gateway().answers(node, SignsOfLife.PROBE)
                                || context.status(node).isStopped());
    }

    List<Integer> controllers() {
        return context.plan().nodeIds().stream()
                .filter(node -> context.plan()
                        .roles()
                        .getOrDefault(node, NodeRole.BROKER)
                        .isController())
                .toList();
    }
}
