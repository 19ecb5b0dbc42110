// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Everything that the parts of a run share. */
public record RunContext(
        UpgradePlan plan,
        ClusterGateway gateway,
        BrokerLifecycle lifecycle,
        NodeUpdate update,
        RunJournal journal,
        RunSettings settings,
        RunSignals signals,
        ProgressTracker tracker) {
    private static final int SHOWN = 10;
    private static final int READ_ATTEMPTS = 3;

    /** The same run with other nodes or another kind of update, as each step of a migration needs. */
    public RunContext with(UpgradePlan otherPlan, ClusterGateway otherGateway, NodeUpdate otherUpdate) {
        return new RunContext(otherPlan, otherGateway, lifecycle, otherUpdate, journal, settings, signals, tracker);
    }

    public Time time() {
        return signals.time();
    }

    /** Whether the run changes neither a release nor a setting, so that {@code rollBack} would be refused. */
    public boolean isPlainRestart() {
        return PlanKeys.isPlainRestart(journal.begun(PlanKeys.PLAN));
    }

    /** The end of a remedy: the calls that lead on from a blocked run. */
    public String nextCalls() {
        return isPlainRestart() ? "repeat the call." : "repeat the call, or call rollBack(plan).";
    }

    /** The nodes that this run has begun to restart and that are down now. */
    public List<Integer> stoppedNodes() {
        return journal.touched().stream()
                .filter(node -> status(node).isStopped())
                .toList();
    }

    /** Unknown for a node that the lifecycle does not have, such as a broker that was added or removed during the run. */
    public NodeStatus status(int nodeId) {
        return status(lifecycle, nodeId);
    }

    public static NodeStatus status(BrokerLifecycle lifecycle, int nodeId) {
        return ifKnown(() -> lifecycle.status(nodeId))
                .orElseGet(() -> NodeStatus.unknown(nodeId, "the lifecycle does not know this node"));
    }

    /** The result of a lifecycle's read; empty if the lifecycle does not have the node. */
    public static <T> Optional<T> ifKnown(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** What a node would start with; empty if unknown. A lasting failure, such as a missing line in sudoers, only warns. */
    public Optional<NextStart> nextStart(int node) {
        return nextStart(node, PendingEdits.KEYS);
    }

    public Optional<NextStart> nextStart(int node, Set<String> keys) {
        Observed<NextStart> next = signals.poller(
                        (polls, elapsed) -> settings.polling().longest())
                .maxPolls(READ_ATTEMPTS)
                .until("the next start of a node", () -> lifecycle.nextStart(node, keys), read -> !hasFailed(read))
                .last();
        String warning = "Not verified what node " + node + " starts with: could not read ";
        if (hasFailed(next) && tracker.warnings().stream().noneMatch(earlier -> earlier.startsWith(warning))) {
            tracker.warn(warning + next.gaps().get(0).describe() + ".");
        }
        return next.value();
    }

    private static boolean hasFailed(Observed<?> read) {
        return read.value().isEmpty() && read.gaps().stream().anyMatch(gap -> gap.kind() != Gap.Kind.UNSUPPORTED);
    }

    /** A poller with the intervals of this run. */
    public Poller poller() {
        return signals.poller((polls, elapsed) -> settings.polling().pauseAfter(elapsed));
    }

    /** Polls until nothing is missing, or ends the run. Only for waits in which every node is up: they can be paused and aborted. */
    public void await(String what, Duration timeout, Supplier<List<String>> check) {
        List<String> missing = poller().timeout(timeout)
                .until(what, () -> poll(what, check), List::isEmpty)
                .last();
        if (!missing.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            reasons.add("Timed out after " + Text.duration(timeout) + " waiting for " + what + ".");
            missing.stream().limit(SHOWN).forEach(reason -> reasons.add(reason + "."));
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
        tracker.control(RunControl.RUNNING, "");
    }

    private List<String> poll(String what, Supplier<List<String>> check) {
        signals.safePoint(tracker);
        List<String> missing;
        try {
            missing = outlastingFailedLogin(check);
        } catch (ClusterObservationException e) {
            RunStoppedException.ifDenied(List.of(e.gap()));
            missing = List.of(e.gap().describe());
        }
        if (!missing.isEmpty()) {
            tracker.control(RunControl.AT_GATE, what + ": " + missing.get(0));
        }
        return missing;
    }

    /** A migration also polls with other clients than the gateway's. Their first login at the controllers is not waited for. */
    private List<String> outlastingFailedLogin(Supplier<List<String>> check) {
        try {
            return check.get();
        } catch (RunStoppedException e) {
            RunLogins logins = new RunLogins(this);
            if (!logins.mayOutlast(e) || !logins.isRefusedElsewhere()) {
                throw e;
            }
            return signals.logins().repeat(check, missing -> missing);
        }
    }
}
