// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Looks in which phase the cluster is, takes the next step, and looks again. Only the step that was being taken is remembered: while one
 * of its nodes is down, that one does not tell its phase.
 */
public final class MigrationRun {
    private static final String STEP = "step";

    private final MigrationPlan plan;
    private final MigrationAccess access;
    private final RunContext context;
    private final MigrationSteps steps;

    public MigrationRun(MigrationPlan plan, MigrationAccess access, RunContext context, Verifier verifier) {
        this.plan = plan;
        this.access = access;
        this.context = context;
        this.steps = new MigrationSteps(plan, access, context, verifier);
    }

    public Outcome run(RunJournal.Mode mode) {
        try {
            finishBegun(mode);
            switch (mode) {
                case ROLL -> {
                    forward();
                    return Outcome.ROLLED;
                }
                case FINALIZE -> {
                    finalizeIt();
                    return Outcome.FINISHED;
                }
                case ROLL_BACK -> {
                    back();
                    return Outcome.ROLLED_BACK;
                }
            }
            throw new IllegalStateException("A mode without an act: " + mode);
        } catch (FencedException e) {
            throw new RunStoppedException(Outcome.FENCED, String.valueOf(e.getMessage()));
        } catch (LifecycleException | ZooKeeperException e) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(String.valueOf(e.getMessage()), "Fix that and repeat the call: it continues from here."));
        }
    }

    /** A node that an earlier coordinator stopped comes back first, in the mode that it was stopped for. */
    private void finishBegun(RunJournal.Mode mode) {
        Optional<MigrationStep> begun = context.journal()
                .intent(Action.MIGRATION, STEP)
                .filter(values -> !context.journal().isDone(Action.MIGRATION, STEP))
                .map(values -> MigrationStep.valueOf(values.getOrDefault("name", "")));
        if (begun.isEmpty()) {
            return;
        }
        MigrationStep step = begun.get();
        MigrationSigns signs = access.confirmedSigns(plan, context.lifecycle());
        if (steps.hasNodeDown(step, signs.unseen())) {
            take(step);
        } else if (mode != RunJournal.Mode.ROLL_BACK || phase(step) == RunPhase.ROLLING_BACK) {
            // A rollback does not wait for a node to work in the mode that it is going to leave.
            steps.awaitRestarted(step, signs);
        }
    }

    private void forward() {
        Optional<MigrationStep> last = Optional.empty();
        while (true) {
            MigrationSigns signs = settled();
            MigrationPhase phase = signs.phase().orElseThrow();
            if (phase == MigrationPhase.FINALIZED) {
                throw new RunStoppedException(Outcome.BLOCKED, "Nothing was done: " + phase.describe() + ".");
            }
            Optional<MigrationStep> next = MigrationStep.forward(signs, phase);
            if (next.isEmpty()) {
                return;
            }
            demandProgress(last, next.get(), signs);
            take(next.get());
            last = next;
        }
    }

    private void back() {
        Optional<MigrationStep> last = Optional.empty();
        while (true) {
            MigrationSigns signs = settled();
            MigrationPhase phase = signs.phase().orElseThrow();
            if (!phase.leadsBack()) {
                throw new RunStoppedException(
                        Outcome.BLOCKED, "Nothing was done: " + phase.describe() + ", and nothing leads back.");
            }
            MigrationStep next = MigrationStep.back(phase, steps.brokerDecides());
            demandProgress(last, next, signs);
            take(next);
            if (next == MigrationStep.REMOVE_CONTROLLERS) {
                return;
            }
            last = Optional.of(next);
        }
    }

    private void finalizeIt() {
        MigrationSigns signs = settled();
        MigrationPhase phase = signs.phase().orElseThrow();
        if (phase == MigrationPhase.FINALIZED) {
            return;
        }
        if (phase != MigrationPhase.DUAL_WRITE) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "Nothing was finalized: the cluster is in " + phase.describe() + ".",
                            "Start the migration again, until every broker is in KRaft mode."));
        }
        take(MigrationStep.FINALIZE);
        MigrationSigns after = settled();
        if (!after.phase().equals(Optional.of(MigrationPhase.FINALIZED))) {
            throw new RunStoppedException(
                    Outcome.BLOCKED, "The migration is not finalized yet: " + after.describe() + ".");
        }
    }

    private void take(MigrationStep step) {
        context.signals().safePoint(context.tracker());
        context.tracker().phase(phase(step), step.describe());
        context.journal().intend(Action.MIGRATION, STEP, Map.of("name", step.name()));
        steps.take(step);
        context.journal().done(Action.MIGRATION, STEP, Map.of());
    }

    private static RunPhase phase(MigrationStep step) {
        return switch (step) {
            case START_CONTROLLERS, ENTER_MIGRATION, AWAIT_COPY, ENTER_KRAFT -> RunPhase.ROLLING;
            case FINALIZE -> RunPhase.FINALIZING;
            case BACK_TO_MIGRATION, HAND_OVER, BACK_TO_ZOOKEEPER, REMOVE_CONTROLLERS -> RunPhase.ROLLING_BACK;
        };
    }

    private static void demandProgress(Optional<MigrationStep> last, MigrationStep next, MigrationSigns signs) {
        if (last.equals(Optional.of(next))) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "This was done, and the cluster does not show it: " + next.describe() + ".",
                            "What nodes say: " + signs.describe() + ".",
                            "See whether they read the settings that their lifecycle writes."));
        }
    }

    /** Waits until every node says something, and nothing that contradicts the others. */
    private MigrationSigns settled() {
        List<MigrationSigns> last = new ArrayList<>();
        context.await(
                "every node to tell its part in the migration",
                context.settings().timeouts().node(),
                () -> {
                    MigrationSigns signs = access.pollSigns(plan);
                    last.clear();
                    last.add(signs);
                    return signs.doubts();
                });
        return last.get(0);
    }

    /** Why no controller may run without the flag: it would end the migration, and leave these brokers behind. */
    static Optional<String> notFinal(MigrationSigns signs, MigrationPlan plan) {
        return signs.in(BrokerMode.KRAFT).containsAll(plan.brokerIds())
                ? Optional.empty()
                : Optional.of("not every broker is seen in KRaft mode: " + signs.describe() + ".");
    }
}
