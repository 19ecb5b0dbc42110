// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.GateVerdict;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** One pass over the nodes: wave after wave, each behind the gate. */
public final class NodeRoller {
    private final RunContext context;
    private final Roll roll;
    private final RecentPolls polls;
    private final PreStopCheck preStop;
    private final Verifier verifier;
    private final String name;

    public NodeRoller(RunContext context, Roll roll, Verifier verifier) {
        this.context = context;
        this.roll = roll;
        this.polls = new RecentPolls(context);
        this.preStop = new PreStopCheck(context, polls);
        this.verifier = verifier;
        this.name = roll.purpose().name();
    }

    /** Runs the whole pass; a node that {@code skipped} names needs no turn. */
    public void run(Set<Integer> skipped) {
        Set<Integer> all = new TreeSet<>();
        roll.steps().forEach(step -> all.add(step.nodeId()));
        Set<Integer> done = new TreeSet<>(skipped);
        roll.steps().stream().filter(this::isDone).forEach(step -> done.add(step.nodeId()));
        context.tracker().begin(all, done);
        finishBegun(done);
        while (!done.containsAll(all)) {
            context.signals().safePoint(context.tracker());
            PreStopCheck.Admitted admitted = preStop.await(roll, done);
            Wave wave = admitted.wave();
            new VisibilityGuard(context).requireToStop(wave);
            if (take(wave, new Soak(context, roll, wave, admitted.state()))) {
                done.addAll(wave.nodeIds());
                awaitApproval(wave);
            }
        }
    }

    /** What is seen wins over what is written: a node that runs something else has not had its turn. */
    private boolean isDone(NodeStep step) {
        if (!context.journal().isDone(Action.TURN, turn(step))) {
            return false;
        }
        Optional<Boolean> same = context.lifecycle()
                .status(step.nodeId())
                .version()
                .map(found -> roll.version().map(found::equals).orElse(true));
        return same.orElse(true);
    }

    /** Nodes that an earlier coordinator began with are brought back before anything else; they may be down. */
    private void finishBegun(Set<Integer> done) {
        List<NodeStep> stopped = new ArrayList<>();
        List<NodeStep> back = new ArrayList<>();
        for (NodeStep step : roll.steps()) {
            if (done.contains(step.nodeId()) || !context.journal().isIntended(Action.STOP, turn(step))) {
                continue;
            }
            NodeStatus status = context.lifecycle().status(step.nodeId());
            if (status.state() == ProcessState.UNKNOWN) {
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        "An earlier coordinator began with node " + step.nodeId() + ", and now " + status.describe()
                                + ". Nothing may be started while that is not known. Make it known, and start the same"
                                + " plan again.");
            }
            if (status.isStopped()) {
                stopped.add(step);
            } else if (isStartedSince(step, status)) {
                back.add(step);
            }
            // Else it was never stopped, or somebody started it as it was: its turn begins again, behind the gate.
        }
        if (stopped.isEmpty() && back.isEmpty()) {
            return;
        }
        context.tracker()
                .note("Going on with nodes that were begun: stopped " + ids(stopped) + ", started " + ids(back));
        List<NodeStep> both = new ArrayList<>(stopped);
        both.addAll(back);
        Instant began = context.time().now();
        context.settings()
                .runner()
                .all(stopped.stream()
                        .<Runnable>map(step -> new NodeRestart(context, roll, step.nodeId())::perform)
                        .toList());
        comeBack(both, began, led -> {});
        done.addAll(ids(both));
    }

    private boolean isStartedSince(NodeStep step, NodeStatus status) {
        String stopped = context.journal()
                .intent(Action.STOP, turn(step))
                .map(values -> values.getOrDefault("startId", ""))
                .orElse("");
        // An install that somebody undid since, or a binary that the node was put back to, is not what this roll wants.
        boolean isWanted = roll.version().isEmpty()
                || status.version().isEmpty()
                || status.version().equals(roll.version());
        return !status.startId().equals(Optional.of(stopped))
                && context.journal().isDone(Action.SWAP, turn(step))
                && isWanted;
    }

    /** Returns false if it turned out at the last moment that the wave may not be stopped. */
    private boolean take(Wave wave, Soak soak) {
        wave.steps().forEach(step -> context.tracker().node(step.nodeId(), NodeStage.SELECTED, ""));
        wave.steps().forEach(step -> new NodeRestart(context, roll, step.nodeId()).intend());
        PreStopCheck.LastPoll look = preStop.check(wave.nodeIds());
        GateVerdict verdict = look.verdict();
        context.journal().gate(name + "/" + wave.nodeIds(), verdict.describe());
        if (!verdict.isSafe()) {
            wave.steps().forEach(step -> context.tracker().node(step.nodeId(), NodeStage.WAITING, verdict.describe()));
            return false;
        }
        Instant began = context.time().now();
        context.settings()
                .runner()
                .all(wave.steps().stream()
                        .map(step -> new NodeRestart(context, roll, step.nodeId(), look.exit()))
                        .<Runnable>map(turn -> turn::perform)
                        .toList());
        comeBack(wave.steps(), began, soak::await);
        return true;
    }

    private void comeBack(List<NodeStep> steps, Instant began, Consumer<Set<TopicPartition>> soak) {
        Instant started = context.time().now();
        ClusterState state;
        try {
            state = new NodeReadiness(context, roll, verifier.outOfSyncBefore(), polls).await(steps);
        } catch (NodeReadiness.NodeCrashedException crashed) {
            throw new NodeRevert(context, verifier.outOfSyncBefore()).of(roll, crashed);
        }
        Instant back = context.time().now();
        steps.forEach(step -> context.tracker().node(step.nodeId(), NodeStage.LEADERS_RETURNING, ""));
        Set<TopicPartition> led = new PreferredLeaderElection(context, polls).await(ids(steps), state);
        steps.forEach(step -> context.tracker().node(step.nodeId(), NodeStage.COOLING_DOWN, ""));
        context.signals().waitFor(context.settings().pauses().coolDown());
        soak.accept(led);
        steps.forEach(this::warnOfErrors);
        verifier.afterWave();
        steps.forEach(this::refuseIfEnded);
        Instant end = context.time().now();
        for (NodeStep step : steps) {
            context.journal().done(Action.TURN, turn(step), Map.of());
            context.tracker().node(step.nodeId(), NodeStage.DONE, "");
            context.tracker()
                    .timing(new NodeTiming(
                            step.nodeId(),
                            name,
                            began,
                            Duration.between(began, started),
                            Duration.between(started, back),
                            Duration.between(back, end)));
        }
    }

    /** A node may end as soon as it has to lead. Kafka needs a session to notice, and by then the next one would be down. */
    private void refuseIfEnded(NodeStep step) {
        NodeStatus status = context.lifecycle().status(step.nodeId());
        if (status.isStopped()) {
            context.tracker().node(step.nodeId(), NodeStage.FAILED, status.describe());
            String why = "Node " + step.nodeId() + " was back in sync, and then ended by itself. "
                    + ServerLog.explain(context.lifecycle(), step.nodeId());
            throw new NodeRevert(context, verifier.outOfSyncBefore())
                    .of(roll, new NodeReadiness.NodeCrashedException(step, why));
        }
    }

    private void warnOfErrors(NodeStep step) {
        Observed<List<String>> errors = context.lifecycle().loggedErrors(step.nodeId());
        errors.orElse(List.of()).stream()
                .filter(line -> line.contains("Invalid version") || line.contains("SchemaException"))
                .findFirst()
                .ifPresent(line -> context.tracker().warn("Node " + step.nodeId() + " logged: " + line));
    }

    private void awaitApproval(Wave wave) {
        if (wave.kind() != Wave.Kind.CANARY) {
            return;
        }
        String of = name + "/" + wave.role();
        if (context.settings().pauses().approval() == RunSettings.Approval.NEEDED
                && !context.journal().isApproved(of)) {
            context.signals().awaitApproval(context.tracker(), "the first " + wave.role() + ", node " + wave.nodeIds());
            context.journal().approved(of);
        }
    }

    private String turn(NodeStep step) {
        return RunJournal.restartKey(name, step.nodeId());
    }

    private static Set<Integer> ids(List<NodeStep> steps) {
        Set<Integer> ids = new TreeSet<>();
        steps.forEach(step -> ids.add(step.nodeId()));
        return ids;
    }
}
