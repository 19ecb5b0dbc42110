// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries out one call of {@code ZooKeeperMigration}, on the run's thread. For {@code start}, it observes the phase, takes the next step,
 * and observes again, until the cluster is in dual write. For {@code finalizeMigration}, it takes the last step. It passes {@code rollBack}
 * to {@link MigrationRollback}.
 *
 * <p>The phase is observed and never remembered, so a call also continues a migration that crashed or was started by hand. The journal adds
 * only the step in progress, because a node that is down does not report its mode.
 */
public final class MigrationRun {
    private final MigrationAccess access;
    private final RunContext context;
    private final BaselineVerifier verifier;
    private final MigrationChecks checks;
    private MigrationScope scope;

    public MigrationRun(MigrationPlan plan, MigrationAccess access, RunContext context, BaselineVerifier verifier) {
        this.access = access;
        this.context = context;
        this.verifier = verifier;
        this.checks = new MigrationChecks(access, context);
        this.scope = MigrationScope.fromPlan(plan, context);
    }

    /**
     * Repairs what would keep a start or a rollback from reading the cluster: a failed {@link Takeover} and, in a rollback, brokers whose
     * new settings refuse the run's client, or that are all down in KRaft mode. Called before {@link #run}, and before the run reads the
     * cluster for its baseline.
     */
    public void makeClusterReadable(RunJournal.Mode mode) {
        endAsBlockedOnFailure(() -> {
            if (mode == RunJournal.Mode.ROLL_BACK) {
                new MigrationRollback(scope, access, context, verifier).restoreBrokersIfAllAreDown();
                steps().rollBackBrokersThatRefuseClient();
            }
            steps().endFailedTakeover(mode);
            // The caller ignores this value.
            return Outcome.ROLLED_BACK;
        });
    }

    /** Does the work of the call. The mode {@code ROLL} stands for {@code start}. */
    public Outcome run(RunJournal.Mode mode) {
        return endAsBlockedOnFailure(() -> switch (mode) {
            case ROLL -> {
                migrateToDualWrite();
                yield Outcome.ROLLED;
            }
            case FINALIZE -> {
                finalizeMigration();
                yield Outcome.FINISHED;
            }
            case ROLL_BACK -> {
                new MigrationRollback(scope, access, context, verifier).run();
                yield Outcome.ROLLED_BACK;
            }
        });
    }

    /** Ends the run as {@code BLOCKED} if the lifecycle or ZooKeeper fails, so that the operator can fix the cause and repeat the call. */
    @CanIgnoreReturnValue
    private static Outcome endAsBlockedOnFailure(Supplier<Outcome> work) {
        try {
            return work.get();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException | ZooKeeperException e) {
            throw RunStoppedException.blockedBy(
                    RunProblems.causedBy(e, new Subject.Cluster()),
                    List.of(String.valueOf(e.getMessage()), "Fix that, then repeat the call to continue."));
        }
    }

    private MigrationSteps steps() {
        return new MigrationSteps(scope, access, context, verifier);
    }

    /** Completes interrupted restarts, and then takes forward steps until the cluster is in dual write. */
    private void migrateToDualWrite() {
        checks.requireOwnControllers(scope);
        steps().completeInterruptedRestarts();
        checks.requireOwnZooKeeper(scope);
        steps().completeControllerRestart();
        RepeatedStepGuard repeatGuard = new RepeatedStepGuard();
        boolean isReplanned = false;
        while (true) {
            MigrationSigns signs = awaitPhase();
            MigrationPhase phase = signs.phase().orElseThrow();
            if (phase == MigrationPhase.FINALIZED) {
                throw RunStoppedException.blocked(Problem.Kind.UNSAFE, "Nothing was done: " + phase.describe() + ".");
            }
            Optional<MigrationStep> next = MigrationStep.forward(signs, phase);
            if (!signs.controllersWithoutFlag().isEmpty()) {
                MigrationChecks.refuseIfAny(List.of("controllers " + signs.controllersWithoutFlag()
                        + " already run without ZooKeeper, so the migration may be finalized at any moment."
                        + " Call finalizeMigration"));
            }
            // No forward step is left once the cluster is in dual write.
            if (next.isEmpty()) {
                return;
            }
            // If the brokers were restored by hand, an abandoned failback has nothing left to do.
            if (signs.in(BrokerMode.ZOOKEEPER).containsAll(scope.brokers())) {
                new MigrationJournal(context.journal()).clearPendingAlignment();
            }
            // Before the copy, the next step may start controllers. ZooKeeper must have no earlier copy, and the plan
            // must have the brokers' present settings.
            if (phase.compareTo(MigrationPhase.COPIED) < 0) {
                checks.requireNoEarlierCopy(scope, steps());
                if (!isReplanned) {
                    scope = checks.replan(scope);
                    isReplanned = true;
                }
            } else if (phase == MigrationPhase.COPIED) {
                // No broker restarts in KRaft mode until the quorum is in charge and has reached the brokers.
                checks.requireCurrentCopy(steps());
                steps().takeover().awaitFirstCallToBrokers();
            }
            // A plan that was made during the takeover may lack the settings of some or all brokers.
            if (steps().takeover().wasDelayed()
                    && !scope.plan().survey().settings().keySet().containsAll(scope.brokers())) {
                scope = checks.replan(scope);
            }
            repeatGuard.recordOrRefuseRepeat(next.get(), signs);
            steps().takeStep(next.get());
        }
    }

    /** Restarts the controllers without the migration flag. Refuses unless every broker is in KRaft mode. */
    private void finalizeMigration() {
        checks.requireOwnControllers(scope);
        steps().completeInterruptedRestarts();
        MigrationSigns signs = awaitPhase();
        MigrationPhase phase = signs.phase().orElseThrow();
        if (phase.compareTo(MigrationPhase.DUAL_WRITE) < 0) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSAFE,
                    List.of(
                            "Nothing was finalized: the cluster is in " + phase.describe() + ".",
                            "Call start again, and finalize when every broker is in KRaft mode."));
        }
        // An earlier call, or the operator, has already restarted every controller without the flag.
        if (signs.controllersWithoutFlag().equals(scope.controllers())) {
            return;
        }
        // These checks run only before the first controller loses its flag. Afterwards, that controller may be the
        // active one, and then nothing writes to ZooKeeper.
        if (phase == MigrationPhase.DUAL_WRITE && signs.controllersWithoutFlag().isEmpty()) {
            checks.requireOwnZooKeeper(scope);
            steps().completeControllerRestart();
            checks.requireFailedChecksToPass(scope.plan());
            checks.warnOfInheritedSettings(scope);
            steps().failback().awaitZooKeeperCaughtUp();
        }
        steps().takeStep(MigrationStep.FINALIZE);
        MigrationSigns after = awaitPhase();
        if (!after.phase().equals(Optional.of(MigrationPhase.FINALIZED))) {
            throw RunStoppedException.blocked(
                    Problem.Kind.FAILED, "The migration is not finalized yet: " + after.describe() + ".");
        }
    }

    /** Reads the brokers again, and waits until every node responds and none contradicts another. */
    private MigrationSigns awaitPhase() {
        return access.awaitSigns(this::refreshScope, context, MigrationSigns::doubts);
    }

    private MigrationScope refreshScope() {
        scope = scope.withCurrentBrokers(context);
        scope.requireLifecycleKnowsAllNodes(context);
        return scope;
    }
}
