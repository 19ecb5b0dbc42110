// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.progress.UpgradeProgress;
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

/** Holds the progress of a run and notifies the listener. Every text passes through here, and loses its secrets. Thread-safe. */
public final class ProgressTracker {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProgressTracker.class);

    private final Time time;
    private final Secrets secrets;
    private final UpgradeListener listener;
    private final Map<Integer, NodeState> nodes = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<NodeTiming> timings = new ArrayList<>();
    private RunPhase phase = RunPhase.PREPARING;
    private RunControl control = RunControl.RUNNING;
    private String waitingFor = "";

    public ProgressTracker(Time time, UpgradeListener listener, Secrets secrets) {
        this.secrets = secrets;
        this.time = time;
        this.listener = listener;
    }

    public synchronized void phase(RunPhase next, String text) {
        String detail = redact(text);
        phase = next;
        UpgradeEvent event = new UpgradeEvent.PhaseEntered(time.now(), next, detail);
        LOGGER.info("Upgrade entered phase {}", event.describe());
        tell(event);
    }

    /** A pass over the nodes begins. */
    public synchronized void begin(Collection<Integer> all, Set<Integer> done) {
        nodes.clear();
        for (int node : all) {
            NodeState waiting = NodeState.waiting(node, time.now());
            nodes.put(node, done.contains(node) ? waiting.to(NodeStage.DONE, time.now(), "") : waiting);
        }
    }

    public synchronized void node(int nodeId, NodeStage stage, String text) {
        String detail = redact(text);
        NodeState before = Objects.requireNonNull(nodes.get(nodeId), "node");
        NodeState after = before.stage() == stage ? before.saying(detail) : before.to(stage, time.now(), detail);
        if (!after.equals(before)) {
            nodes.put(nodeId, after);
            tell(new UpgradeEvent.NodeChanged(time.now(), after));
        }
    }

    /** A node can fail in any stage. */
    public synchronized void failed(int nodeId, String text) {
        NodeState failed = new NodeState(nodeId, NodeStage.FAILED, time.now(), redact(text));
        nodes.put(nodeId, failed);
        tell(new UpgradeEvent.NodeChanged(time.now(), failed));
    }

    public String redact(String text) {
        return secrets.redact(text);
    }

    public synchronized void control(RunControl now, String text) {
        String why = redact(text);
        boolean news = !why.equals(waitingFor) || control != now;
        control = now;
        waitingFor = why;
        if (news && !why.isEmpty()) {
            tell(new UpgradeEvent.Holding(time.now(), why));
        }
    }

    public synchronized void warn(String text) {
        String what = redact(text);
        if (warnings.add(what)) {
            LOGGER.warn("Upgrade warning: {}", what);
            tell(new UpgradeEvent.Warned(time.now(), what));
        }
    }

    public synchronized void note(String what) {
        tell(new UpgradeEvent.Noted(time.now(), redact(what)));
    }

    /** A note that is also logged, for programs without a listener. */
    public synchronized void report(String what) {
        LOGGER.info("Upgrade progress: {}", redact(what));
        note(what);
    }

    public synchronized void timing(NodeTiming timing) {
        timings.add(timing);
        note(timing.describe());
    }

    public synchronized UpgradeProgress progress() {
        return new UpgradeProgress(time.now(), phase, control, waitingFor, List.copyOf(nodes.values()));
    }

    public synchronized List<String> warnings() {
        return List.copyOf(warnings);
    }

    public synchronized List<NodeTiming> timings() {
        return List.copyOf(timings);
    }

    private void tell(UpgradeEvent event) {
        try {
            listener.onEvent(event);
        } catch (RuntimeException e) {
            LOGGER.warn("A listener failed; the run continues (event: {})", event.describe(), e);
        }
    }
}
