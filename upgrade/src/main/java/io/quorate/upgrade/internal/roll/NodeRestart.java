// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.claim.HeldClaim;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.journal.JournalException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/**
 * Stops one node, updates it and starts it. Each step is journaled before and after, and can be repeated. Whatever fails after the stop,
 * the node is started again. Whether the stop is safe was decided before.
 */
final class NodeRestart {
    private static final int STATUS_ATTEMPTS = 3;

    private final RunContext context;
    private final BrokerLifecycle lifecycle;
    private final Roll roll;
    private final int nodeId;
    private final String key;
    private final PostStopCheck postStop;
    private final HeldClaim claim;
    private final HostWait host;

    NodeRestart(RunContext context, Roll roll, int nodeId) {
        this(context, roll, nodeId, PostStopCheck.open(context), HeldClaim.none());
    }

    NodeRestart(RunContext context, Roll roll, int nodeId, PostStopCheck postStop, HeldClaim claim) {
        this.claim = claim;
        this.host = new HostWait(context, nodeId);
        this.context = context;
        this.postStop = postStop;
        this.lifecycle = context.lifecycle();
        this.roll = roll;
        this.nodeId = nodeId;
        this.key = RunJournal.restartKey(roll.purpose().name(), nodeId);
    }

    /** Ends the run unless the node is known to be running or stopped: two processes on one log dir destroy it. */
    static NodeStatus knownStatus(RunContext context, int nodeId) {
        NodeStatus status = context.signals()
                .poller((polls, elapsed) -> context.settings().polling().longest())
                .maxPolls(STATUS_ATTEMPTS)
                .until(
                        "the status of a node",
                        () -> context.status(nodeId),
                        found -> found.state() != ProcessState.UNKNOWN)
                .last();
        if (status.state() == ProcessState.UNKNOWN) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "Could not determine whether node " + nodeId + " is running (" + status.describe()
                            + "), so it was neither stopped nor started. Fix the lifecycle's access to it, then repeat the call.");
        }
        return status;
    }

    /** Records which process is going to be stopped. */
    void intend() {
        intend(Map.of());
    }

    void intend(Map<String, String> marks) {
        NodeStatus status = knownStatus(context, nodeId);
        context.update().prepare(context, nodeId, roll);
        Map<String, String> values = new TreeMap<>(marks);
        values.put("startId", status.startId().orElse(""));
        if (status.isRunning() && new Denials(context, roll).isAdmittedBeforeNewSettings(nodeId)) {
            values.put(Denials.ADMITTED, "true");
        }
        context.journal().intend(Action.STOP, key, values);
    }

    void perform() {
        try {
            if (lifecycle.swapOrder() == SwapOrder.INSTALL_STOP_START) {
                update();
                stop();
                context.journal().done(Action.STOP, key, Map.of());
            } else {
                stop();
                whileStopped();
            }
            start();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            throw failed(e);
        }
    }

    private void stop() {
        NodeStatus status = knownStatus(context, nodeId);
        if (status.isStopped()) {
            return;
        }
        String startId = context.journal()
                .intent(Action.STOP, key)
                .map(values -> values.getOrDefault("startId", ""))
                .filter(recorded -> !recorded.isEmpty())
                .orElse(status.startId().orElse(""));
        RunClaims.require(claim);
        context.tracker().node(nodeId, NodeStage.STOPPING, "");
        Optional<LifecycleException> failure = NodeStop.perform(context, nodeId, startId, this::mayStillStop);
        if (failure.isPresent()) {
            context.tracker().failed(nodeId, "did not stop");
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "Node " + nodeId + " did not stop: " + failure.get().getMessage(),
                            "If it is still shutting down, it will stay down until you repeat the call, which starts it."));
        }
    }

    /** The cluster may have changed during an outage. The node may be shutting down, so a refusal must not end the run yet. */
    private boolean mayStillStop() {
        try {
            RunClaims.require(claim);
            PreStopCheck.LastPoll last = new PreStopCheck(context, new RecentPolls(context)).check(Set.of(nodeId));
            return last.verdict().isSafe()
                    && !last.isRepair()
                    && new StorageCheck(context, nodeId)
                            .obstacle(StorageCheck.Basis.GATE)
                            .isEmpty();
        } catch (RunStoppedException e) {
            return false;
        }
    }

    /** A failed install or a full disk under the journal must not keep the node down. */
    private void whileStopped() {
        try {
            context.journal().done(Action.STOP, key, Map.of());
            startUnchangedIfUnsafe();
            requireStillStopped();
            update();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException | JournalException | KafkaException e) {
            startAfter(e);
            throw e;
        }
    }

    private void startAfter(RuntimeException failure) {
        context.tracker().failed(nodeId, String.valueOf(failure.getMessage()));
        host.start();
        context.tracker()
                .warn("Node " + nodeId + " was started again after an error. Check that it rejoins the cluster.");
    }

    /** What went offline with the node comes back soonest with the binaries that are known to work. */
    private void startUnchangedIfUnsafe() {
        Optional<PostStopCheck.Loss> lost = postStop.lost(nodeId);
        if (lost.isEmpty()) {
            return;
        }
        context.journal().gate(key + "/exit", lost.get().cause());
        start();
        context.tracker()
                .failed(nodeId, "started again unchanged, because " + lost.get().cause());
        throw new RunStoppedException(
                Outcome.BLOCKED,
                List.of(
                        Reasons.concat(
                                "Node " + nodeId + " was started again unchanged, right after its stop, because ",
                                lost.get().cause(),
                                "."),
                        "Its release and settings are the same as before. "
                                + lost.get().remedy()));
    }

    /** A process that a supervisor has started meanwhile would not read the update, and would still count as restarted. */
    private void requireStillStopped() {
        boolean changesNothing = roll.purpose() == Roll.Purpose.RESTART
                && context.plan().change(roll, nodeId).isEmpty();
        if (!changesNothing && host.status().isRunning()) {
            context.tracker().failed(nodeId, "was started outside this run");
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "Node " + nodeId + " was running again before it could be updated, so nothing was changed on it."
                            + " Turn off automatic restarts (Restart=no in systemd), then repeat the call.");
        }
    }

    private void update() {
        context.tracker().node(nodeId, NodeStage.SWAPPING, "");
        // A resumed restart has not been through intend() with this plan.
        context.update().prepare(context, nodeId, roll);
        context.journal().intend(Action.SWAP, key, Map.of());
        new NextStartCheck(context, roll).keepRelease(nodeId);
        context.update().apply(context, nodeId, roll);
        context.journal().done(Action.SWAP, key, Map.of());
    }

    void start() {
        context.tracker().node(nodeId, NodeStage.STARTING, "");
        try {
            context.journal().intend(Action.START, key, Map.of());
        } catch (JournalException e) {
            startAfter(e);
            throw e;
        }
        host.start();
        context.journal().done(Action.START, key, Map.of());
    }

    /** Some lifecycles notice that the new process exits at once. That is the same failure as a later crash. */
    private RuntimeException failed(LifecycleException e) {
        NodeStatus status = lifecycle.status(nodeId);
        context.tracker().failed(nodeId, status.describe());
        List<String> reasons = new ArrayList<>();
        reasons.add("Could not restart node " + nodeId + ": " + e.getMessage());
        reasons.add("Status of " + status.describe() + ".");
        if (status.isStopped()) {
            reasons.add(ServerLog.explain(lifecycle, nodeId));
            if (context.journal().isDone(Action.SWAP, key)) {
                return new NodeFailedException(
                        roll.steps().stream()
                                .filter(step -> step.nodeId() == nodeId)
                                .toList(),
                        reasons);
            }
        }
        reasons.add("Fix the cause and " + context.nextCalls());
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }
}
