// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.roll.StorageCheck.Basis;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunLogins;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.plan.GateReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether failed nodes that still run may be stopped in order to revert them. {@link NodeRevert} asks before each revert, except
 * while the quorum is lost. A failed node may still hold replicas or a vote that the cluster cannot spare, so an unchecked revert could
 * cause an outage.
 *
 * <p>Normally the gate decides, as for every stop. The exception is a <em>blind</em> stop: if the nodes lock the run's client out, and the
 * cluster cannot be read without them, it is enough that the lifecycle reports every other node as running. In both cases the nodes must
 * also pass the {@link StorageCheck}. An instance serves one decision.
 */
final class RevertCheck {
    /** How long the other brokers get to describe the cluster. */
    private static final Duration WAIT_BEFORE_BLIND_STOP = Duration.ofSeconds(20);

    private final RunContext context;
    private final Set<Integer> nodes;
    private final PreStopCheck preStopCheck;
    private final Stopwatch waited;

    /** Whether any poll has read all that the gate needs. That rules out a blind stop. */
    private boolean wasClusterRead;

    /** Whether the latest poll counted followers that cannot reach a node as in sync; see {@link LostFollowers}. */
    private boolean isFollowerRepair;

    private boolean isBlindStop;

    /** Whether the run's own login fails, through no fault of the nodes. That ends the wait, and is no reason for a blind stop. */
    private boolean isOwnLoginFailing;

    RevertCheck(RunContext context, Set<Integer> nodes) {
        this.context = context;
        this.nodes = nodes;
        this.preStopCheck = new PreStopCheck(context, new RecentPolls(context));
        this.waited = new Stopwatch(context.time());
    }

    /**
     * Waits until the nodes may be stopped, for at most the gate's timeout. Returns empty if they may, or else the reason.
     * {@code basisWithoutGate} is what the {@link StorageCheck} is told if the gate has not allowed the stop by the real ISRs.
     */
    Optional<String> awaitSafeStopOrObstacle(Basis basisWithoutGate) {
        if (nodes.stream().allMatch(node -> context.status(node).isStopped())) {
            return Optional.empty();
        } else if (context.plan().nodeIds().size() == 1) {
            // A cluster's only node has no other node to wait for.
            return storageObstacle(basisWithoutGate);
        }
        Optional<String> obstacle = context.poller()
                .until(
                        "a safe stop of failed nodes",
                        this::pollForObstacle,
                        found -> found.isEmpty()
                                || waited.hasLasted(context.settings().gateTimeout())
                                || context.signals().isAborted()
                                || isOwnLoginFailing)
                .last()
                .map(why -> "Could not restore " + Text.named("node", nodes) + ", because a stop is not safe: " + why)
                .or(() -> storageObstacle(isFollowerRepair || isBlindStop ? basisWithoutGate : Basis.GATE));
        reportWaitingFor("");
        if (obstacle.isEmpty() && isBlindStop) {
            context.tracker()
                    .warn(
                            "The cluster could not be read, so " + Text.named("node", nodes)
                                    + " will be stopped and restored without a check of the ISRs. Every other node is running.");
        } else if (obstacle.isEmpty() && isFollowerRepair) {
            LostFollowers.warnOfRepair(context, nodes);
        }
        return obstacle;
    }

    private Optional<String> storageObstacle(Basis basis) {
        return nodes.stream()
                .flatMap(node -> new StorageCheck(context, node).obstacleToStop(basis).stream())
                .findFirst();
    }

    /** Returns the gate's first objection. Returns empty if it has none, or if the conditions for a blind stop are met. */
    private Optional<String> pollForObstacle() {
        PreStopCheck.LastPoll lastPoll = preStopCheck.pollBeforeStop(nodes);
        isFollowerRepair = lastPoll.isRepair();
        List<GateReason> reasons = lastPoll.verdict().reasons();
        wasClusterRead |= reasons.stream().noneMatch(reason -> reason.kind() == GateReason.Kind.NOT_OBSERVED);
        isOwnLoginFailing = reasons.stream().map(GateReason::saw).anyMatch(Reasons::isOfFailedLogin)
                && new RunLogins(context).isClientSideFailure();
        boolean isOverdue = waited.hasLasted(WAIT_BEFORE_BLIND_STOP)
                || waited.hasLasted(context.settings().gateTimeout());
        // A blind stop: no poll has read the cluster in time, the failed nodes keep the client out and so may be the
        // cause, no other node is down, and the run's own login is not at fault.
        if (!wasClusterRead
                && isOverdue
                && areAllUnreachableBrokers()
                && areOtherNodesRunning()
                && !isOwnLoginFailing) {
            isBlindStop = true;
            return Optional.empty();
        }
        Optional<String> firstReason = reasons.stream().findFirst().map(GateReason::describe);
        firstReason.ifPresent(why -> reportWaitingFor("a safe stop of " + Text.named("node", nodes) + ": " + why));
        return firstReason;
    }

    private void reportWaitingFor(String what) {
        context.tracker().setControl(context.tracker().progress().control(), what);
    }

    /** Whether each of the nodes is a broker that does not answer the run's client, or denies it. */
    private boolean areAllUnreachableBrokers() {
        return nodes.stream()
                .allMatch(node -> context.plan().brokerIds().contains(node)
                        && (!context.gateway().answers(node, SignsOfLife.PROBE_TIMEOUT)
                                || context.gateway()
                                        .denial(node, SignsOfLife.PROBE_TIMEOUT)
                                        .isPresent()));
    }

    private boolean areOtherNodesRunning() {
        return context.plan().nodeIds().stream()
                .allMatch(node -> nodes.contains(node) || context.status(node).isRunning());
    }
}
