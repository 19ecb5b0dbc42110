// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.internal.text.Lines;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The status of a cluster's latest run, as recorded in the {@linkplain io.quorate.upgrade.journal.UpgradeJournal journal}. The journal
 * stores progress for crash recovery. A run is an upgrade, a restart or a migration. Immutable.
 */
public final class UpgradeStatus {
    private final String runId;
    private final String plan;
    private final RunPhase phase;
    private final Optional<Outcome> outcome;
    private final boolean finished;
    private final List<Integer> interrupted;
    private final String text;

    UpgradeStatus(RunJournal journal, BrokerLifecycle lifecycle) {
        this.runId = journal.runId();
        this.plan = journal.runValue(PlanKeys.PLAN_KEY);
        this.phase = phase(journal);
        this.outcome = journal.outcome();
        this.finished = journal.isSettled();
        this.interrupted = List.copyOf(journal.interruptedNodes());
        this.text = describeRun(journal, lifecycle);
    }

    private String describeRun(RunJournal journal, BrokerLifecycle lifecycle) {
        List<String> lines = new ArrayList<>();
        lines.add("Run " + runId + ": " + PlanKeys.describe(plan));
        lines.add("State: " + state(journal));
        if (outcome.isEmpty() && !finished) {
            lines.add(
                    "The journal does not show whether a process is still running it. That process may be waiting for approve().");
        }
        journal.endReasons().forEach(reason -> lines.add("- " + reason));
        interrupted.forEach(node -> lines.add(
                "Interrupted restart: " + RunContext.status(lifecycle, node).describe()));
        if (!finished) {
            lines.add((outcome.isEmpty() ? "If no process is running it: " : "Next: ") + RunOpening.remedy(journal));
        }
        return lines.stream().map(Lines::hanging).collect(Lines.joiningBlocks());
    }

    private static RunPhase phase(RunJournal journal) {
        return switch (journal.mode().orElse(Mode.ROLL)) {
            case ROLL -> RunPhase.ROLLING;
            case FINALIZE -> RunPhase.FINALIZING;
            case ROLL_BACK -> RunPhase.ROLLING_BACK;
        };
    }

    /** For example {@code BLOCKED (phase: rolling)}. */
    static String state(RunJournal journal) {
        String outcome = journal.outcome().map(Outcome::name).orElse("started, no end recorded");
        return (journal.isAbandoned() ? "abandoned" : outcome) + " (phase: " + DisplayNames.of(phase(journal)) + ")";
    }

    /** {@return the id of the run} */
    public String runId() {
        return runId;
    }

    /** {@return the journal's summary of the plan} It names the cluster, target, nodes and config change, and contains no secrets. */
    public String plan() {
        return plan;
    }

    /** {@return the phase that was most recently started or resumed: {@code ROLLING}, {@code FINALIZING} or {@code ROLLING_BACK}} */
    public RunPhase phase() {
        return phase;
    }

    /**
     * {@return the outcome of the {@linkplain #phase() latest phase}} The result is empty if that phase is still running, or if the process
     * that ran it died. The outcome of an abandoned run is {@code ABANDONED}.
     */
    public Optional<Outcome> outcome() {
        return outcome;
    }

    /** {@return whether the run was completed, rolled back or abandoned} */
    public boolean isFinished() {
        return finished;
    }

    /** {@return the nodes whose restart has started but has not completed; they may be down} */
    public List<Integer> interruptedNodes() {
        return interrupted;
    }

    /**
     * {@return human-readable text that lists the reasons why the run stopped, the state of the {@link #interruptedNodes()}, and the
     * methods that you can call to continue the run}
     */
    public String describe() {
        return text;
    }

    @Override
    public String toString() {
        return text;
    }
}
