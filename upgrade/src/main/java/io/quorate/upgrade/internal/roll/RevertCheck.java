// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.roll.AgreeingPolls.Decision;
import io.quorate.upgrade.internal.roll.StorageCheck.Basis;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunLogins;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a failed node may be restarted in order to revert it. {@link NodeRevert} asks when the node's turn comes, except while
 * the quorum is lost. A failed node that still runs may hold replicas or a vote that the cluster cannot spare, so an unchecked revert could
 * cause an outage.
 *
 * <p>Normally the gate decides, as for every stop: enough {@link AgreeingPolls} must allow it, and no topic may be known to be hidden.
 * Elections hold up the revert of a controller only for a while, because that controller may be their cause.
 * The other nodes of the wave count as down until they are back. The exception is a
 * <em>blind</em> stop: if the node locks the run's client out, and the lifecycle reports every other node as running, what cannot be read
 * does not hold up the stop. What can be read still does, and an objection stands until a later read shows that it has passed. In both
 * cases the node must also pass the {@link StorageCheck}. An instance serves one decision.
 */
final class RevertCheck {
    /** How long the other brokers get to describe the cluster. */
    private static final Duration WAIT_BEFORE_BLIND_STOP = Duration.ofSeconds(20);

    /** How long elections hold up the revert of a controller. */
    private static final Duration WAIT_FOR_STABLE_QUORUM = Duration.ofSeconds(30);

    private final RunContext context;
    private final int node;
    private final List<NodeStep> othersOfWave;
    private final Set<Integer> revertedNodes;
    private final ReadinessCriteria criteria;
    private final PreStopCheck preStopCheck;
    private final LastKnownState lastKnownState;
    private final Stopwatch waited;
    private final AgreeingPolls agreeingPolls;

    /** The reasons against the stop, other than gaps, as of the latest poll that read anything. They rule out a blind stop. */
    private List<GateReason> objections = List.of();

    /** The other nodes of the wave that were not back in that poll. */
    private Set<Integer> alreadyDown;

    private Optional<String> storageObstacle = Optional.empty();

    /** Whether the latest poll counted followers that cannot reach a node as in sync; see {@link LostFollowers}. */
    private boolean isFollowerRepair;

    private boolean isBlindStop;

    /** What the latest poll read; empty if it could not read the cluster. */
    private Optional<ClusterState> latestState = Optional.empty();

    /** Whether the latest poll allowed the stop, but too few before it did. Neither the timeout nor an abort ends the wait then. */
    private boolean isAwaitingAgreement;

    /** Whether the run's own login fails, through no fault of the node. That ends the wait, and is no reason for a blind stop. */
    private boolean isOwnLoginFailing;

    /** {@code revertedNodes} are the nodes of the wave that this revert has restarted already. */
    RevertCheck(
            RunContext context,
            int node,
            List<NodeStep> wave,
            Set<Integer> revertedNodes,
            Set<String> outOfSyncBefore) {
        this.context = context;
        this.node = node;
        this.othersOfWave = wave.stream().filter(step -> step.nodeId() != node).toList();
        this.revertedNodes = revertedNodes;
        this.alreadyDown = NodeSteps.ids(othersOfWave);
        this.criteria = new ReadinessCriteria(context.plan().era(), outOfSyncBefore);
        this.preStopCheck = new PreStopCheck(
                context, new RecentPolls(context.gateway(), context.settings().polling(), context.time()));
        this.lastKnownState = new LastKnownState(context.journal());
        this.waited = new Stopwatch(context.time());
        this.agreeingPolls = new AgreeingPolls(context.settings().polling());
    }

    /**
     * Waits until the node may be restarted, for at most the gate's timeout. Returns empty if it may, or else the reason.
     * {@code basisWithoutGate} is what the {@link StorageCheck} is told if the gate has not allowed the stop by the real ISRs.
     */
    Optional<String> awaitSafeRestartOrObstacle(Basis basisWithoutGate) {
        Optional<String> obstacle = context.poller()
                .until(
                        "a safe stop of failed nodes",
                        () -> pollGateAndStorage(basisWithoutGate),
                        found ->
                                found.isEmpty() || (!isAwaitingAgreement && isTimedOutOrAborted()) || isOwnLoginFailing)
                .last()
                .map(why -> "Could not restore node " + node + ", because a stop is not safe: " + why)
                .or(() -> storageObstacle);
        reportWaitingFor("");
        if (obstacle.isEmpty() && isBlindStop) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNREACHABLE,
                            new Subject.Part("stop", RunProblems.node(node)),
                            "The cluster could not be read, so node " + node
                                    + " will be stopped and restored without a check of the ISRs. Every other node is running.");
        } else if (obstacle.isEmpty() && isFollowerRepair) {
            LostFollowers.warnOfRepair(context, Set.of(node));
        }
        return obstacle;
    }

    private boolean isTimedOutOrAborted() {
        return waited.hasLasted(context.settings().gateTimeout())
                || context.signals().isAborted();
    }

    /** Returns the reason to go on waiting. If there is none, {@link #storageObstacle} decides. */
    private Optional<String> pollGateAndStorage(Basis basisWithoutGate) {
        StorageCheck storage = new StorageCheck(context, node);
        isAwaitingAgreement = false;
        if (context.status(node).isStopped()) {
            // A node that is down needs no safe stop, only a start that discards no records.
            isFollowerRepair = false;
            storageObstacle = storage.obstacleToStart(basisWithoutGate, alreadyDown);
            return Optional.empty();
        } else if (context.plan().nodeIds().size() == 1) {
            // A cluster's only node has no other node to wait for.
            storageObstacle = storage.obstacleToStop(basisWithoutGate);
            return Optional.empty();
        }
        Optional<String> reasonToWait = pollAndCount();
        if (reasonToWait.isEmpty() && !isBlindStop) {
            reasonToWait = describeHiddenTopics();
        }
        if (reasonToWait.isPresent()) {
            return reasonToWait;
        }
        storageObstacle = checkStorage(basisWithoutGate);
        if (storageObstacle.isPresent() || isBlindStop) {
            return Optional.empty();
        }
        // The check of the storage takes time, so the gate is asked once more, as in a normal restart. If the stop has
        // only just become blind or a repair, the storage must also pass the stricter rules for that.
        boolean wasFollowerRepair = isFollowerRepair;
        reasonToWait = pollAndCount();
        if (reasonToWait.isEmpty() && !wasFollowerRepair && (isBlindStop || isFollowerRepair)) {
            storageObstacle = checkStorage(basisWithoutGate);
        }
        return reasonToWait;
    }

    /** Polls once. Returns the reason to wait, unless enough polls agree on the stop or the stop is blind. */
    private Optional<String> pollAndCount() {
        Optional<String> obstacle = pollForObstacle();
        boolean isController = new LostQuorum(context).controllerIds().contains(node);
        boolean ignoresElections = isController && (waited.hasLasted(WAIT_FOR_STABLE_QUORUM) || isTimedOutOrAborted());
        Optional<GateReason> disagreement = agreeingPolls.add(
                obstacle.isPresent()
                        ? Decision.REFUSAL
                        : Decision.of(Set.of(node), ignoresElections ? Optional.empty() : latestState));
        if (obstacle.isPresent() || isBlindStop || agreeingPolls.allowStop()) {
            return obstacle;
        }
        // The wait for a controller needs no timeout here, because it ends up ignoring the elections.
        isAwaitingAgreement = disagreement.isEmpty() || isController;
        disagreement.ifPresent(why -> reportWaitingFor("a safe stop of node " + node + ": " + why.describe()));
        return Optional.of(disagreement.map(GateReason::describe).orElse("too few polls in a row have allowed it."));
    }

    /** Only topics that are known to be hidden count, and only if the failed node cannot be the one that hides them. */
    private Optional<String> describeHiddenTopics() {
        if (context.plan().request().policy().level() == SafetyLevel.NONE
                || (context.plan().brokerIds().contains(node)
                        && LostQuorum.changesConnectionsOrSecurity(context, node))) {
            return Optional.empty();
        }
        return RequiredReads.tryOnce(() ->
                        Observed.present(context.gateway().observeVisibility().topicVisibility()))
                .value()
                .filter(visibility -> visibility.status() == TopicVisibility.Status.PARTIAL && !isUnreachableBroker())
                .flatMap(TopicVisibility::gap)
                .map(gap -> gap.cause() + ".");
    }

    private Optional<String> checkStorage(Basis basisWithoutGate) {
        return new StorageCheck(context, node)
                .obstacleToStop(isFollowerRepair || isBlindStop ? basisWithoutGate : Basis.GATE, alreadyDown)
                .or(() -> latestState
                        .filter(_ -> isFollowerRepair)
                        .flatMap(new UnreplicatedRecords(context, node)::obstacleToStop));
    }

    /** Returns the gate's first reason against the stop. Returns empty if it has none, or if the conditions for a blind stop are met. */
    private Optional<String> pollForObstacle() {
        PreStopCheck.LastPoll lastPoll = preStopCheck.pollBeforeStop(Set.of(node), this::updateAlreadyDown);
        isFollowerRepair = lastPoll.isRepair();
        latestState = lastPoll.state();
        List<GateReason> reasons = lastPoll.verdict().reasons();
        lastPoll.state().ifPresent(state -> updateObjections(state, reasons));
        isOwnLoginFailing = reasons.stream().anyMatch(reason -> reason.kind() == Problem.Kind.LOGIN_FAILED)
                && new RunLogins(context).isClientSideFailure();
        boolean isOverdue = waited.hasLasted(WAIT_BEFORE_BLIND_STOP)
                || waited.hasLasted(context.settings().gateTimeout());
        // A blind stop: only gaps speak against it, the failed node keeps the client out and so may be their cause, no
        // other node is down, and the run's own login is not at fault.
        isBlindStop = !reasons.isEmpty()
                && objections.isEmpty()
                && isOverdue
                && isUnreachableBroker()
                && areOtherNodesRunning()
                && !isOwnLoginFailing;
        if (isBlindStop) {
            return Optional.empty();
        }
        Optional<String> firstReason = (objections.isEmpty() ? reasons : objections)
                .stream().findFirst().map(GateReason::describe);
        firstReason.ifPresent(why -> reportWaitingFor("a safe stop of node " + node + ": " + why));
        return firstReason;
    }

    private void updateObjections(ClusterState polled, List<GateReason> reasons) {
        ClusterState lastKnown = lastKnownState.updateWith(polled);
        objections = PreStopCheck.withoutGaps(reasons);
        if (objections.isEmpty() && !reasons.isEmpty()) {
            objections = preStopCheck.findObjections(lastKnown, Set.of(node), alreadyDown);
        }
    }

    private Set<Integer> updateAlreadyDown(ClusterState state) {
        alreadyDown = NodeSteps.ids(
                othersOfWave.stream().filter(step -> !isBack(state, step)).toList());
        return alreadyDown;
    }

    /** Kafka may still list the previous process of a broker that was just reverted, so the new one must have answered. */
    private boolean isBack(ClusterState state, NodeStep step) {
        return context.status(step.nodeId()).isRunning()
                && (!revertedNodes.contains(step.nodeId())
                        || !step.role().isBroker()
                        || context.gateway().answers(step.nodeId(), SignsOfLife.PROBE_TIMEOUT))
                // The criteria end the run at a denied read, but the failed node may be the one that denies it.
                && RunStoppedException.firstDenial(state.quorum().gaps()).isEmpty()
                && RunStoppedException.firstDenial(state.topics().gaps()).isEmpty()
                && criteria.unmetConditions(state, step).isEmpty();
    }

    private void reportWaitingFor(String what) {
        context.tracker().setControl(context.tracker().progress().control(), what);
    }

    /** Whether the node is a broker that does not answer the run's client, or denies it. */
    private boolean isUnreachableBroker() {
        return context.plan().brokerIds().contains(node)
                && (!context.gateway().answers(node, SignsOfLife.PROBE_TIMEOUT)
                        || context.gateway()
                                .denial(node, SignsOfLife.PROBE_TIMEOUT)
                                .isPresent());
    }

    private boolean areOtherNodesRunning() {
        return context.plan().nodeIds().stream()
                .allMatch(other -> other == node || context.status(other).isRunning());
    }
}
