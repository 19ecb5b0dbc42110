// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether the run's change has cost the cluster its KRaft quorum, and which controllers are suspected. It changes nothing.
 * {@link NodeRoller} asks before the first wave, and {@link NodeReadiness} while a node does not rejoin, so that the run does not wait in
 * vain. {@link NodeRevert} asks before it stops controllers without the gate.
 *
 * <p>Such a stop would do harm in a cluster that the run merely cannot reach, or whose quorum is lost for another reason. So only brokers
 * that respond can show that there is no quorum, the loss must last, and nothing else may explain it.
 */
record LostQuorum(RunContext context) {
    static final String REASON = "The brokers found no active controller after this run had changed the controllers.";

    /** Long enough for a controller to start, and for an election. */
    private static final Duration QUORUM_RETURN_TIMEOUT = Duration.ofSeconds(45);

    private static final Pattern CONNECTION_KEY = Pattern.compile(
            "ssl\\.|sasl\\.|listener|security|controller\\.|authorizer|super\\.users|\\.acl\\.|principal|connection|socket\\.");

    /**
     * The controllers that may have the run's new settings, have not been reverted, and can be. A combined node still serves clients
     * without a quorum, so it is suspected only if its change concerns connections or security. In a rollback, a dedicated controller is also
     * suspected for its new release.
     */
    List<NodeStep> suspectedControllers(Roll roll) {
        return roll.steps().stream()
                .filter(step -> step.role().isController()
                        && context.journal().node(step.nodeId()).awaitsRollback())
                .filter(step -> step.role().isBroker()
                        ? changesConnectionsOrSecurity(context, step.nodeId())
                        : !Changes.keys(context.plan().change(step.nodeId())).isEmpty() || isReleaseSuspected(roll))
                .filter(step -> !wasRestartedByUndoRoll(step.nodeId())
                        && context.nodeUpdate()
                                .revertObstacle(context, step.nodeId())
                                .isEmpty())
                .toList();
    }

    /** A controller that is down explains the loss, and the rollback's own roll restores it without waiting for an election first. */
    private boolean isReleaseSuspected(Roll roll) {
        return roll.version().isPresent()
                && context.isRollingBack()
                && NodeUpdate.isRollback(roll)
                && controllerIds().stream()
                        .allMatch(node -> context.status(node).isRunning());
    }

    static boolean changesConnectionsOrSecurity(RunContext context, int node) {
        return Changes.keys(context.plan().change(node)).stream().anyMatch(CONNECTION_KEY.asPredicate());
    }

    /** Does not ask whether the revert is recorded as done, because that happens only after the node has rejoined, which needs a quorum. */
    private boolean wasRestartedByUndoRoll(int node) {
        Restart undo = context.journal().node(node).restart(Roll.Purpose.BACK);
        return undo.stop().isDone() && undo.update().isDone() && undo.start().isDone();
    }

    /**
     * Ends a forward roll if the loss of the quorum is confirmed, and a suspected controller is not among the nodes that are
     * {@code restarting}. {@link NodeRoller} then has the controllers reverted. A quorum of one or two is exempt, because it is expected to
     * be lost while a voter restarts.
     */
    void endRunIfLost(Roll roll, List<NodeStep> restarting) {
        if (NodeUpdate.isForward(roll)
                && controllerIds().size() > 2
                && !restarting.containsAll(suspectedControllers(roll))
                && isLossConfirmedAfterWait()) {
            throw RunStoppedException.blocked(Problem.Kind.UNREACHABLE, REASON);
        }
    }

    /** Waits up to {@link #QUORUM_RETURN_TIMEOUT} for an active controller. Returns true if none appears and nothing else explains that. */
    boolean isLossConfirmedAfterWait() {
        return !context.poller()
                        .timeout(QUORUM_RETURN_TIMEOUT)
                        .until("an active controller", () -> appearsLost() && !isControllerActive(), lost -> !lost)
                        .isMet()
                && hasNoOtherCause();
    }

    /**
     * Polls once. The quorum appears lost if the brokers respond, and either report no leader or fail to describe the quorum. A denied
     * request and a cluster that cannot be read at all are no evidence.
     */
    boolean appearsLost() {
        try {
            Observed<MetadataQuorum> quorum =
                    context.gateway().observeReplicas().quorum();
            return quorum.value()
                    .map(found -> found.leadership().leaderId() < 0)
                    .orElseGet(() -> quorum.gaps().stream()
                            .allMatch(gap -> gap.category() == Gap.Category.UNREACHABLE
                                    || gap.category() == Gap.Category.FAILED));
        } catch (ClusterObservationException _) {
            return false;
        }
    }

    /** Polls once. A quorum that cannot be described, for whatever reason, has no known leader. */
    boolean isLeaderKnown() {
        return RequiredReads.tryOnce(() -> context.gateway().observeReplicas().quorum())
                .value()
                .filter(quorum -> quorum.leadership().leaderId() >= 0)
                .isPresent();
    }

    /**
     * A list of reassignments counts as a sign of an active controller, even if the quorum cannot be described, because brokers forward
     * that request to the controller that they take for active. A former leader that still runs also answers it, until the broker learns
     * from another forwarded request that it has resigned. Such a list only keeps the run from a stop, and a repeated call asks again.
     */
    private boolean isControllerActive() {
        try {
            ClusterState state = context.gateway().observe();
            return state.quorum()
                    .value()
                    .map(quorum -> quorum.leadership().leaderId() >= 0)
                    .orElseGet(() -> state.reassignments().value().isPresent());
        } catch (ClusterObservationException _) {
            return false;
        }
    }

    /** For each broker, the number of partitions of which it is the only in-sync replica. Omits what cannot be read. */
    Map<Integer, Integer> countOnlyInSyncReplicas() {
        Map<Integer, Integer> counts = new HashMap<>();
        RequiredReads.tryOnce(() -> context.gateway().observeReplicas().topics()).orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.isr().size() == 1)
                .forEach(partition -> counts.merge(partition.isr().getFirst(), 1, Integer::sum));
        return counts;
    }

    /**
     * Returns false if a controller is not running, unless it is down in an interrupted restart: its death is the likelier cause. Also
     * returns false if a broker is silent that is neither stopped nor interrupted: the run may be on the small side of a network partition.
     */
    boolean hasNoOtherCause() {
        Set<Integer> interruptedNodes = context.journal().interruptedNodes();
        return controllerIds().stream()
                        .allMatch(node -> context.status(node).isRunning()
                                || (interruptedNodes.contains(node)
                                        && context.status(node).isStopped()))
                && context.plan().brokerIds().stream()
                        .allMatch(node -> interruptedNodes.contains(node)
                                || context.gateway().answers(node, SignsOfLife.PROBE_TIMEOUT)
                                || context.status(node).isStopped());
    }

    List<Integer> controllerIds() {
        return context.plan().nodeIds().stream()
                .filter(node -> context.plan()
                        .roles()
                        .getOrDefault(node, NodeRole.BROKER)
                        .isController())
                .toList();
    }
}
