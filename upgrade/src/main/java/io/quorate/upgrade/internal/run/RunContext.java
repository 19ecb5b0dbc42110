// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.state.RunControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The objects that all steps of a run share, and the reads and waits that many of them need. The launcher creates one for each call (start,
 * finalize or roll back), and most classes of a run receive it. A class that needs at most three of its parts takes those.
 *
 * @param plan the plan that is being run
 * @param gateway reads and changes the cluster through Kafka's protocol
 * @param lifecycle stops, updates and starts nodes on their hosts
 * @param nodeUpdate what a roll changes on each node
 * @param journal the durable state of the run
 * @param settings the timeouts and intervals
 * @param signals the operator's requests to pause, abort, detach or approve
 * @param tracker receives progress and warnings
 * @param retentionJudgement whether a rollback has judged the retention on a readable cluster
 */
public record RunContext(
        UpgradePlan plan,
        ClusterGateway gateway,
        BrokerLifecycle lifecycle,
        NodeUpdate nodeUpdate,
        RunJournal journal,
        RunSettings settings,
        RunSignals signals,
        ProgressTracker tracker,
        RetentionJudgement retentionJudgement) {
    private static final int MAX_REASONS_SHOWN = 10;
    private static final int NEXT_START_READ_ATTEMPTS = 3;

    /** The same run with other nodes or another kind of update, for a step of a migration or after brokers were added or removed. */
    public RunContext with(UpgradePlan otherPlan, ClusterGateway otherGateway, NodeUpdate otherUpdate) {
        return new RunContext(
                otherPlan,
                otherGateway,
                lifecycle,
                otherUpdate,
                journal,
                settings,
                signals,
                tracker,
                retentionJudgement);
    }

    public Time time() {
        return signals.time();
    }

    /** Whether the latest call of the run is {@code rollBack}. */
    public boolean isRollingBack() {
        return journal.mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK));
    }

    /** Whether the run changes neither a release nor a setting, so that {@code rollBack} would be refused. */
    public boolean isPlainRestart() {
        return PlanKeys.isPlainRestart(journal.runValue(PlanKeys.PLAN_KEY));
    }

    /**
     * The end of a sentence that tells the operator how to go on from a blocked run. It offers a rollback unless the run is a plain
     * restart, and does not check whether that rollback is still possible.
     */
    public String adviceOnNextCall() {
        return isPlainRestart() ? "repeat the call." : "repeat the call, or call rollBack(plan).";
    }

    /** The nodes that this run has begun to restart and that are down now. */
    public List<Integer> stoppedNodesOfRun() {
        return journal.nodesWithStopIntent().stream()
                .filter(node -> status(node).isStopped())
                .toList();
    }

    /**
     * The state of a node's process. It is unknown if the lifecycle does not have the node, such as a broker that was added during the run.
     */
    public NodeStatus status(int nodeId) {
        return status(lifecycle, nodeId);
    }

    public static NodeStatus status(BrokerLifecycle lifecycle, int nodeId) {
        return readIfLifecycleHasNode(() -> lifecycle.status(nodeId))
                .orElseGet(() -> NodeStatus.unknown(nodeId, "the lifecycle does not know this node"));
    }

    /** The result of a lifecycle's read; empty if the lifecycle does not have the node, which it reports as an illegal argument. */
    public static <T> Optional<T> readIfLifecycleHasNode(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Reads from a node's host what it would start with now; empty if that is unknown. A failed read is repeated. If it keeps failing, for
     * example because of a missing line in sudoers, the run goes on with one warning for the node.
     */
    public Optional<NextStart> readNextStart(int node) {
        return readNextStart(node, PendingEdits.COMPARED_KEYS);
    }

    public Optional<NextStart> readNextStart(int node, Set<String> keys) {
        Observed<NextStart> next = signals.poller(
                        (polls, elapsed) -> settings.polling().longestPause())
                .maxPolls(NEXT_START_READ_ATTEMPTS)
                .until("the next start of a node", () -> lifecycle.nextStart(node, keys), read -> !hasFailed(read))
                .last();
        Subject subject = new Subject.Part("next start", RunProblems.node(node));
        if (next.value().isEmpty() && !next.gaps().isEmpty() && !tracker.isUnverified(subject)) {
            Gap gap = next.gaps().getFirst();
            Problem unread = gap.withMessage(
                            "Not verified what node " + node + " starts with: could not read " + gap.describe() + ".")
                    .about(subject);
            tracker.addUnverified(unread);
            // The plan has already said if the lifecycle cannot read pending edits at all.
            if (hasFailed(next)) {
                tracker.warn(unread.message());
            }
        }
        return next.value();
    }

    /** A lifecycle that does not support the read has not failed: repeating it is useless, and there is nothing to warn of. */
    private static boolean hasFailed(Observed<?> read) {
        return read.value().isEmpty()
                && read.gaps().stream().anyMatch(gap -> gap.category() != Gap.Category.UNSUPPORTED);
    }

    /** A poller with the intervals of this run. */
    public Poller poller() {
        return signals.poller((polls, elapsed) -> settings.polling().pauseAfter(elapsed));
    }

    /**
     * Polls until the check reports nothing missing, and ends the run as {@code BLOCKED} after the timeout. A failed read of the cluster
     * counts as something missing, unless it was denied, which ends the run at once.
     *
     * <p>The run may pause or abort before each poll, so never wait with this method between the stop and the start of a node.
     *
     * @param description what the run waits for, as messages show it
     * @param timeout how long to wait
     * @param check returns a description of each thing that is still missing
     */
    public void await(String description, Duration timeout, Supplier<List<String>> check) {
        awaitResolved(description, timeout, () -> RunProblems.unmet(check.get()));
    }

    /** Like {@link #await}, for a check that knows the kinds of its problems. After a timeout, the decisive one is the run's. */
    public void awaitResolved(String description, Duration timeout, Supplier<List<Problem>> check) {
        List<Problem> missing = poller().timeout(timeout)
                .until(description, () -> pollOnce(description, check), List::isEmpty)
                .last();
        if (!missing.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            reasons.add("Timed out after " + Text.duration(timeout) + " waiting for " + description + ".");
            missing.stream().limit(MAX_REASONS_SHOWN).forEach(reason -> reasons.add(reason.message() + "."));
            throw RunStoppedException.blockedBy(RunProblems.decisive(missing), reasons);
        }
        tracker.setControl(RunControl.RUNNING, "");
    }

    private List<Problem> pollOnce(String description, Supplier<List<Problem>> check) {
        signals.pauseOrEndIfRequested(tracker);
        List<Problem> missing;
        try {
            missing = checkWaitingOutFailedLogin(check);
        } catch (ClusterObservationException e) {
            RunStoppedException.throwIfDenied(List.of(e.gap()));
            missing = List.of(RunProblems.unread("", e.gap()));
        }
        if (!missing.isEmpty()) {
            tracker.setControl(
                    RunControl.AT_GATE, description + ": " + missing.getFirst().message());
        }
        return missing;
    }

    /**
     * Runs the check, and waits out a failed login that makes it end the run. The gateway does that for its own calls, but a migration also
     * polls with other clients. The run waits only if a broker refuses a new login too, so it does not wait for credentials that only the
     * controllers refuse.
     */
    private List<Problem> checkWaitingOutFailedLogin(Supplier<List<Problem>> check) {
        try {
            return check.get();
        } catch (RunStoppedException e) {
            RunLogins logins = new RunLogins(this);
            if (!logins.mayWaitOutFailedLogin(e) || !logins.isRefusedByOtherBroker()) {
                throw e;
            }
            return signals.loginWait().repeatWhileLoginFails(check, missing -> missing);
        }
    }
}
