// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.claim.HeldClaim;
import io.quorate.error.JournalException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.NodeHistory;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RestartRecorder;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.state.NodeStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/**
 * Stops one node, updates it (installs the release and applies the settings), and starts it. {@link NodeRoller} calls it for each node of a
 * wave, and {@link NodeRevert} calls it with the roll that undoes the change. The caller has decided that the stop is safe, and checks
 * afterwards that the node rejoins.
 *
 * <p>The journal gets an intent before each of the actions {@code STOP}, {@code SWAP} (the update) and {@code START}, and a result after
 * it. Each action can be repeated, so a run that was killed in between can be resumed. If a call of the lifecycle, a request to Kafka or a
 * write to the journal fails between the stop and the start, the node is still started, because the run would otherwise end with the node
 * down. The node can stay down in these cases:
 *
 * <ul>
 *   <li>The stop is reported as failed, and the process exits later.
 *   <li>The node's host stays unreachable (see {@link HostWait}), or the start itself fails.
 *   <li>Another coordinator has taken over, so this one must leave the node alone.
 *   <li>The {@link StartCheck} finds that the node's file would delete records or let somebody in.
 *   <li>A {@link RestoredFile} could not be corrected, and a start with that file could delete records.
 *   <li>Any other exception ends the restart, such as a bug in a lifecycle.
 * </ul>
 */
final class NodeRestart {
    private static final int STATUS_ATTEMPTS = 3;

    private final RunContext context;
    private final BrokerLifecycle lifecycle;
    private final Roll roll;
    private final int nodeId;
    private final RestartRecorder recorder;
    private final PostStopCheck postStopCheck;
    private final HeldClaim claim;
    private final HostWait hostWait;

    /** Whether the file that the node starts with has been judged, so that the {@link StartCheck} need not read it. */
    private boolean isStartJudged;

    /** For a restart without a check after the stop and without a claim to verify, or only to record an intent or to start the node. */
    NodeRestart(RunContext context, Roll roll, int nodeId) {
        this(context, roll, nodeId, PostStopCheck.disabled(context), HeldClaim.none());
    }

    NodeRestart(RunContext context, Roll roll, int nodeId, PostStopCheck postStopCheck, HeldClaim claim) {
        this.claim = claim;
        this.hostWait = new HostWait(context, nodeId);
        this.context = context;
        this.postStopCheck = postStopCheck;
        this.lifecycle = context.lifecycle();
        this.roll = roll;
        this.nodeId = nodeId;
        this.recorder = context.journal().recorderOf(roll.purpose(), nodeId);
    }

    /**
     * Returns the node's status, and ends the run if it is still unknown after a few attempts. Such a node must not be taken for stopped:
     * if it runs, it would be updated without a stop, and a second process would fail, because Kafka locks its log dirs.
     */
    static NodeStatus requireKnownStatus(RunContext context, int nodeId) {
        NodeStatus status = context.signals()
                .poller((polls, elapsed) -> context.settings().polling().longestPause())
                .maxPolls(STATUS_ATTEMPTS)
                .until(
                        "the status of a node",
                        () -> context.status(nodeId),
                        found -> found.state() != ProcessState.UNKNOWN)
                .last();
        if (status.state() == ProcessState.UNKNOWN) {
            throw RunStoppedException.blockedAt(
                    nodeId,
                    Problem.Kind.UNREACHABLE,
                    "Could not determine whether node " + nodeId + " is running (" + status.describe()
                            + "), so it was neither stopped nor started. Fix the lifecycle's access to it, then repeat the call.");
        }
        return status;
    }

    /**
     * Saves what a revert would need, and journals the intent to stop the node's current process, which its start id identifies. From then
     * on the node counts as interrupted, until its restart is recorded as done.
     */
    void recordStopIntent() {
        recordStopIntent(Map.of());
    }

    /** Like {@link #recordStopIntent()}, and stores {@code extraValues} in the intent. */
    void recordStopIntent(Map<String, String> extraValues) {
        NodeStatus status = requireKnownStatus(context, nodeId);
        context.nodeUpdate().prepareUndo(context, nodeId, roll);
        Map<String, String> values = new TreeMap<>(extraValues);
        NodeHistory history = context.journal().node(nodeId);
        if (status.isStopped() && (!history.isInterrupted() || history.isRestartOfNodeFoundDown())) {
            values.put(Restart.FOUND_DOWN, "true");
        }
        if (status.isRunning() && new AuthorizerLockout(context, roll).allowsProbeBeforeStop(nodeId)) {
            values.put(AuthorizerLockout.ALLOWED_BEFORE_STOP, "true");
        }
        recorder.recordStopIntent(status.startId().orElse(""), values);
    }

    /** Restarts the node, whose stop intent must be in the journal. A node that is down already is only updated and started. */
    void stopUpdateAndStart() {
        try {
            // A platform such as Kubernetes starts a new process as soon as the old one stops. The update must then be
            // staged first, and there is no moment for the check after the stop.
            if (lifecycle.swapOrder() == SwapOrder.INSTALL_STOP_START) {
                update();
                stop(this::requireSafeStartAfterUpdate);
                recorder.recordStopped();
            } else {
                boolean wasRunning = stop(() -> {});
                checkAndUpdateStoppedNode();
                isStartJudged = wasRunning && isJudgedBeforeStop();
            }
            start();
        } catch (FencedException e) {
            // Another coordinator has taken over, so this one must leave the node alone.
            throw e;
        } catch (LifecycleException e) {
            throw reportLifecycleFailure(e);
        }
    }

    private Restart journaledRestart() {
        return context.journal().node(nodeId).restart(roll.purpose());
    }

    /** Stops the node, whose stop intent must be in the journal, and does not start it. The next call finds it interrupted. */
    void stopAndLeaveDown() {
        context.tracker().markFailed(nodeId, "must be stopped");
        context.tracker().setNodeStage(nodeId, NodeStage.WAITING, "");
        stop(() -> {});
        recorder.recordStopped();
    }

    /** The {@link NextStartCheck} knows what a forward update writes, but can only predict what an undo puts back. */
    private boolean isJudgedBeforeStop() {
        return !context.nodeUpdate().isUndoRoll(roll);
    }

    /** For a running node whose stop is also its start. */
    private void requireSafeStartAfterUpdate() {
        isStartJudged = isJudgedBeforeStop();
        requireSafeStart(List.of());
    }

    /** Ends the run, with {@code earlierReasons} first, if the start would delete records or let somebody in. */
    private void requireSafeStart(List<String> earlierReasons) {
        List<String> obstacles = isStartJudged ? List.of() : new StartCheck(context, roll, nodeId).obstaclesToStart();
        if (!obstacles.isEmpty()) {
            context.tracker().markFailed(nodeId, "not started, because it would delete records or let somebody in");
            List<String> reasons = new ArrayList<>(earlierReasons);
            reasons.addAll(obstacles);
            throw new StartRefusedException(
                    Set.of(nodeId), List.of(RunProblems.of(Problem.Kind.UNSAFE, RunProblems.node(nodeId), reasons)));
        }
        isStartJudged = true;
    }

    /** Returns false if the node was down already. Otherwise {@code lastCheck} runs first, and may end the run. */
    private boolean stop(Runnable lastCheck) {
        NodeStatus status = requireKnownStatus(context, nodeId);
        if (status.isStopped()) {
            return false;
        }
        lastCheck.run();
        // Name the process that the intent recorded, and not one that has been started since.
        String startId = journaledRestart()
                .startIdToStop()
                .filter(recorded -> !recorded.isEmpty())
                .orElse(status.startId().orElse(""));
        RunClaims.requireHeld(claim);
        context.tracker().setNodeStage(nodeId, NodeStage.STOPPING, "");
        Optional<LifecycleException> failure =
                NodeStop.stopAndAwaitExit(context, nodeId, startId, this::isStopStillSafe);
        if (failure.isPresent()) {
            context.tracker().markFailed(nodeId, "did not stop");
            throw RunStoppedException.blockedAt(
                    nodeId,
                    Problem.Kind.OUTCOME_UNKNOWN,
                    List.of(
                            "Node " + nodeId + " did not stop: " + failure.get().getMessage(),
                            "If it is still shutting down, it will stay down until you repeat the call, which starts it."));
        }
        return true;
    }

    /**
     * Decides whether a stop may be sent again after a wait or an outage of the host, during which the cluster may have changed. A refusal returns
     * false and does not end the run yet, because the first stop may have arrived and the node may be shutting down.
     */
    private boolean isStopStillSafe() {
        try {
            RunClaims.requireHeld(claim);
            PreStopCheck.LastPoll lastPoll = new PreStopCheck(
                            context,
                            new RecentPolls(
                                    context.gateway(), context.settings().polling(), context.time()))
                    .pollBeforeStop(Set.of(nodeId));
            return lastPoll.verdict().isSafe()
                    && !lastPoll.isRepair()
                    && new StorageCheck(context, nodeId)
                            .obstacleToStop(StorageCheck.Basis.GATE)
                            .isEmpty();
        } catch (RunStoppedException _) {
            return false;
        }
    }

    /**
     * Does everything between the stop and the start. If an install fails or the journal's disk is full, it starts the node before it
     * rethrows the error, so that the node does not stay down.
     */
    private void checkAndUpdateStoppedNode() {
        try {
            recorder.recordStopped();
            startUnchangedIfUnsafe();
            requireStillStopped();
            update();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException | JournalException | KafkaException e) {
            startAfterError(e);
            throw e;
        }
    }

    /** Starts the node without a journal entry, because the journal may be what failed. */
    private void startAfterError(RuntimeException failure) {
        context.tracker().markFailed(nodeId, String.valueOf(failure.getMessage()));
        requireSafeStart(List.of("Could not restart node " + nodeId + ": " + failure.getMessage()));
        hostWait.startWithRetries();
        context.tracker()
                .warn("Node " + nodeId + " was started again after an error. Check that it rejoins the cluster.");
    }

    /**
     * Starts the node without its update and ends the run, if the {@link PostStopCheck} objects to the stop. Partitions or a quorum that
     * went offline with the node return soonest with the release and settings that are known to work.
     */
    private void startUnchangedIfUnsafe() {
        Optional<PostStopCheck.Loss> loss = postStopCheck.pollForLoss(nodeId);
        if (loss.isEmpty()) {
            return;
        }
        recorder.recordObjectionAfterExit(loss.get().cause());
        requireSafeStart(List.of(
                "Node " + nodeId + " is needed at once, because " + loss.get().cause() + "."));
        start();
        context.tracker()
                .markFailed(
                        nodeId, "started again unchanged, because " + loss.get().cause());
        throw RunStoppedException.blockedBy(
                        loss.get().problem(),
                        List.of(
                                "Node " + nodeId + " was started again unchanged, right after its stop, because "
                                        + loss.get().cause() + ".",
                                "Its release and settings are the same as before. "
                                        + loss.get().remedy()))
                .asFailedRead();
    }

    /**
     * Ends the run if a supervisor has started the node since its stop. That process would not read the update, and would still count as
     * restarted. It does no harm in a restart that changes nothing.
     */
    private void requireStillStopped() {
        boolean changesNothing = roll.purpose() == Roll.Purpose.RESTART
                && context.plan().change(roll, nodeId).isEmpty();
        if (!changesNothing && hostWait.awaitKnownStatus().isRunning()) {
            context.tracker().markFailed(nodeId, "was started outside this run");
            throw RunStoppedException.blockedAt(
                    nodeId,
                    Problem.Kind.CONFLICT,
                    "Node " + nodeId + " was running again before it could be updated, so nothing was changed on it."
                            + " Turn off automatic restarts (Restart=no in systemd), then repeat the call.");
        }
    }

    private void update() {
        context.tracker().setNodeStage(nodeId, NodeStage.SWAPPING, "");
        // Record again what an undo needs, because a resumed restart has not been through recordStopIntent() with this
        // plan.
        context.nodeUpdate().prepareUndo(context, nodeId, roll);
        recorder.recordUpdateIntent();
        new NextStartCheck(context, roll).reinstallRunningReleaseIfNeeded(nodeId);
        context.nodeUpdate().apply(context, nodeId, roll);
        recorder.recordUpdated();
    }

    /**
     * Starts the node unless the {@link StartCheck} objects, even if the intent cannot be journaled. {@link NodeReadiness} also calls this after
     * a new process's first crash.
     */
    void start() {
        requireSafeStart(List.of());
        context.tracker().setNodeStage(nodeId, NodeStage.STARTING, "");
        try {
            recorder.recordStartIntent();
        } catch (JournalException e) {
            startAfterError(e);
            throw e;
        }
        hostWait.startWithRetries();
        recorder.recordStarted();
    }

    /**
     * Marks the node as failed, and returns the exception to throw. A node that is down with its update complete gets a
     * {@link NodeFailedException}, and so a revert: some lifecycles notice that the new process exits at once, which is the same failure as
     * a later crash. Any other error blocks the run without a revert.
     */
    private RuntimeException reportLifecycleFailure(LifecycleException e) {
        NodeStatus status = lifecycle.status(nodeId);
        context.tracker().markFailed(nodeId, status.describe());
        List<String> reasons = new ArrayList<>();
        reasons.add("Could not restart node " + nodeId + ": " + e.getMessage());
        reasons.add("Status of " + status.describe() + ".");
        if (status.isStopped()) {
            reasons.add(ServerLog.explainFailure(lifecycle, nodeId));
            if (journaledRestart().update().isDone()) {
                return new NodeFailedException(
                        roll.steps().stream()
                                .filter(step -> step.nodeId() == nodeId)
                                .toList(),
                        reasons);
            }
        }
        reasons.add("Fix the cause and " + context.adviceOnNextCall());
        return RunStoppedException.blockedBy(RunProblems.causedBy(e, RunProblems.node(nodeId)), reasons);
    }
}
