// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Carries out {@code rollBack} for a migration: repairs what an interrupted call left behind, and then chooses and takes steps until the
 * controllers are removed. It never begins a forward step, but may have to complete an interrupted restart of one.
 *
 * <p>It does not need the phase, which is unknown while the controllers are down. The brokers' modes and {@code /controller} in ZooKeeper
 * determine the next step. The first rule that matches applies:
 *
 * <ul>
 *   <li>The quorum is in charge, and some brokers are in KRaft mode: {@code BACK_TO_MIGRATION}. Without a running quorum this is
 *       refused, because these brokers cannot restart safely.
 *   <li>The quorum is in charge, and no broker is in KRaft mode: {@code HAND_OVER}.
 *   <li>A broker is the controller, and some brokers are in KRaft mode: refused. The operator must restart these brokers by hand.
 *   <li>A broker is the controller, and the journal shows an interrupted or abandoned failback: {@code HAND_OVER} again, to complete it.
 *   <li>A broker is the controller, and some brokers are in migration mode: {@code BACK_TO_ZOOKEEPER}.
 *   <li>A broker is the controller, and all brokers are in ZooKeeper mode: {@code REMOVE_CONTROLLERS}.
 * </ul>
 *
 * <p>{@link FailedKraftBrokers} report no mode, and count as being in KRaft mode.
 */
final class MigrationRollback {
    private static final String REPAIR_CONTROLLERS_ADVICE =
            "Repair the controllers and repeat the call. If they are lost, do not format new ones: see "
                    + Controllers.LOST_CONTROLLERS_GUIDE;

    private static final String STRANDED_BROKER_GUIDE =
            "'A broker that cannot run in migration mode' in docs/upgrades/recovery.md";

    private final MigrationAccess access;
    private final RunContext context;
    private final BaselineVerifier verifier;
    private final MigrationJournal journal;
    private final RollbackChecks checks;
    private MigrationScope scope;
    private boolean arePartitionStatesChecked;

    /** The {@link StrandedBrokers} that were down when the current step was chosen. The scope leaves them out. */
    private Set<Integer> strandedBrokers = Set.of();

    /** The {@link FailedKraftBrokers} that this call has yet to restore. */
    private Set<Integer> failedKraftBrokers = Set.of();

    MigrationRollback(MigrationScope scope, MigrationAccess access, RunContext context, BaselineVerifier verifier) {
        this.scope = scope;
        this.access = access;
        this.context = context;
        this.verifier = verifier;
        this.journal = new MigrationJournal(context.journal());
        this.checks = new RollbackChecks(access, context);
    }

    private MigrationSteps steps() {
        return new MigrationSteps(scope, access, context, verifier);
    }

    void run() {
        MigrationChecks identityChecks = new MigrationChecks(access, context);
        identityChecks.requireOwnControllers(scope);
        identityChecks.requireOwnZooKeeper(scope);
        boolean wasQuorumDown = isQuorumDownUnexpectedly() && steps().failback().isQuorumInCharge();
        try {
            recoverFromInterruptedCall();
            takeSteps();
        } catch (RunStoppedException e) {
            // A KRaft broker does not start without the quorum, so the run may end in a wait that names only the
            // broker. If the quorum was down before and still is, add that cause, unless a problem names it already.
            boolean isLostQuorumReported =
                    e.problems().stream().anyMatch(problem -> problem.subject().equals(Controllers.LOST_CONTROLLERS));
            if (e.outcome() != Outcome.BLOCKED
                    || isLostQuorumReported
                    || !wasQuorumDown
                    || !isQuorumDownUnexpectedly()) {
                throw e;
            }
            throw e.followedBy(
                    "Fewer than a majority of the controllers are running. " + REPAIR_CONTROLLERS_ADVICE + ".");
        }
    }

    /**
     * Restores the {@link FailedKraftBrokers} if no broker runs. The cluster cannot be read then, so this precedes the checks that need a
     * broker, including the sync of ZooKeeper. They follow before the failback.
     */
    void restoreBrokersIfAllAreDown() {
        Set<Integer> brokers = new TreeSet<>(journal.initialBrokers(scope.plan()));
        brokers.removeIf(node -> MigrationScope.statusIfKnown(context, node).isEmpty());
        brokers.addAll(scope.brokers());
        // If all were interrupted, recoverFromInterruptedCall() starts them, unless the run must first read its
        // baseline.
        if ((journal.interruptedNodes().containsAll(brokers)
                        && !context.journal().baseline().isEmpty())
                || journal.isRollbackCommitted()
                || !brokers.stream().allMatch(node -> context.status(node).isStopped())
                || !steps().failback().isQuorumInCharge()) {
            return;
        }
        scope = scope.withBrokers(brokers);
        FailedKraftBrokers failedBrokers = new FailedKraftBrokers(context.lifecycle(), context.journal(), scope);
        MigrationSigns signs = access.pollSigns(scope);
        Set<Integer> failed = failedBrokers.find(signs, false);
        if (failed.isEmpty()) {
            return;
        }
        MigrationChecks identityChecks = new MigrationChecks(access, context);
        identityChecks.requireOwnControllers(scope);
        identityChecks.requireOwnZooKeeper(scope);
        RollbackChecks.requireNotFinalized(FailedKraftBrokers.countAsKraft(signs, failed));
        if (!steps().controllers().hasRunningMajority()) {
            steps().controllers().startStoppedWithExistingStorage();
        }
        steps().zooKeeperSync()
                .requireMatchWithoutBrokers(scope.plan()
                        .survey()
                        .cluster()
                        .state()
                        .topics()
                        .orElse(Map.of())
                        .keySet());
        scope = checks.withZooKeeperConnect(scope);
        failedBrokers.restore(failed, () -> steps().restoreFailedKraftBrokers(failed));
    }

    /** Whether no majority of the controllers runs, although the rollback has not begun to remove the quorum. */
    private boolean isQuorumDownUnexpectedly() {
        return !journal.isRollbackCommitted() && !steps().controllers().hasRunningMajority();
    }

    private void takeSteps() {
        RepeatedStepGuard repeatGuard = new RepeatedStepGuard();
        if (failedKraftBrokers.isEmpty()) {
            failedKraftBrokers = findFailedKraftBrokers();
        }
        while (true) {
            strandedBrokers = steps().strandedBrokers().stoppedIds();
            MigrationSigns signs = awaitBrokerModes();
            MigrationStep next = chooseAndPrepareNextStep(signs);
            if (!strandedBrokers.isEmpty()
                    && (next == MigrationStep.BACK_TO_ZOOKEEPER || next == MigrationStep.REMOVE_CONTROLLERS)) {
                scope = scope.withBrokers(strandedBrokers);
                steps().restoreStrandedBrokers(strandedBrokers);
                continue;
            }
            repeatGuard.recordOrRefuseRepeat(next, signs);
            if (next == MigrationStep.BACK_TO_MIGRATION && !failedKraftBrokers.isEmpty()) {
                new FailedKraftBrokers(context.lifecycle(), context.journal(), scope)
                        .restore(failedKraftBrokers, () -> steps().restoreFailedKraftBrokers(failedKraftBrokers));
            }
            failedKraftBrokers = Set.of();
            steps().takeStep(next);
            if (next == MigrationStep.REMOVE_CONTROLLERS) {
                return;
            }
        }
    }

    /**
     * Repairs what an interrupted call left behind, before the first step is chosen. First gives the cluster a controller, and then brings
     * back the broker whose restart was interrupted: the choice of a step needs the mode of every broker.
     */
    private void recoverFromInterruptedCall() {
        if (journal.isRollbackCommitted()) {
            steps().failback().preventReturnOfQuorum();
        }
        // An earlier call began the failback and stopped the quorum, but ended before a broker was elected. The cluster
        // has no controller, so hold that election now. A quorum that has started again since the deletion of
        // /migration does not count, because it no longer calls the brokers.
        if (journal.isInFailback()
                && !(steps().controllers().hasRunningMajority()
                        && steps().failback().isMetadataCopied())
                && !steps().failback().isBrokerInCharge()) {
            steps().failback().stopQuorumAndElectBroker();
        }
        // Start the controller that an interrupted ZooKeeperSync has left down, if there is one. That cannot finalize
        // the migration, because this call writes the migration flag to the controller's file before it starts it.
        steps().completeControllerRestart();
        if (journal.interruptedNodes().isEmpty()) {
            return;
        }
        boolean isQuorumInCharge = steps().failback().isQuorumInCharge();
        // The interrupted broker needs a controller to rejoin.
        if (isQuorumInCharge && !steps().controllers().hasRunningMajority()) {
            steps().controllers().startStoppedWithExistingStorage();
            steps().controllers().awaitLeaderWhileMajorityRuns();
        }
        // Undoing ENTER_KRAFT needs zookeeper.connect if the broker's previous file was not saved.
        scope = checks.withZooKeeperConnect(scope);
        if (mustRestoreFailedBrokersFirst()) {
            return;
        }
        switch (journal.interruptedStep().orElseThrow()) {
            case ENTER_MIGRATION -> {
                // While a broker is the controller, the interrupted broker can go straight back to ZooKeeper mode.
                // The undo first stops the quorum, which takes over by itself once all brokers have registered in
                // migration mode. If the quorum took over just before that stop, the undo restarts no broker, and
                // leaves the quorum stopped but in charge.
                if (!isQuorumInCharge) {
                    steps().undoInterruptedRestarts(MigrationStep.BACK_TO_ZOOKEEPER);
                }
                // An undo that restarts a broker records its own step, so ENTER_MIGRATION here means "not undone".
                // If the quorum is in charge, from before this call or as just described, a broker cannot rejoin in
                // ZooKeeper mode. So start the stopped controllers, and complete the restart into migration mode.
                if (journal.interruptedStep().equals(Optional.of(MigrationStep.ENTER_MIGRATION))
                        && steps().failback().isQuorumInCharge()) {
                    steps().controllers().startStoppedWithExistingStorage();
                    steps().strandedBrokers()
                            .tryCompleteRestarts(journal.interruptedNodes(), steps()::completeInterruptedRestarts);
                }
            }
            case ENTER_KRAFT -> steps().undoInterruptedRestarts(MigrationStep.BACK_TO_MIGRATION);
            // A step back, or FINALIZE. awaitBrokerModes() checks if the latter has taken effect.
            default -> steps().completeInterruptedRestarts();
        }
    }

    /**
     * Whether the interrupted restarts must wait for {@link FailedKraftBrokers}, which this then remembers. A running broker may be unable
     * to stop, or to rejoin its ISRs, while another one is down. An interrupted broker that is down never waits.
     */
    private boolean mustRestoreFailedBrokersFirst() {
        MigrationStep step = journal.interruptedStep().orElseThrow();
        Set<Integer> interrupted = journal.interruptedNodes();
        if ((step != MigrationStep.ENTER_KRAFT && step != MigrationStep.BACK_TO_MIGRATION)
                || scope.plan().brokerIds().size() == 1
                || interrupted.stream().anyMatch(node -> context.status(node).isStopped())) {
            return false;
        }
        Set<Integer> failed = findFailedKraftBrokers();
        FailedKraftBrokers history = new FailedKraftBrokers(context.lifecycle(), context.journal(), scope);
        if (interrupted.containsAll(failed)
                && (step == MigrationStep.ENTER_KRAFT || failed.stream().allMatch(history::hasRestoredFile))) {
            return false;
        }
        failedKraftBrokers = failed;
        return true;
    }

    /** There are none unless the quorum is in charge, because a broker cannot be restored to migration mode without it. */
    private Set<Integer> findFailedKraftBrokers() {
        if (journal.isRollbackCommitted() || !steps().failback().isQuorumInCharge()) {
            return Set.of();
        }
        strandedBrokers = steps().strandedBrokers().stoppedIds();
        MigrationSigns signs =
                MigrationAccess.requireNotDenied(access.readSignsWithRetry(refreshScope(), context.lifecycle()));
        return new FailedKraftBrokers(context.lifecycle(), context.journal(), scope)
                .find(signs, steps().controllers().hasRunningMajority());
    }

    private MigrationScope refreshScope() {
        scope = scope.withCurrentBrokers(context).withoutBrokers(strandedBrokers);
        scope.requireLifecycleKnowsAllNodes(context);
        return scope;
    }

    /**
     * Waits until every broker reports its mode, except the {@link FailedKraftBrokers}; the controllers need not respond. Ends the run if
     * the migration may be finalized.
     */
    private MigrationSigns awaitBrokerModes() {
        MigrationSigns signs = access.awaitSigns(
                this::refreshScope,
                context,
                found -> scope.brokers().stream()
                        .filter(node -> !found.brokers().containsKey(node) && !failedKraftBrokers.contains(node))
                        // A removed broker must be unregistered, because the quorum announces every registered broker,
                        // even a
                        // fenced one, to those in migration mode.
                        .map(node -> "broker " + node + " does not report its mode; if it was removed, unregister it;"
                                + " if it fails in migration mode, see " + STRANDED_BROKER_GUIDE)
                        .toList());
        failedKraftBrokers =
                failedKraftBrokers.stream().filter(scope.brokers()::contains).collect(Collectors.toSet());
        MigrationSigns completed = FailedKraftBrokers.countAsKraft(signs, failedKraftBrokers);
        RollbackChecks.requireNotFinalized(completed);
        return completed;
    }

    /**
     * Chooses the next step by the rules in the class comment, and runs the {@link RollbackChecks} for it. If the quorum is in charge, it
     * also starts a quorum that is down, and syncs ZooKeeper. If a broker is, it keeps an earlier quorum from returning.
     */
    private MigrationStep chooseAndPrepareNextStep(MigrationSigns signs) {
        Set<Integer> kraftBrokers = signs.in(BrokerMode.KRAFT);
        if (isBrokerInChargeAfterElection()) {
            if (!kraftBrokers.isEmpty()) {
                MigrationChecks.refuseIfAny(List.of("a broker is the ZooKeeper controller, but brokers " + kraftBrokers
                        + " run in KRaft mode. Stop the controllers, restart these brokers with their ZooKeeper"
                        + " settings, then repeat the call"));
            }
            steps().failback().preventReturnOfQuorum();
            if (journal.isInFailback()
                    || (journal.isAlignmentPending()
                            && !signs.in(BrokerMode.MIGRATION).isEmpty())) {
                // An interrupted or abandoned failback has elected the broker, but may not have aligned the partition
                // epochs.
                return MigrationStep.HAND_OVER;
            }
            checks.requireZooKeeperStorage(signs);
            return signs.in(BrokerMode.MIGRATION).isEmpty()
                    ? MigrationStep.REMOVE_CONTROLLERS
                    : MigrationStep.BACK_TO_ZOOKEEPER;
        }
        // The quorum is in charge, whether or not it runs.
        boolean hasQuorum = tryStartQuorum(signs);
        if (!kraftBrokers.isEmpty()) {
            if (!hasQuorum) {
                throw RunStoppedException.blocked(
                        Problem.Kind.UNREACHABLE,
                        Controllers.LOST_CONTROLLERS,
                        "Refused to continue: the phase is unknown, because a majority of the"
                                + " controllers is not running and cannot be started. Brokers " + kraftBrokers
                                + " are in KRaft mode and cannot be restarted safely" + " without a controller. "
                                + REPAIR_CONTROLLERS_ADVICE + ".");
            }
            scope = checks.withZooKeeperConnect(scope);
            checks.requireReversibleBrokers(scope, signs);
        }
        // Refuse only while the migration can still go forward. Otherwise the cluster needs a controller first, and the
        // storage is checked after the failback.
        if (hasQuorum && !journal.isRollbackCommitted()) {
            checks.requireZooKeeperStorage(signs);
        }
        if (!arePartitionStatesChecked) {
            checks.requirePartitionStateAccess(steps());
            arePartitionStatesChecked = true;
        }
        // Both steps need a current ZooKeeper: a broker reads its configs there as soon as it is in migration mode.
        // If the copy has not ended, the quorum has changed nothing, and no sync is needed.
        if (!hasQuorum) {
            steps().zooKeeperSync().requireMatchOrConsentWithoutQuorum();
        } else if (!kraftBrokers.isEmpty() || steps().failback().isMetadataCopied()) {
            new ScramUserCheck(context, access.zooKeeper(), kraftBrokers.containsAll(scope.brokers()))
                    .requireUsersToSurvive(() -> syncZooKeeper(kraftBrokers));
        }
        return kraftBrokers.isEmpty() ? MigrationStep.HAND_OVER : MigrationStep.BACK_TO_MIGRATION;
    }

    /**
     * Chooses how ZooKeeper is brought up to date: by comparison alone, by the sync before the failback, or by the sync before the KRaft
     * brokers restart.
     */
    private void syncZooKeeper(Set<Integer> kraftBrokers) {
        int active = steps().failback().activeController().orElse(-1);
        // With an idle interval of 0, the quorum appends no no-op records. Nothing would show the end of a sync then,
        // so ZooKeeper is only compared.
        if (scope.controllers().contains(active)
                && context.status(active).isRunning()
                && "0"
                        .equals(access.details()
                                .controllerConfig(active)
                                .orElse(Map.of())
                                .get(ZooKeeperSync.IDLE_INTERVAL_CONFIG))) {
            steps().failback().awaitZooKeeperCaughtUp();
            steps().zooKeeperSync().requireMatchWithoutSync();
        } else if (kraftBrokers.isEmpty()) {
            steps().zooKeeperSync().syncAndRequireMatch();
        } else {
            steps().zooKeeperSync().syncBeforeBrokersLeaveKraft();
        }
    }

    /** Waits for the end of any election, during which {@code /controller} is missing, and returns whether that znode names a broker. */
    private boolean isBrokerInChargeAfterElection() {
        AtomicInteger active = new AtomicInteger();
        context.await("a controller to be elected", context.settings().nodeTimeout(), () -> {
            active.set(steps().failback().activeController().orElse(-1));
            return active.get() < 0 ? List.of("ZooKeeper has no /controller") : List.of();
        });
        return !scope.controllers().contains(active.get());
    }

    /**
     * Starts the stopped controllers if no majority runs, and returns whether the quorum has a leader. A running quorum writes its last
     * changes to ZooKeeper, so it is worth one attempt in a run even if no broker is in KRaft mode and needs it.
     */
    private boolean tryStartQuorum(MigrationSigns signs) {
        Controllers controllers = steps().controllers();
        if (controllers.hasRunningMajority()) {
            return controllers.awaitLeaderWhileMajorityRuns();
        }
        // No broker needs the quorum, and this run has already made its one attempt.
        if (signs.in(BrokerMode.KRAFT).isEmpty() && context.journal().hasIntent(JournalKey.QUORUM_START)) {
            return false;
        }
        context.journal().recordIntent(JournalKey.QUORUM_START, Map.of());
        controllers.startStoppedWithExistingStorage();
        if (!controllers.awaitLeaderWhileMajorityRuns()) {
            return false;
        }
        // The controllers report their flags again, so this repeats the check that the migration is not finalized.
        awaitBrokerModes();
        return true;
    }
}
