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
 * Whether failed nodes that still run may be stopped to restore them. The gate decides, as for every stop. If the nodes keep the run's
 * client out and the cluster cannot be read without them, it is enough that the lifecycle reports every other node as running. In each case
 * they must also pass the {@link StorageCheck}.
 */
final class RevertCheck {
    /** How long the other brokers get to describe the cluster. */
    private static final Duration UNREADABLE = Duration.ofSeconds(20);

    private final RunContext context;
    private final Set<Integer> nodes;
    private final PreStopCheck preStop;
    private final Stopwatch waited;
    private boolean wasRead;
    private boolean isRepair;
    private boolean isBlind;

    /** The run's own login fails, and is not waited for any longer. That is no reason for a blind stop. */
    private boolean lacksLogin;

    RevertCheck(RunContext context, Set<Integer> nodes) {
        this.context = context;
        this.nodes = nodes;
        this.preStop = new PreStopCheck(context, new RecentPolls(context));
        this.waited = new Stopwatch(context.time());
    }

    /** Waits for at most the gate's timeout, and returns why they may not. {@code bypass} is the basis of a stop that the gate cannot judge. */
    Optional<String> obstacle(Basis bypass) {
        if (nodes.stream().allMatch(node -> context.status(node).isStopped())) {
            return Optional.empty();
        } else if (context.plan().nodeIds().size() == 1) {
            return storage(bypass);
        }
        Optional<String> obstacle = context.poller()
                .until(
                        "a safe stop of failed nodes",
                        this::poll,
                        found -> found.isEmpty()
                                || waited.hasLasted(context.settings().gateTimeout())
                                || context.signals().isAborted()
                                || lacksLogin)
                .last()
                .map(why -> "Could not restore " + Text.named("node", nodes) + ", because a stop is not safe: " + why)
                .or(() -> storage(isRepair || isBlind ? bypass : Basis.GATE));
        waitingFor("");
        if (obstacle.isEmpty() && isBlind) {
            context.tracker()
                    .warn(
                            "The cluster could not be read, so " + Text.named("node", nodes)
                                    + " will be stopped and restored without a check of the ISRs. Every other node is running.");
        } else if (obstacle.isEmpty() && isRepair) {
            LostFollowers.warnOfRepair(context, nodes);
        }
        return obstacle;
    }

    private Optional<String> storage(Basis basis) {
        return nodes.stream()
                .flatMap(node -> new StorageCheck(context, node).obstacle(basis).stream())
                .findFirst();
    }

    private Optional<String> poll() {
        PreStopCheck.LastPoll last = preStop.check(nodes);
        isRepair = last.isRepair();
        List<GateReason> reasons = last.verdict().reasons();
        wasRead |= reasons.stream().noneMatch(reason -> reason.kind() == GateReason.Kind.NOT_OBSERVED);
        lacksLogin = reasons.stream().map(GateReason::saw).anyMatch(Reasons::isOfFailedLogin)
                && new RunLogins(context).isOwnFailure();
        boolean isOverdue = waited.hasLasted(UNREADABLE)
                || waited.hasLasted(context.settings().gateTimeout());
        if (!wasRead && isOverdue && areUnreachable() && othersRun() && !lacksLogin) {
            isBlind = true;
            return Optional.empty();
        }
        Optional<String> first = reasons.stream().findFirst().map(GateReason::describe);
        first.ifPresent(why -> waitingFor("a safe stop of " + Text.named("node", nodes) + ": " + why));
        return first;
    }

    private void waitingFor(String what) {
        context.tracker().control(context.tracker().progress().control(), what);
    }

    private boolean areUnreachable() {
        return nodes.stream()
                .allMatch(node -> context.plan().brokerIds().contains(node)
                        && (!context.gateway().answers(node, SignsOfLife.PROBE)
                                || context.gateway()
                                        .denial(node, SignsOfLife.PROBE)
                                        .isPresent()));
    }

    private boolean othersRun() {
        return context.plan().nodeIds().stream()
                .allMatch(node -> nodes.contains(node) || context.status(node).isRunning());
    }
}
