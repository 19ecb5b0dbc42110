// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.StartCheck;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.zookeeper.ZooKeeperIdentity;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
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

/**
 * Takes the step that {@link MigrationRun} or {@link MigrationRollback} has chosen, between an intent and a result in the journal. Each
 * step can be repeated after a crash in the middle of it, because it skips the nodes that already report its result.
 *
 * <p>It also has the repairs that a call makes before it chooses a step: it completes or undoes interrupted restarts, and ends a failed
 * {@link Takeover}. Without them, the call would wait in vain for a node that is down, or for metadata that the brokers do not have.
 *
 * <p>An instance holds one {@link MigrationScope}, so the callers create a new one for each use. It also creates the helpers of the steps,
 * each with the context that it needs.
 */
final class MigrationSteps {
    /** The subject of the approval that the operator may have to give before the copy. */
    private static final String COPY_APPROVAL = "the copy of the metadata";

    private final MigrationScope scope;
    private final MigrationAccess access;
    private final RunContext context;
    private final BaselineVerifier verifier;
    private final MigrationRolls rolls;
    private final MigrationJournal journal;
    private final ZooKeeperNodes zooKeeper;

    MigrationSteps(MigrationScope scope, MigrationAccess access, RunContext context, BaselineVerifier verifier) {
        this.scope = scope;
        this.access = access;
        this.context = context;
        this.verifier = verifier;
        this.rolls = new MigrationRolls(scope.plan(), scope.brokers());
        this.journal = new MigrationJournal(context.journal());
        this.zooKeeper = new RetryingZooKeeper(access.zooKeeper(), context);
    }

    void takeStep(MigrationStep step) {
        context.signals().pauseOrEndIfRequested(context.tracker());
        beginStep(step);
        // Record that the copy needs an approval, so that a coordinator that resumes the run asks for it, even if that
        // coordinator was built without approvals.
        if (context.settings().needsApproval() && !context.journal().hasIntent(JournalKey.COPY_APPROVAL)) {
            context.journal().recordIntent(JournalKey.COPY_APPROVAL, Map.of("approval", "needed"));
        }
        switch (step) {
            case START_CONTROLLERS -> startAndCheckControllers();
            case ENTER_MIGRATION -> {
                startAndCheckControllers();
                new MigrationChecks(access, context).requireNoEarlierMetadata(readSigns(), this);
                enterMigration();
            }
            case AWAIT_COPY -> awaitCopy();
            case ENTER_KRAFT -> runRoll(rolls.brokerRoll(Roll.Purpose.KRAFT_MODE));
            case FINALIZE -> runRoll(rolls.controllerRoll());
            case BACK_TO_MIGRATION -> runRoll(rolls.brokerRoll(Roll.Purpose.BACK_TO_MIGRATION_MODE));
            case HAND_OVER -> failback().failBackToBroker();
            case BACK_TO_ZOOKEEPER -> restartBrokersInZooKeeperMode();
            case REMOVE_CONTROLLERS -> {
                // Every broker is in ZooKeeper mode, so an abandoned failback has nothing left to do.
                journal.clearPendingAlignment();
                controllers().stopAll();
                controllers().wipeAllStorage();
                zooKeeper.delete(Place.MIGRATION);
            }
        }
        context.journal().recordResult(JournalKey.MIGRATION_STEP);
    }

    /** Reports the step, and records its intent. That replaces the record of the previous step, and so of its interrupted restarts. */
    private void beginStep(MigrationStep step) {
        RunPhase phase = switch (step) {
            case START_CONTROLLERS, ENTER_MIGRATION, AWAIT_COPY, ENTER_KRAFT -> RunPhase.ROLLING;
            case FINALIZE -> RunPhase.FINALIZING;
            case BACK_TO_MIGRATION, HAND_OVER, BACK_TO_ZOOKEEPER, REMOVE_CONTROLLERS -> RunPhase.ROLLING_BACK;
        };
        context.tracker().enterPhase(phase, step.describe());
        context.journal().recordIntent(JournalKey.MIGRATION_STEP, Map.of("name", step.name()));
    }

    /**
     * Completes the interrupted restarts of an earlier call: starts the nodes that are down or, if none is, repeats the checks that follow
     * a start. It begins no other restart. Only a finalization completes a restart of the finalization: any other call starts that
     * controller unchanged.
     */
    void completeInterruptedRestarts() {
        Set<Integer> nodes = journal.interruptedNodes();
        if (nodes.isEmpty()) {
            return;
        }
        Roll.Purpose purpose = journal.interruptedStep()
                .flatMap(MigrationJournal::rollPurposeOf)
                .orElseThrow();
        if (purpose == Roll.Purpose.WITHOUT_ZOOKEEPER
                && !context.journal().mode().equals(Optional.of(RunJournal.Mode.FINALIZE))) {
            controllers().cancelFinalizationRestarts(nodes);
            return;
        }
        if (nodes.stream().noneMatch(this::isStopped)) {
            MigrationSigns signs = readSigns();
            // Leave out the nodes whose settings were not changed, or that report their old mode. They need a whole
            // restart, which is left to the step.
            nodes.removeIf(node -> !journal.restart(purpose, node).update().isDone()
                    || (hasResponded(signs, node)
                            && !nodesInTargetMode(purpose, signs).contains(node)));
        } else {
            // Start the stopped nodes without reading the signs, because that read would only time out on them.
            nodes.removeIf(node -> !isStopped(node));
        }
        restartOnly(purpose, nodes);
    }

    /**
     * For a rollback: returns the brokers that a forward step left down or unresponsive to their previous mode. It begins
     * {@code rollbackStep} in the journal, and runs that step's roll for these brokers only.
     *
     * <p>Before a return to ZooKeeper mode, it stops a running quorum. If the quorum took over before that stop, it begins no step and
     * restarts no broker, and the quorum stays stopped.
     */
    void undoInterruptedRestarts(MigrationStep rollbackStep) {
        Set<Integer> nodes = journal.interruptedNodes();
        if (nodes.stream().noneMatch(this::isStopped)) {
            // A broker that reports its mode is left to the regular steps of the rollback.
            nodes.removeAll(readSigns().brokers().keySet());
        }
        if (nodes.isEmpty()) {
            return;
        }
        if (rollbackStep == MigrationStep.BACK_TO_ZOOKEEPER && !tryStopQuorumBeforeTakeover()) {
            return;
        }
        Roll.Purpose purpose = MigrationJournal.rollPurposeOf(rollbackStep).orElseThrow();
        nodes.forEach(node -> journal.intendRestart(purpose, context.lifecycle().status(node)));
        beginStep(rollbackStep);
        restartOnly(purpose, nodes);
    }

    /** For a rollback: restarts these {@link FailedKraftBrokers} in migration mode, and completes interrupted restarts into that mode. */
    void restoreFailedKraftBrokers(Set<Integer> brokers) {
        beginStep(MigrationStep.BACK_TO_MIGRATION);
        Set<Integer> nodes = journal.interruptedNodes();
        nodes.addAll(brokers);
        restartOnly(Roll.Purpose.BACK_TO_MIGRATION_MODE, nodes);
    }

    StrandedBrokers strandedBrokers() {
        return new StrandedBrokers(context, scope);
    }

    /** For a rollback, after the failback: starts these {@link StrandedBrokers}, which must be in the scope, in ZooKeeper mode. */
    void restoreStrandedBrokers(Set<Integer> brokers) {
        beginStep(MigrationStep.BACK_TO_ZOOKEEPER);
        brokers.forEach(node -> journal.intendRestart(
                Roll.Purpose.BACK_TO_ZOOKEEPER_MODE, context.lifecycle().status(node)));
        restartOnly(Roll.Purpose.BACK_TO_ZOOKEEPER_MODE, brokers);
        brokers.forEach(strandedBrokers()::recordRestored);
    }

    /**
     * For a rollback: gives the brokers of an interrupted forward step their previous settings, if the new ones make them refuse the run's
     * client. It needs no read of the cluster.
     */
    void rollBackBrokersThatRefuseClient() {
        // AWAIT_COPY stands for "no interrupted step" here: it restarts no broker, so the method returns.
        MigrationStep step = journal.interruptedStep().orElse(MigrationStep.AWAIT_COPY);
        if (journal.interruptedNodes().isEmpty()
                || (step != MigrationStep.ENTER_MIGRATION && step != MigrationStep.ENTER_KRAFT)) {
            return;
        }
        Roll forwardRoll = rolls.brokerRoll(MigrationJournal.rollPurposeOf(step).orElseThrow());
        RunContext rollContext = contextFor(forwardRoll);
        // Undoing ENTER_MIGRATION leads to ZooKeeper mode, in which no broker can rejoin if the quorum is in charge.
        if (step == MigrationStep.ENTER_KRAFT || !failback().isQuorumInCharge()) {
            rollContext
                    .nodeUpdate()
                    .undoRollFor(rollContext, forwardRoll)
                    .ifPresent(undoRoll ->
                            NodeRoller.revertNodesThatRefuseClient(rollContext, undoRoll, verifier, () -> {}));
        }
    }

    private void restartOnly(Roll.Purpose purpose, Set<Integer> nodes) {
        if (!nodes.isEmpty()) {
            Roll roll = purpose == Roll.Purpose.WITHOUT_ZOOKEEPER ? rolls.controllerRoll() : rolls.brokerRoll(purpose);
            Set<Integer> skipped = new TreeSet<>();
            roll.steps().stream()
                    .map(NodeStep::nodeId)
                    .filter(node -> !nodes.contains(node))
                    .forEach(skipped::add);
            new NodeRoller(contextFor(roll), roll, verifier).run(skipped);
        }
    }

    private boolean isStopped(int node) {
        return context.lifecycle().status(node).isStopped();
    }

    private static boolean hasResponded(MigrationSigns signs, int node) {
        return signs.brokers().containsKey(node) || signs.controllers().containsKey(node);
    }

    /** The nodes that a roll need not restart, because they report the mode that it gives them or, in a rollback, an earlier one. */
    private static Set<Integer> nodesInTargetMode(Roll.Purpose purpose, MigrationSigns signs) {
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

    /** The context for a roll. Only the roll back to ZooKeeper mode runs without a quorum. */
    private RunContext contextFor(Roll roll) {
        return contextFor(roll.purpose() == Roll.Purpose.BACK_TO_ZOOKEEPER_MODE ? Era.ZOOKEEPER : Era.KRAFT, roll);
    }

    /**
     * The run's context with a plan for this roll, and with the {@link MigrationUpdate} that changes its nodes. In the KRaft era, the
     * gateway also reads the quorum from the controllers.
     */
    private RunContext contextFor(Era era, Roll roll) {
        ClusterGateway gateway =
                era == Era.KRAFT ? new MigrationGateway(context.gateway(), access.quorum()) : context.gateway();
        return context.with(
                rolls.asUpgradePlan(era, roll),
                gateway,
                new MigrationUpdate(scope, roll.purpose(), this::finalizationObstacle, this::takeover));
    }

    /**
     * Why no controller may lose the migration flag yet; empty if every broker reports KRaft mode. A controller without the flag would end
     * the migration, and cut off the brokers that still use ZooKeeper.
     */
    private Optional<String> finalizationObstacle() {
        MigrationSigns signs = access.readSignsWithRetry(scope, context.lifecycle());
        return signs.in(BrokerMode.KRAFT).containsAll(scope.brokers())
                ? Optional.empty()
                : Optional.of("not every broker reports KRaft mode: " + signs.describe() + ".");
    }

    /** Reads the signs. A denied read ends the run, unless an interrupted node is down: the run must start that node first. */
    private MigrationSigns readSigns() {
        MigrationSigns signs = access.readSignsWithRetry(scope, context.lifecycle());
        return signs.unseen().isEmpty() || journal.interruptedNodes().stream().anyMatch(this::isStopped)
                ? signs
                : MigrationAccess.requireNotDenied(signs);
    }

    Controllers controllers() {
        return new Controllers(contextFor(rolls.controllerRoll()), scope);
    }

    PartitionEpochs partitionEpochs() {
        return new PartitionEpochs(contextFor(Era.ZOOKEEPER, rolls.controllerRoll()), zooKeeper);
    }

    ControllerFailback failback() {
        return new ControllerFailback(contextFor(rolls.controllerRoll()), scope, zooKeeper, partitionEpochs());
    }

    ZooKeeperSync zooKeeperSync() {
        return new ZooKeeperSync(
                context,
                zooKeeper,
                controllers(),
                new ZooKeeperComparison(
                        contextFor(Era.ZOOKEEPER, rolls.controllerRoll()), zooKeeper, access.details()));
    }

    /** Starts the controller that an interrupted {@link ZooKeeperSync} has left down, if the quorum is still in charge. */
    void completeControllerRestart() {
        if (controllers().isActiveRestartInterrupted() && failback().isQuorumInCharge()) {
            controllers().completeActiveRestart();
        }
    }

    Takeover takeover() {
        return new Takeover(context, scope, failback());
    }

    /**
     * Gives the brokers a controller again if a {@link Takeover} has failed, and does nothing otherwise. A rollback lets a broker become
     * the controller; a start restarts the controllers with the request's corrected settings, but only once the copy has ended. This
     * precedes the run's other checks, because they need current metadata from the brokers.
     */
    void endFailedTakeover(RunJournal.Mode mode) {
        if (journal.isRollbackCommitted() || !takeover().isStuck() || !allNodesStillUseZooKeeper()) {
            return;
        }
        new MigrationChecks(access, context).requireOwnControllers(scope);
        MigrationChecks.refuseIfAny(
                ZooKeeperIdentity.findMismatch(zooKeeper, scope.plan().clusterId(), scope::controllers).stream()
                        .toList());
        if (mode == RunJournal.Mode.ROLL_BACK) {
            // The intent of HAND_OVER replaces the record of the interrupted restarts. So mark the brokers that may be
            // unable to run in migration mode, and start any other that is down.
            if (journal.interruptedStep().equals(Optional.of(MigrationStep.ENTER_MIGRATION))) {
                journal.interruptedNodes().forEach(strandedBrokers()::mark);
            }
            Set<Integer> stranded = strandedBrokers().stoppedIds();
            Roll roll = rolls.brokerRoll(Roll.Purpose.MIGRATION_MODE);
            journal.interruptedNodes().stream()
                    .filter(node -> isStopped(node) && !stranded.contains(node))
                    .forEach(node -> new StartCheck(contextFor(roll), roll, node).startOrWarn());
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNREACHABLE,
                            ZooKeeperSync.ZOOKEEPER_COPY,
                            "ZooKeeper was not compared with KRaft, because the brokers have no current metadata. "
                                    + ZooKeeperSync.MANUAL_CHECK_ADVICE);
            beginStep(MigrationStep.HAND_OVER);
            failback().electWithoutMetadata();
        } else if (failback().isMetadataCopied()) {
            // Record the failure first, because the restart clears the logged error that shows it.
            takeover().recordPending();
            controllers().restartAllWithRequestedSettings();
            if (context.stoppedNodesOfRun().isEmpty()) {
                takeover().awaitFirstCallToBrokers();
            }
        }
    }

    /**
     * Whether no broker is in KRaft mode, and no controller runs without the migration flag. After a failed takeover, the other brokers may
     * not know the one that restarted last, so it cannot be asked. A broker that does not respond therefore counts if the journal shows
     * that it got the settings of migration mode, and not those of KRaft mode.
     */
    private boolean allNodesStillUseZooKeeper() {
        Set<Integer> brokers = new TreeSet<>(journal.initialBrokers(scope.plan()));
        brokers.addAll(scope.brokers());
        MigrationSigns signs = access.signs().apply(brokers);
        return signs.in(BrokerMode.KRAFT).isEmpty()
                && signs.controllersWithoutFlag().isEmpty()
                && brokers.stream()
                        .allMatch(node -> signs.brokers().containsKey(node)
                                || (journal.restart(Roll.Purpose.MIGRATION_MODE, node)
                                                .update()
                                                .isDone()
                                        && !journal.restart(Roll.Purpose.KRAFT_MODE, node)
                                                .update()
                                                .isBegun()));
    }

    private void startAndCheckControllers() {
        controllers().formatAndStartStopped();
        new MigrationChecks(access, context).requireInheritedSettings(scope, controllers());
    }

    /** Restarts the brokers in migration mode. The last of these restarts starts the copy, so a required approval is awaited before it. */
    private void enterMigration() {
        Roll fullRoll = rolls.brokerRoll(Roll.Purpose.MIGRATION_MODE);
        if (needsCopyApproval()) {
            // Roll all brokers except the last one that is not in migration mode yet.
            Set<Integer> inMigrationMode = readSigns().in(BrokerMode.MIGRATION);
            List<Wave> waves = new ArrayList<>(fullRoll.waves());
            fullRoll.waves().stream()
                    .filter(wave -> !inMigrationMode.containsAll(wave.nodeIds()))
                    .reduce((earlier, later) -> later)
                    .ifPresent(waves::remove);
            if (!waves.isEmpty()) {
                runRoll(new Roll(fullRoll.purpose(), fullRoll.version(), fullRoll.change(), waves));
            }
            awaitCopyApproval("the restart of the last broker");
        }
        runRoll(fullRoll);
    }

    private boolean needsCopyApproval() {
        return context.journal().hasIntent(JournalKey.COPY_APPROVAL)
                && !context.journal().isApproved(COPY_APPROVAL);
    }

    private void awaitCopyApproval(String trigger) {
        context.signals().awaitApproval(context.tracker(), COPY_APPROVAL + ", which begins with " + trigger);
        context.journal().recordApproval(COPY_APPROVAL);
    }

    /**
     * Waits until the controllers have copied the metadata. Every broker is in migration mode by now, so starting stopped controllers can
     * begin the copy, and a required approval is awaited before that.
     */
    private void awaitCopy() {
        if (!controllers().stoppedIds().isEmpty()) {
            if (needsCopyApproval()) {
                awaitCopyApproval("the start of the controllers");
            }
            startAndCheckControllers();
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

    /**
     * Restarts the brokers with their original settings. If the quorum has just taken over, it restarts none, and the rollback continues
     * with {@code HAND_OVER}.
     */
    private void restartBrokersInZooKeeperMode() {
        if (tryStopQuorumBeforeTakeover()) {
            ControllerFailback failback = failback();
            runRoll(rolls.brokerRoll(
                    Roll.Purpose.BACK_TO_ZOOKEEPER_MODE, failback.activeController(), failback.recordedStuckLeaders()));
        }
    }

    /**
     * Stops a quorum that is waiting for the brokers, because it could take over in the middle of the rollback. Returns false if the quorum
     * took over before the stop. The cluster has no controller then, so an abort or a pause stays deferred.
     */
    private boolean tryStopQuorumBeforeTakeover() {
        if (controllers().hasRunningMajority()) {
            context.signals().deferAbortAndPause();
            controllers().stopAll();
            if (failback().isQuorumInCharge()) {
                return false;
            }
            context.signals().allowAbortAndPause();
        }
        return true;
    }

    /**
     * Runs the roll for the nodes that do not report its target mode yet. The observed mode wins over the journal, because a node may have
     * been reverted since its restart.
     */
    private void runRoll(Roll roll) {
        Set<Integer> finishedNodes = nodesInTargetMode(roll.purpose(), readSigns());
        RunContext rollContext = contextFor(roll);
        // A node that this run has restarted also needs the request's settings, and not only the right mode.
        finishedNodes.removeIf(
                node -> journal.restart(roll.purpose(), node).stop().isBegun()
                        && !rollContext
                                .nodeUpdate()
                                .describeSettingMismatches(rollContext, node, roll)
                                .isEmpty());
        // The roller skips a node whose restart the journal records as done. Renew the intent for each running node
        // that this run has already tried to restart, and that still lacks the roll's mode or settings.
        for (NodeStep step : roll.steps()) {
            if (!finishedNodes.contains(step.nodeId())
                    && journal.restart(roll.purpose(), step.nodeId()).stop().isBegun()) {
                NodeStatus status = context.lifecycle().status(step.nodeId());
                if (status.isRunning()) {
                    journal.intendRestart(roll.purpose(), status);
                }
            }
        }
        new NodeRoller(rollContext, roll, verifier).run(finishedNodes);
    }
}
