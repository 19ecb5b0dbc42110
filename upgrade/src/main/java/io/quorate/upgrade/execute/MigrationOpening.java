// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.migration.MigrationJournal;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides whether a call of {@link ZooKeeperMigration} (start, finalize or roll back) begins a new run, continues the unfinished one, or is
 * refused. Records the new run and the call's mode in the journal, before the run's thread starts.
 */
final class MigrationOpening {
    private final MigrationPlan plan;
    private final RunJournal journal;
    private final MigrationJournal migration;

    MigrationOpening(MigrationPlan plan, RunJournal journal) {
        this.plan = plan;
        this.journal = journal;
        this.migration = new MigrationJournal(journal);
    }

    static String describe(Mode mode) {
        return switch (mode) {
            case ROLL -> "start the migration";
            case FINALIZE -> "finalize the migration";
            case ROLL_BACK -> "roll back the migration";
        };
    }

    /** {@code readSigns} asks the given brokers for their modes. It is called only if a start follows an abandoned or blocked run. */
    void open(
            Mode mode, boolean isResume, BrokerLifecycle lifecycle, Function<Set<Integer>, MigrationSigns> readSigns) {
        boolean isForward = mode == Mode.ROLL;
        CorrectedMigration correction = new CorrectedMigration(plan, journal);
        // Settled: no run has anything left to do, so a new one may begin.
        if (journal.isSettled()) {
            requireCanBegin(mode);
            if (isForward && isSamePlan()) {
                correction.requireChecksToPass(isResume, lifecycle);
            }
            beginRun(continuesAbandonedRun(mode, readSigns), isForward ? correction.journalValues() : Map.of());
        } else {
            requireSamePlan(mode);
            requireDirectionAllowed(mode);
            if (isForward) {
                correction.requireChecksToPass(isResume, lifecycle);
                correction.recordIfChanged();
            }
            // No plan shows the losses of a rollback, so any new reason covers them.
            if (mode != Mode.ROLL_BACK) {
                LaterConsent.recordIfGivenForPlannedLoss(plan, journal);
            }
        }
        journal.enterMode(mode, LaterConsent.valuesOfCall(plan));
    }

    private void requireCanBegin(Mode mode) {
        boolean isFinalized = plan.survey().signs().phase().equals(Optional.of(MigrationPhase.FINALIZED));
        List<RunProblem> problems = new ArrayList<>();
        if (mode == Mode.ROLL) {
            plan.preflight().blocking().forEach(finding -> problems.add(RunRefusals.problem(finding)));
        }
        if (problems.isEmpty()) {
            plan.survey()
                    .obstacle()
                    .ifPresent(
                            obstacle -> problems.add(RunRefusals.problem(Problem.Kind.UNSUPPORTED, List.of(obstacle))));
        }
        if (isFinalized && mode != Mode.FINALIZE) {
            problems.add(RunRefusals.problem(
                    Problem.Kind.UNSAFE, List.of("The migration is finalized and cannot be rolled back.")));
        }
        if (mode == Mode.ROLL_BACK
                && isSamePlan()
                && migration.isFinalizationCommitted()
                && plan.survey().signs().phase().isEmpty()) {
            problems.add(RunRefusals.problem(
                    Problem.Kind.UNREACHABLE,
                    List.of("Run " + journal.runId() + " began the finalization, and the current phase is"
                            + " unknown. Start the nodes that are down and plan again.")));
        }
        if (!problems.isEmpty()) {
            throw RunRefusals.of(describe(mode), problems);
        }
    }

    private void requireSamePlan(Mode mode) {
        if (!isSamePlan()) {
            throw RunRefusals.of(
                    describe(mode),
                    Problem.Kind.CONFLICT,
                    List.of("Run " + journal.runId() + " of another plan is unfinished: "
                            + PlanKeys.describe(journal.runValue("plan"))
                            + ". Finish it, roll it back or abandon it first. This plan: "
                            + PlanKeys.describe(journalKey())
                            + "."));
        }
    }

    /**
     * An unfinished run may switch between going forward and rolling back until it commits to one of them: a rollback by beginning to
     * remove the controllers, a finalization by taking the migration flag from one of them.
     */
    private void requireDirectionAllowed(Mode mode) {
        if (mode != Mode.ROLL_BACK && migration.isRollbackCommitted()) {
            throw RunRefusals.of(
                    describe(mode),
                    Problem.Kind.CONFLICT,
                    List.of("Run " + journal.runId()
                            + " has begun to remove the controllers. Call rollBack to complete it."));
        }
        if (mode != Mode.FINALIZE && migration.isFinalizationCommitted()) {
            throw RunRefusals.of(
                    describe(mode),
                    Problem.Kind.CONFLICT,
                    List.of(
                            "Run " + journal.runId()
                                    + " has begun to restart the controllers without ZooKeeper. Call finalizeMigration to complete it."));
        }
    }

    private void beginRun(boolean continuesAbandonedRun, Map<String, String> checkedSettings) {
        Map<String, String> values = new TreeMap<>(checkedSettings);
        values.put("runId", UUID.randomUUID().toString());
        values.put("plan", journalKey());
        values.put("clusterId", plan.clusterId());
        values.put(RunJournal.FIRST_CHANGE, JournalKey.MIGRATION_STEP.toString());
        values.put(
                MigrationJournal.BROKERS,
                plan.brokerIds().stream().map(String::valueOf).collect(Collectors.joining(",")));
        if (continuesAbandonedRun) {
            values.put(MigrationJournal.SAVED_BY, migration.savedConfigsRunId());
        }
        journal.beginRun(values);
        new TreeMap<>(plan.request().overrides())
                .forEach((check, reason) -> journal.recordOverride(check.id(), reason));
    }

    /**
     * Whether the new run uses the configs that the journal's previous run of this plan saved. It does not if that run was rolled back, or
     * if the migration starts again with every broker in ZooKeeper mode. The brokers are asked for that, because the plan may be from
     * before the previous run.
     */
    private boolean continuesAbandonedRun(Mode mode, Function<Set<Integer>, MigrationSigns> readSigns) {
        if (!isSamePlan() || journal.outcome().equals(Optional.of(Outcome.ROLLED_BACK))) {
            return false;
        }
        return mode != Mode.ROLL
                || !readSigns.apply(plan.brokerIds()).in(BrokerMode.ZOOKEEPER).containsAll(plan.brokerIds());
    }

    boolean isSamePlan() {
        return journal.runValue("plan").equals(journalKey());
    }

    private String journalKey() {
        return plan.clusterId() + " from ZooKeeper to KRaft, controllers "
                + plan.request().voters();
    }
}
