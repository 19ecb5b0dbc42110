// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.version.DetectedVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Waits until the nodes of a wave are back, for several looks in a row. */
final class NodeReadiness {
    /** {@code BrokerState} while a broker recovers its logs after an unclean stop: that may take long, and ends. */
    private static final double RECOVERY = 2;

    private final RunContext context;
    private final Roll roll;
    private final ReadinessCriteria rejoining;
    private final RecentPolls polls;
    private final Map<Integer, Integer> crashes = new HashMap<>();

    NodeReadiness(RunContext context, Roll roll, Set<String> outOfSyncBefore, RecentPolls polls) {
        this.polls = polls;
        this.context = context;
        this.roll = roll;
        this.rejoining = new ReadinessCriteria(context.plan().era(), outOfSyncBefore);
    }

    /** Returns the last look. The lifecycle is asked seldom, since each question may be a login on the node's host. */
    ClusterState await(List<NodeStep> steps) {
        steps.forEach(step -> context.tracker().node(step.nodeId(), NodeStage.REJOINING, ""));
        Progress progress = new Progress();
        return context.signals()
                .poller((polls, elapsed) -> context.settings().polling().pauseAfter(progress.waited.elapsed()))
                .until("nodes to rejoin", () -> progress.poll(steps), Optional::isPresent)
                .last()
                .orElseThrow();
    }

    /** What the polls of one wait have shown so far. */
    private final class Progress {
        private final Stopwatch waited = new Stopwatch(context.time());
        private final Stopwatch processCheck = new Stopwatch(context.time());
        private final Stopwatch recoveryCheck = new Stopwatch(context.time());
        private NodeLiveness signs = new NodeLiveness(context);
        private int agreed;

        Optional<ClusterState> poll(List<NodeStep> steps) {
            PollSettings polling = context.settings().polling();
            Duration timeout = context.settings().timeouts().node();
            Poll look;
            try {
                look = look(steps, signs);
            } catch (RunStoppedException denied) {
                // A node that has crashed is still restarted, or rolled back, before the run ends.
                if (restartCrashed(steps)) {
                    signs = new NodeLiveness(context);
                    agreed = 0;
                    return Optional.empty();
                }
                throw denied;
            }
            agreed = look.missing().isEmpty() ? agreed + 1 : 0;
            boolean isBack = agreed >= polling.agreeing();
            if ((isBack || processCheck.isDue(polling.longest())) && restartCrashed(steps)) {
                signs = new NodeLiveness(context);
                agreed = 0;
            } else if (isBack) {
                refuseOtherRelease(steps);
                return look.state();
            } else if (agreed > 0
                    || (recoveryCheck.isDue(timeout.dividedBy(10))
                            && steps.stream().anyMatch(NodeReadiness.this::isRecovering))) {
                waited.restart();
            } else if (waited.hasLasted(timeout)) {
                throw late(steps, look.missing());
            }
            return Optional.empty();
        }
    }

    /** What the nodes lack. Partitions are not read until every node is alive. */
    private record Poll(Optional<ClusterState> state, List<String> missing) {}

    private Poll look(List<NodeStep> steps, NodeLiveness signs) {
        try {
            List<String> silent =
                    missing(steps, step -> signs.missing(step).stream().toList());
            if (!silent.isEmpty()) {
                return new Poll(Optional.empty(), silent);
            }
            ClusterState state = polls.observe();
            return new Poll(Optional.of(state), missing(steps, step -> rejoining.missing(state, step)));
        } catch (ClusterObservationException e) {
            RunStoppedException.ifDenied(List.of(e.gap()));
            return new Poll(Optional.empty(), List.of(e.gap().describe()));
        }
    }

    private List<String> missing(List<NodeStep> steps, Function<NodeStep, List<String>> check) {
        List<String> missing = new ArrayList<>();
        for (NodeStep step : steps) {
            List<String> own = check.apply(step);
            own.stream().findFirst().ifPresent(first -> context.tracker()
                    .node(step.nodeId(), NodeStage.REJOINING, first));
            missing.addAll(own);
        }
        return missing;
    }

    private boolean restartCrashed(List<NodeStep> steps) {
        boolean any = false;
        for (NodeStep step : steps) {
            NodeStatus status = context.lifecycle().status(step.nodeId());
            if (status.isStopped()) {
                crashed(step, status);
                any = true;
            }
        }
        return any;
    }

    /** Once may be chance; twice is the release or its configuration. */
    private void crashed(NodeStep step, NodeStatus status) {
        int times = crashes.merge(step.nodeId(), 1, Integer::sum);
        String how = status.describe();
        String why = ServerLog.explain(context.lifecycle(), step.nodeId());
        if (times == 1) {
            context.tracker()
                    .warn("Node " + step.nodeId() + " ended by itself and is started once more: " + how + ". " + why);
            try {
                new NodeRestart(context, roll, step.nodeId()).start();
            } catch (FencedException e) {
                throw new RunStoppedException(Outcome.FENCED, String.valueOf(e.getMessage()));
            } catch (LifecycleException e) {
                context.tracker().warn(String.valueOf(e.getMessage()));
            }
            context.tracker().node(step.nodeId(), NodeStage.REJOINING, how);
            return;
        }
        context.tracker().node(step.nodeId(), NodeStage.FAILED, how);
        throw new NodeCrashedException(
                step,
                "Node " + step.nodeId() + " ended by itself " + times + " times after its start: " + how + ". " + why);
    }

    private boolean isRecovering(NodeStep step) {
        return context.lifecycle()
                .metric(step.nodeId(), "kafka.server:type=KafkaServer,name=BrokerState", "Value")
                .value()
                .filter(state -> state == RECOVERY)
                .isPresent();
    }

    private RunStoppedException late(List<NodeStep> steps, List<String> missing) {
        steps.forEach(step -> context.tracker().node(step.nodeId(), NodeStage.FAILED, missing.get(0)));
        List<String> reasons = new ArrayList<>();
        reasons.add("Not back within " + context.settings().timeouts().node() + " after the start: nodes "
                + steps.stream().map(step -> String.valueOf(step.nodeId())).collect(Collectors.joining(", ")) + ".");
        missing.stream().limit(10).forEach(what -> reasons.add(what + "."));
        steps.forEach(step ->
                reasons.add("Now " + context.lifecycle().status(step.nodeId()).describe() + ". "
                        + ServerLog.explain(context.lifecycle(), step.nodeId())));
        reasons.add("No other node is touched. Fix the cause and start the same plan again, or roll back.");
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }

    /** A node that runs something else than was installed was not upgraded, whatever its files say. */
    private void refuseOtherRelease(List<NodeStep> steps) {
        if (roll.version().isEmpty()) {
            return;
        }
        Set<Integer> ids = steps.stream().map(NodeStep::nodeId).collect(Collectors.toSet());
        Map<Integer, DetectedVersion> seen = context.gateway().versions(ids);
        for (NodeStep step : steps) {
            Optional<String> other = Optional.ofNullable(seen.get(step.nodeId()))
                    .filter(found -> found.line().isPresent()
                            && !found.line().equals(roll.version().map(to -> to.line())))
                    .map(DetectedVersion::describe)
                    .or(() -> context.lifecycle()
                            .status(step.nodeId())
                            .version()
                            .filter(found -> !found.equals(roll.version().get()))
                            .map(Object::toString));
            if (other.isPresent()) {
                context.tracker().node(step.nodeId(), NodeStage.FAILED, "runs " + other.get());
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        "Node " + step.nodeId() + " is back and runs " + other.get() + ", not "
                                + roll.version().get() + ". Look at what its lifecycle installs and starts.");
            }
        }
    }

    /** A node that cannot run what was installed on it. */
    static final class NodeCrashedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient NodeStep step;

        NodeCrashedException(NodeStep step, String message) {
            super(message);
            this.step = step;
        }

        NodeStep step() {
            return step;
        }
    }
}
