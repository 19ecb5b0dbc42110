// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.run.Listeners;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.progress.UpgradeProgress;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.NodeState;
import io.quorate.upgrade.state.RunControl;
import io.quorate.upgrade.state.RunPhase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the progress of one call for the operator: its phase, the stage of each node, what it waits for, and its warnings and timings. The
 * steps of a run report here as they go, and the tracker passes each event to the user's listener. Nothing here survives the process; that
 * is the task of {@link RunJournal}.
 *
 * <p>The plan's secrets are removed from every text, because errors and log lines may quote them. A listener that throws does not end the
 * run. Thread-safe.
 */
public final class ProgressTracker {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProgressTracker.class);

    private final Time time;
    private final Secrets secrets;
    private final UpgradeListener listener;
    private final Map<Integer, NodeState> nodes = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<Problem> unverified = new LinkedHashSet<>();
    private final RunEffects effects = new RunEffects();
    private final List<NodeTiming> timings = new ArrayList<>();
    private RunPhase phase = RunPhase.PREPARING;
    private RunControl control = RunControl.RUNNING;
    private String waitingFor = "";

    public ProgressTracker(Time time, UpgradeListener listener, Secrets secrets) {
        this.secrets = secrets;
        this.time = time;
        this.listener = listener;
    }

    public synchronized void enterPhase(RunPhase nextPhase, String text) {
        String detail = redact(text);
        phase = nextPhase;
        UpgradeEvent event = new UpgradeEvent.PhaseEntered(time.now(), nextPhase, detail);
        LOGGER.info("Upgrade entered phase {}", event.describe());
        notifyListener(event);
    }

    /** Begins a roll: replaces the listed nodes, and shows each as waiting unless it is done already. */
    public synchronized void beginRoll(Collection<Integer> nodeIds, Set<Integer> doneNodeIds) {
        nodes.clear();
        for (int node : nodeIds) {
            NodeState waiting = NodeStates.waiting(node, time.now());
            nodes.put(
                    node,
                    doneNodeIds.contains(node) ? NodeStates.advance(waiting, NodeStage.DONE, time.now(), "") : waiting);
        }
    }

    /** Moves a node of the current roll to a stage, or only updates its detail. Notifies the listener if anything has changed. */
    public synchronized void setNodeStage(int nodeId, NodeStage stage, String text) {
        String detail = redact(text);
        NodeState before = Objects.requireNonNull(nodes.get(nodeId), "node");
        NodeState after = before.stage() == stage
                ? NodeStates.withDetail(before, detail)
                : NodeStates.advance(before, stage, time.now(), detail);
        if (!after.equals(before)) {
            nodes.put(nodeId, after);
            notifyListener(new UpgradeEvent.NodeChanged(time.now(), after));
        }
    }

    /** Marks a node as failed. Unlike {@link #setNodeStage}, this is allowed in any stage, and for a node outside the current roll. */
    public synchronized void markFailed(int nodeId, String text) {
        NodeState failed = new NodeState(nodeId, NodeStage.FAILED, time.now(), redact(text));
        nodes.put(nodeId, failed);
        notifyListener(new UpgradeEvent.NodeChanged(time.now(), failed));
    }

    public String redact(String text) {
        return secrets.redact(text);
    }

    /** Hides the plan's secrets in all words of a problem. */
    public RunProblem redact(RunProblem problem) {
        return new RunProblem(
                problem.kind(),
                redact(problem.subject()),
                problem.sentences().stream().map(this::redact).toList(),
                problem.errorType());
    }

    private Subject redact(Subject subject) {
        String redacted = redact(subject.text());
        return redacted.equals(subject.text()) ? subject : new Subject.Other(redacted);
    }

    public RunEffects effects() {
        return effects;
    }

    /** Sets whether the run is running, paused or waiting, and for what. Notifies the listener of a change, unless the reason is empty. */
    public synchronized void setControl(RunControl newControl, String text) {
        String reason = redact(text);
        boolean hasChanged = !reason.equals(waitingFor) || control != newControl;
        control = newControl;
        waitingFor = reason;
        if (hasChanged && !reason.isEmpty()) {
            notifyListener(new UpgradeEvent.Waiting(time.now(), reason));
        }
    }

    /** Tells the listener that the run waits for the approval of this subject. */
    synchronized void announceApproval(String subject) {
        UpgradeEvent.AwaitingApproval event = new UpgradeEvent.AwaitingApproval(time.now(), redact(subject));
        control = RunControl.AWAITING_APPROVAL;
        waitingFor = event.why();
        notifyListener(event);
    }

    /** Adds a warning to the result, logs it and notifies the listener. A repeated warning is ignored. */
    public synchronized void warn(String text) {
        String message = redact(text);
        if (warnings.add(message)) {
            LOGGER.warn("Upgrade warning: {}", message);
            notifyListener(new UpgradeEvent.Warned(time.now(), message));
        }
    }

    /** Warns that something could not be checked, and lists it as unverified. */
    public void warnOfUnverified(Problem.Kind kind, Subject subject, String text) {
        warnOfUnverified(Reason.of(kind, subject, text), text);
    }

    /** The same for a check that this problem has prevented. */
    public synchronized void warnOfUnverified(Problem cause, String text) {
        addUnverified(cause.withMessage(text));
        warn(text);
    }

    /** Lists something as unverified, without a warning. */
    public synchronized void addUnverified(Problem problem) {
        unverified.add(problem.withMessage(redact(problem.message())).about(redact(problem.subject())));
    }

    synchronized boolean isUnverified(Subject subject) {
        return unverified.stream().map(Problem::subject).anyMatch(subject::equals);
    }

    /** Sends a message to the listener only. */
    public synchronized void note(String message) {
        notifyListener(new UpgradeEvent.Noted(time.now(), redact(message)));
    }

    /** Like {@link #note}, but also logs the message, for programs without a listener. */
    public synchronized void report(String message) {
        LOGGER.info("Upgrade progress: {}", redact(message));
        note(message);
    }

    public synchronized void addTiming(NodeTiming timing) {
        timings.add(timing);
        note(timing.describe());
    }

    public synchronized UpgradeProgress progress() {
        return new UpgradeProgress(time.now(), phase, control, waitingFor, List.copyOf(nodes.values()));
    }

    public synchronized UpgradeResult.Caveats caveats() {
        return new UpgradeResult.Caveats(List.copyOf(warnings), List.copyOf(unverified));
    }

    public synchronized List<NodeTiming> timings() {
        return List.copyOf(timings);
    }

    private void notifyListener(UpgradeEvent event) {
        Listeners.deliver(event, listener::onEvent, UpgradeEvent::describe);
    }
}
