// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.zookeeper.ZooKeeperIdentity;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.state.RunPhase;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Takes one step of a migration. Each can be repeated after a crash in the middle of it. */
final class MigrationSteps {
    private static final String COPY = "the copy of the metadata";

    private final MigrationScope scope;
    private final MigrationAccess access;
    private final RunContext context;
    private final Verifier verifier;
    private final MigrationRolls rolls;
    private final MigrationJournal journal;
    private final ZooKeeperNodes zooKeeper;

    MigrationSteps(MigrationScope scope, MigrationAccess access, RunContext context, Verifier verifier) {
        this.scope = scope;
        this.access = access;
        this.context = context;
        this.verifier = verifier;
        this.rolls = new MigrationRolls(scope.plan(), scope.brokers());
        this.journal = new MigrationJournal(context.journal());
        this.zooKeeper = new RetryingZooKeeper(access.zooKeeper(), context);
    }

    void take(MigrationStep step) {
        context.signals().safePoint(context.tracker());
        begin(step);
        // Recorded, so that a coordinator that resumes the run asks for the approval however it was built.
        if (context.settings().needsApproval() && !context.journal().isIntended(Action.MIGRATION, COPY)) {
            context.journal().intend(Action.MIGRATION, COPY, Map.of("approval", "needed"));
        }
        switch (step) {
            case START_CONTROLLERS -> startControllers();
            case ENTER_MIGRATION -> {
                startControllers();
                enterMigration();
            }
            case AWAIT_COPY -> awaitCopy();
            case ENTER_KRAFT -> roll(rolls.brokers(Roll.Purpose.KRAFT_MODE));
            case FINALIZE -> roll(rolls.controllers());
            case BACK_TO_MIGRATION -> roll(rolls.brokers(Roll.Purpose.BACK_TO_MIGRATION_MODE));
            case HAND_OVER -> failback().perform();
            case BACK_TO_ZOOKEEPER -> backToZooKeeper();
            case REMOVE_CONTROLLERS -> {
                controllers().stop();
                controllers().wipe();
                zooKeeper.delete(Place.MIGRATION);
            }
        }
        context.journal().done(Action.MIGRATION, MigrationJournal.STEP, Map.of());
    }

    private void begin(MigrationStep step) {
        RunPhase phase =
                switch (step) {
                    case START_CONTROLLERS, ENTER_MIGRATION, AWAIT_COPY, ENTER_KRAFT -> RunPhase.ROLLING;
                    case FINALIZE -> RunPhase.FINALIZING;
                    case BACK_TO_MIGRATION, HAND_OVER, BACK_TO_ZOOKEEPER, REMOVE_CONTROLLERS -> RunPhase.ROLLING_BACK;
                };
        context.tracker().phase(phase, step.describe());
        context.journal().intend(Action.MIGRATION, MigrationJournal.STEP, Map.of("name", step.name()));
    }

    /** Completes the restarts that an earlier run left in progress, and begins no other. */
    void completeInterrupted() {
        Set<Integer> nodes = journal.interruptedNodes();
        if (nodes.isEmpty()) {
            return;
        }
        Roll.Purpose purpose =
                journal.interruptedStep().flatMap(MigrationJournal::purpose).orElseThrow();
        // A stopped node is started without a read that would only time out on it.
        if (nodes.stream().noneMatch(this::isStopped)) {
            MigrationSigns signs = signs();
            nodes.removeIf(node -> !journal.isDone(Action.SWAP, purpose, node)
                    || (reports(signs, node) && !changedBy(purpose, signs).contains(node)));
        } else {
            nodes.removeIf(node -> !isStopped(node));
        }
        restartOnly(purpose, nodes);
    }

    /** Returns the brokers that a forward step left down or unresponsive to the mode that they came from. */
    void undoInterrupted(MigrationStep opposite) {
        Set<Integer> nodes = journal.interruptedNodes();
        if (nodes.stream().noneMatch(this::isStopped)) {
            nodes.removeAll(signs().brokers().keySet());
        }
        if (nodes.isEmpty()) {
            return;
        }
        if (opposite == MigrationStep.BACK_TO_ZOOKEEPER && !stopWaitingQuorum()) {
            return;
        }
        Roll.Purpose purpose = MigrationJournal.purpose(opposite).orElseThrow();
        nodes.forEach(node -> journal.intendRestart(purpose, context.lifecycle().status(node)));
        begin(opposite);
        restartOnly(purpose, nodes);
    }

    /** Restores the brokers that an interrupted forward step has made refuse the run's client. It needs no read of the cluster. */
    void restoreLockedBrokers() {
        MigrationStep step = journal.interruptedStep().orElse(MigrationStep.AWAIT_COPY);
        if (journal.interruptedNodes().isEmpty()
                || (step != MigrationStep.ENTER_MIGRATION && step != MigrationStep.ENTER_KRAFT)) {
            return;
        }
        Roll forward = rolls.brokers(MigrationJournal.purpose(step).orElseThrow());
        RunContext own = in(forward);
        // Once the quorum is the controller, only a broker in migration mode can rejoin.
        if (step == MigrationStep.ENTER_KRAFT || !failback().isQuorumInCharge()) {
            own.update().revert(own, forward).ifPresent(back -> NodeRoller.restoreLockedNodes(own, back, verifier));
        }
    }

    private void restartOnly(Roll.Purpose purpose, Set<Integer> nodes) {
        if (!nodes.isEmpty()) {
            Roll roll = purpose == Roll.Purpose.WITHOUT_ZOOKEEPER ? rolls.controllers() : rolls.brokers(purpose);
            Set<Integer> others = new TreeSet<>();
            roll.steps().stream()
                    .map(NodeStep::nodeId)
                    .filter(node -> !nodes.contains(node))
                    .forEach(others::add);
            new NodeRoller(in(roll), roll, verifier).run(others);
        }
    }

    private boolean isStopped(int node) {
        return context.lifecycle().status(node).isStopped();
    }

    private static boolean reports(MigrationSigns signs, int node) {
        return signs.brokers().containsKey(node) || signs.controllers().containsKey(node);
    }

    /** The nodes that already run with the settings that a roll gives them. */
    private static Set<Integer> changedBy(Roll.Purpose purpose, MigrationSigns signs) {
        Set<Integer> nodes = new TreeSet<>();
        switch (purpose) {
            case WITHOUT_ZOOKEEPER -> nodes.addAll(signs.controllersWithoutFlag());
            case KRAFT_MODE -> nodes.addAll(signs.in(BrokerMode.KRAFT));
            case BACK_TO_ZOOKEEPER_MODE -> nodes.addAll(signs.in(BrokerMode.ZOOKEEPER));
            case BACK_TO_MIGRATION_MODE -> {
                nodes.addAll(signs.in(BrokerMode.MIGRATION));
                nodes.addAll(signs.in(BrokerMode.ZOOKEEPER));
            }
            default -> nodes.addAll(signs.in(BrokerMode.MIGRATION));
        }
        return nodes;
    }

    private RunContext in(Roll roll) {
        return in(roll.purpose() == Roll.Purpose.BACK_TO_ZOOKEEPER_MODE ? Era.ZOOKEEPER : Era.KRAFT, roll);
    }

    private RunContext in(Era era, Roll roll) {
        ClusterGateway gateway =
                era == Era.KRAFT ? new MigrationGateway(context.gateway(), access.quorum()) : context.gateway();
        return context.with(
                rolls.frame(era, roll),
                gateway,
                new MigrationUpdate(scope, roll.purpose(), this::notFinal, this::takeover));
    }

    /** Why no controller may run without the flag: it would end the migration, and leave these brokers behind. */
    private Optional<String> notFinal() {
        MigrationSigns signs = access.confirmedSigns(scope, context.lifecycle());
        return signs.in(BrokerMode.KRAFT).containsAll(scope.brokers())
                ? Optional.empty()
                : Optional.of("not every broker reports KRaft mode: " + signs.describe() + ".");
    }

    /** An authorization error must not end the run while one of its nodes is down. */
    private MigrationSigns signs() {
        MigrationSigns signs = access.confirmedSigns(scope, context.lifecycle());
        return signs.unseen().isEmpty() || journal.interruptedNodes().stream().anyMatch(this::isStopped)
                ? signs
                : MigrationAccess.unlessDenied(signs);
    }

    Controllers controllers() {
        return new Controllers(in(rolls.controllers()), scope);
    }

    PartitionEpochs partitionEpochs() {
        return new PartitionEpochs(in(Era.ZOOKEEPER, rolls.controllers()), zooKeeper);
    }

    ControllerFailback failback() {
        return new ControllerFailback(in(rolls.controllers()), scope, zooKeeper, partitionEpochs());
    }

    ZooKeeperSync sync() {
        return new ZooKeeperSync(
                context,
                zooKeeper,
                controllers(),
                new ZooKeeperComparison(in(Era.ZOOKEEPER, rolls.controllers()), zooKeeper, access.details()));
    }

    /** Starts a controller that an interrupted sync has left down. */
    void completeControllerRestart() {
        if (controllers().isRestartPending() && failback().isQuorumInCharge()) {
            controllers().completeRestart();
        }
    }

    Takeover takeover() {
        return new Takeover(context, scope, failback());
    }

    /** Gives the brokers a controller again after a failed takeover. Until then, their metadata is of no use to any check. */
    void endFailedTakeover(RunJournal.Mode mode) {
        if (journal.isRollbackCommitted() || !takeover().isStuck() || !areAllInMigrationMode()) {
            return;
        }
        new MigrationChecks(access, context).requireOwnControllers(scope);
        MigrationChecks.refuse(
                ZooKeeperIdentity.mismatch(zooKeeper, scope.plan().clusterId(), scope::controllers).stream()
                        .toList());
        if (mode == RunJournal.Mode.ROLL_BACK) {
            // The next step replaces the record of an interrupted restart, so a broker that is down could be forgotten.
            journal.interruptedNodes().stream().filter(this::isStopped).forEach(node -> context.lifecycle()
                    .start(context.journal().fence(), node));
            context.tracker()
                    .warn("ZooKeeper was not compared with KRaft, because the brokers have no current metadata. "
                            + ZooKeeperSync.CHECK);
            begin(MigrationStep.HAND_OVER);
            failback().electWithoutMetadata();
        } else if (failback().isCopied()) {
            takeover().recordPending();
            controllers().restartWithRequest();
            if (context.stoppedNodes().isEmpty()) {
                takeover().await();
            }
        }
    }

    /** The other brokers may not know the one that restarted last, so the journal stands in for a broker that cannot be asked. */
    private boolean areAllInMigrationMode() {
        Set<Integer> brokers = new TreeSet<>(journal.initialBrokers(scope.plan()));
        brokers.addAll(scope.brokers());
        MigrationSigns signs = access.signs().apply(brokers);
        return signs.in(BrokerMode.KRAFT).isEmpty()
                && signs.controllersWithoutFlag().isEmpty()
                && brokers.stream()
                        .allMatch(node -> signs.brokers().containsKey(node)
                                || (journal.isDone(Action.SWAP, Roll.Purpose.MIGRATION_MODE, node)
                                        && !journal.isIntended(Action.SWAP, Roll.Purpose.KRAFT_MODE, node)));
    }

    private void startControllers() {
        controllers().start();
        new MigrationChecks(access, context).requireInheritedSettings(scope, controllers());
    }

    /** The restart of the last broker that is not in migration mode starts the copy, so the approval comes before it. */
    private void enterMigration() {
        Roll all = rolls.brokers(Roll.Purpose.MIGRATION_MODE);
        if (needsApproval()) {
            Set<Integer> entered = signs().in(BrokerMode.MIGRATION);
            List<Wave> waves = new ArrayList<>(all.waves());
            all.waves().stream()
                    .filter(wave -> !entered.containsAll(wave.nodeIds()))
                    .reduce((earlier, later) -> later)
                    .ifPresent(waves::remove);
            if (!waves.isEmpty()) {
                roll(new Roll(all.purpose(), all.version(), all.change(), waves));
            }
            awaitApproval("the restart of the last broker");
        }
        roll(all);
    }

    private boolean needsApproval() {
        return context.journal().isIntended(Action.MIGRATION, COPY)
                && !context.journal().isApproved(COPY);
    }

    private void awaitApproval(String trigger) {
        context.signals().awaitApproval(context.tracker(), COPY + ", which begins with " + trigger);
        context.journal().approved(COPY);
    }

    private void awaitCopy() {
        if (!controllers().stopped().isEmpty()) {
            if (needsApproval()) {
                awaitApproval("the start of the controllers");
            }
            startControllers();
        }
        context.await("the controllers to copy the metadata", context.settings().gateTimeout(), () -> {
            boolean isCopied = access.pollSigns(scope)
                    .phase()
                    .filter(phase -> phase.compareTo(MigrationPhase.COPIED) >= 0)
                    .isPresent();
            return isCopied
                    ? List.of()
                    : List.of("they do not have the topics yet; they wait for every"
                            + " broker that ZooKeeper lists, and log the missing ones");
        });
    }

    private void backToZooKeeper() {
        if (stopWaitingQuorum()) {
            ControllerFailback failback = failback();
            roll(rolls.brokers(
                    Roll.Purpose.BACK_TO_ZOOKEEPER_MODE, failback.activeController(), failback.stuckLeaders()));
        }
    }

    /** A quorum that waits for the brokers could take over in the middle of the rollback. Returns false if it just has. */
    private boolean stopWaitingQuorum() {
        if (controllers().hasRunningMajority()) {
            context.signals().deferAbortAndPause();
            controllers().stop();
            if (failback().isQuorumInCharge()) {
                return false;
            }
            context.signals().allowAbortAndPause();
        }
        return true;
    }

    /** The observed mode wins over the journal: a node may have been reverted since its restart. */
    private void roll(Roll roll) {
        Set<Integer> changed = changedBy(roll.purpose(), signs());
        RunContext own = in(roll);
        changed.removeIf(node -> journal.isIntended(Action.STOP, roll.purpose(), node)
                && !own.update().differences(own, node, roll).isEmpty());
        for (NodeStep step : roll.steps()) {
            if (!changed.contains(step.nodeId()) && journal.isIntended(Action.STOP, roll.purpose(), step.nodeId())) {
                NodeStatus status = context.lifecycle().status(step.nodeId());
                if (status.isRunning()) {
                    journal.intendRestart(roll.purpose(), status);
                }
            }
        }
        new NodeRoller(own, roll, verifier).run(changed);
    }
}
