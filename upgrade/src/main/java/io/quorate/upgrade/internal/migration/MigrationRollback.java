// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.migration.plan.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Rolls a migration back, and never takes a forward step. It does not need the phase, which is unknown while the controllers are down:
 * the brokers' modes and {@code /controller} in ZooKeeper determine the next step.
 */
final class MigrationRollback {
    private static final String REPAIR =
            "Repair the controllers and repeat the call. If they are lost, do not format new ones: see "
                    + Controllers.LOST;
    private static final String RESTARTED = "controllers restarted";

    private final MigrationAccess access;
    private final RunContext context;
    private final Verifier verifier;
    private final MigrationJournal journal;
    private final RollbackChecks checks;
    private MigrationScope scope;
    private boolean isChecked;

    MigrationRollback(MigrationScope scope, MigrationAccess access, RunContext context, Verifier verifier) {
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
        MigrationChecks identity = new MigrationChecks(access, context);
        identity.requireOwnControllers(scope);
        identity.requireOwnZooKeeper(scope);
        boolean wasQuorumDown = isQuorumDown() && steps().failback().isQuorumInCharge();
        try {
            recover();
            takeSteps();
        } catch (RunStoppedException e) {
            // A KRaft broker does not start without the quorum, so the run may end in a wait that names only the
            // broker.
            boolean isSaid = e.reasons().stream().anyMatch(reason -> reason.contains(Controllers.LOST));
            if (e.outcome() != Outcome.BLOCKED || isSaid || !wasQuorumDown || !isQuorumDown()) {
                throw e;
            }
            List<String> reasons = new ArrayList<>(e.reasons());
            reasons.add("Fewer than a majority of the controllers are running. " + REPAIR + ".");
            throw new RunStoppedException(e.outcome(), reasons);
        }
    }

    /** And not because this rollback has stopped it. */
    private boolean isQuorumDown() {
        return !journal.isRollbackCommitted() && !steps().controllers().hasRunningMajority();
    }

    private void takeSteps() {
        StepHistory history = new StepHistory();
        while (true) {
            MigrationSigns signs = awaitBrokers();
            MigrationStep next = next(signs);
            history.add(next, signs);
            steps().take(next);
            if (next == MigrationStep.REMOVE_CONTROLLERS) {
                return;
            }
        }
    }

    /** First gives the cluster a controller, and starts the broker that an earlier run left down. */
    private void recover() {
        if (journal.isInFailback()
                && !steps().controllers().hasRunningMajority()
                && !steps().failback().isDone()) {
            steps().failback().elect();
        }
        steps().completeControllerRestart();
        if (journal.interruptedNodes().isEmpty()) {
            return;
        }
        if (journal.interruptedStep().equals(Optional.of(MigrationStep.FINALIZE))
                && !steps().controllers().stopped().isEmpty()) {
            MigrationChecks.refuse(List.of("a controller was stopped for the finalization, and starting it"
                    + " could finalize the migration. Call finalizeMigration"));
        }
        boolean isQuorumInCharge = steps().failback().isQuorumInCharge();
        if (isQuorumInCharge && !steps().controllers().hasRunningMajority()) {
            steps().controllers().restart();
            steps().controllers().awaitLeader();
        }
        scope = checks.withZooKeeperConnect(scope);
        switch (journal.interruptedStep().orElseThrow()) {
            case ENTER_MIGRATION -> {
                // Once the quorum is the controller, only a broker in migration mode can rejoin.
                if (!isQuorumInCharge) {
                    steps().undoInterrupted(MigrationStep.BACK_TO_ZOOKEEPER);
                }
                if (journal.interruptedStep().equals(Optional.of(MigrationStep.ENTER_MIGRATION))
                        && steps().failback().isQuorumInCharge()) {
                    steps().controllers().restart();
                    steps().completeInterrupted();
                }
            }
            case ENTER_KRAFT -> steps().undoInterrupted(MigrationStep.BACK_TO_MIGRATION);
            case BACK_TO_MIGRATION, BACK_TO_ZOOKEEPER -> steps().completeInterrupted();
            default -> {}
        }
    }

    private MigrationScope refreshScope() {
        scope = scope.current(context);
        scope.requireLifecycle(context);
        return scope;
    }

    private MigrationSigns awaitBrokers() {
        MigrationSigns signs = access.awaitSigns(this::refreshScope, context, found -> scope.brokers().stream()
                .filter(node -> !found.brokers().containsKey(node))
                // The quorum announces every registered broker to those in migration mode, even a fenced one.
                .map(node -> "broker " + node + " does not report its mode; if it was removed, unregister it")
                .toList());
        RollbackChecks.requireNotFinalized(signs);
        return signs;
    }

    private MigrationStep next(MigrationSigns signs) {
        Set<Integer> kraft = signs.in(BrokerMode.KRAFT);
        if (isBrokerInCharge()) {
            if (!kraft.isEmpty()) {
                MigrationChecks.refuse(List.of("a broker is the ZooKeeper controller, but brokers " + kraft
                        + " run in KRaft mode. Stop the controllers, restart these brokers with their ZooKeeper"
                        + " settings, then repeat the call"));
            }
            if (journal.isInFailback()) {
                return MigrationStep.HAND_OVER;
            }
            return signs.in(BrokerMode.MIGRATION).isEmpty()
                    ? MigrationStep.REMOVE_CONTROLLERS
                    : MigrationStep.BACK_TO_ZOOKEEPER;
        }
        boolean hasQuorum = restoreQuorum(signs);
        if (!kraft.isEmpty()) {
            if (!hasQuorum) {
                MigrationChecks.refuse(List.of("the phase is unknown, because a majority of the"
                        + " controllers is not running and cannot be started. Brokers " + kraft
                        + " are in KRaft mode and cannot be restarted safely" + " without a controller. " + REPAIR));
            }
            scope = checks.withZooKeeperConnect(scope);
            checks.requireReversibleBrokers(scope, signs);
        }
        if (!isChecked) {
            checks.requirePartitionStates(steps());
            isChecked = true;
        }
        // A broker reads its configs from ZooKeeper as soon as it is back in migration mode, so both steps need this.
        if (!hasQuorum) {
            steps().sync().warnWithoutQuorum();
        } else if (!kraft.isEmpty() || steps().failback().isCopied()) {
            sync(kraft);
        }
        return kraft.isEmpty() ? MigrationStep.HAND_OVER : MigrationStep.BACK_TO_MIGRATION;
    }

    private void sync(Set<Integer> kraft) {
        int active = steps().failback().activeController().orElse(-1);
        // Without no-op records, nothing shows the end of a sync.
        if (scope.controllers().contains(active)
                && context.status(active).isRunning()
                && "0"
                        .equals(access.details()
                                .controllerConfig(active)
                                .orElse(Map.of())
                                .get(ZooKeeperSync.IDLE_INTERVAL))) {
            steps().failback().awaitZooKeeperHasAll();
            steps().sync().compareOnly();
        } else if (kraft.isEmpty()) {
            steps().sync().perform();
        } else {
            steps().sync().beforeBrokersReturn();
        }
    }

    /** {@code /controller} is missing during an election. */
    private boolean isBrokerInCharge() {
        AtomicInteger active = new AtomicInteger();
        context.await("a controller to be elected", context.settings().nodeTimeout(), () -> {
            active.set(steps().failback().activeController().orElse(-1));
            return active.get() < 0 ? List.of("ZooKeeper has no /controller") : List.of();
        });
        return !scope.controllers().contains(active.get());
    }

    /** A running quorum writes its last changes to ZooKeeper, so it is worth one attempt even if no broker needs it. */
    private boolean restoreQuorum(MigrationSigns signs) {
        Controllers controllers = steps().controllers();
        if (controllers.hasRunningMajority()) {
            return controllers.awaitLeader();
        }
        if (signs.in(BrokerMode.KRAFT).isEmpty() && context.journal().isIntended(Action.MIGRATION, RESTARTED)) {
            return false;
        }
        context.journal().intend(Action.MIGRATION, RESTARTED, Map.of());
        controllers.restart();
        if (!controllers.awaitLeader()) {
            return false;
        }
        awaitBrokers();
        return true;
    }
}
