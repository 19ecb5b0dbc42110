// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Takes one step of a migration. Each can be taken again after a crash in the middle of it. */
final class MigrationSteps {
    private final MigrationPlan plan;
    private final MigrationAccess access;
    private final RunContext context;
    private final Verifier verifier;
    private final MigrationRolls rolls;
    private final ZooKeeperNodes zooKeeper;

    MigrationSteps(MigrationPlan plan, MigrationAccess access, RunContext context, Verifier verifier) {
        this.plan = plan;
        this.access = access;
        this.context = context;
        this.verifier = verifier;
        this.rolls = new MigrationRolls(plan);
        this.zooKeeper = new RetryingZooKeeper(access.zooKeeper(), context);
    }

    void take(MigrationStep step) {
        switch (step) {
            case START_CONTROLLERS -> {
                refuseSecondAttempt();
                controllers(Era.KRAFT).start();
            }
            case ENTER_MIGRATION -> {
                controllers(Era.KRAFT).start();
                enterMigration();
            }
            case AWAIT_COPY -> awaitCopy();
            case ENTER_KRAFT -> roll(Era.KRAFT, rolls.brokers(Roll.Purpose.KRAFT_MODE), BrokerMode.KRAFT);
            case FINALIZE -> finalizeControllers();
            case BACK_TO_MIGRATION ->
                roll(Era.KRAFT, rolls.brokers(Roll.Purpose.BACK_TO_MIGRATION_MODE), BrokerMode.MIGRATION);
            case HAND_OVER -> handOver().perform();
            case BACK_TO_ZOOKEEPER ->
                roll(
                        Era.ZOOKEEPER,
                        rolls.brokers(
                                Roll.Purpose.BACK_TO_ZOOKEEPER_MODE, handOver().decider()),
                        BrokerMode.ZOOKEEPER);
            case REMOVE_CONTROLLERS -> {
                controllers(Era.ZOOKEEPER).stop();
                controllers(Era.ZOOKEEPER).wipe();
                zooKeeper.delete(Place.MIGRATION);
            }
        }
    }

    boolean brokerDecides() {
        return handOver().isDone();
    }

    /** Whether a roll left a node down; a step of another kind is decided again. */
    boolean hasNodeDown(MigrationStep step, List<String> unseen) {
        return !unseen.isEmpty()
                && switch (step) {
                    case ENTER_MIGRATION, ENTER_KRAFT, BACK_TO_MIGRATION, BACK_TO_ZOOKEEPER, FINALIZE -> true;
                    case START_CONTROLLERS, AWAIT_COPY, HAND_OVER, REMOVE_CONTROLLERS -> false;
                };
    }

    /** A node that an earlier run restarted reports its new mode before it is in sync, so its restart must still be completed. */
    void awaitRestarted(MigrationStep step, MigrationSigns signs) {
        switch (step) {
            case ENTER_MIGRATION ->
                complete(Era.KRAFT, rolls.brokers(Roll.Purpose.MIGRATION_MODE), signs.in(BrokerMode.MIGRATION));
            case ENTER_KRAFT -> complete(Era.KRAFT, rolls.brokers(Roll.Purpose.KRAFT_MODE), signs.in(BrokerMode.KRAFT));
            case FINALIZE -> complete(Era.KRAFT, rolls.controllers(), signs.controllersWithoutFlag());
            case BACK_TO_MIGRATION ->
                complete(Era.KRAFT, rolls.brokers(Roll.Purpose.BACK_TO_MIGRATION_MODE), signs.in(BrokerMode.MIGRATION));
            case BACK_TO_ZOOKEEPER ->
                complete(
                        Era.ZOOKEEPER,
                        rolls.brokers(Roll.Purpose.BACK_TO_ZOOKEEPER_MODE),
                        signs.in(BrokerMode.ZOOKEEPER));
            case HAND_OVER -> {
                // Once a broker is the controller, the phase no longer shows that this step is unfinished.
                if (brokerDecides()) {
                    handOver().complete();
                }
            }
            case START_CONTROLLERS, AWAIT_COPY, REMOVE_CONTROLLERS -> {}
        }
    }

    private void complete(Era era, Roll roll, Set<Integer> inNewMode) {
        Set<Integer> others = new TreeSet<>();
        for (NodeStep step : roll.steps()) {
            if (!inNewMode.contains(step.nodeId())
                    || !context.journal()
                            .isDone(
                                    Action.SWAP,
                                    RunJournal.restartKey(roll.purpose().name(), step.nodeId()))) {
                others.add(step.nodeId());
            }
        }
        new NodeRoller(in(era, roll), roll, verifier).run(others);
    }

    private RunContext in(Era era, Roll roll) {
        NodeUpdate swap = new MigrationUpdate(
                plan, () -> MigrationRun.notFinal(access.confirmedSigns(plan, context.lifecycle()), plan));
        ClusterGateway gateway =
                era == Era.KRAFT ? new MigrationGateway(context.gateway(), access.quorum()) : context.gateway();
        return context.with(rolls.frame(era, roll), gateway, swap);
    }

    /** An authorization error must not end the run while one of its nodes is down. */
    private MigrationSigns signs() {
        MigrationSigns signs = access.confirmedSigns(plan, context.lifecycle());
        return signs.unseen().isEmpty() || !context.stoppedNodes().isEmpty()
                ? signs
                : MigrationAccess.unlessDenied(signs);
    }

    private Controllers controllers(Era era) {
        return new Controllers(in(era, rolls.controllers()), plan);
    }

    private ControllerFailback handOver() {
        PartitionEpochs epochs = new PartitionEpochs(in(Era.ZOOKEEPER, rolls.controllers()), zooKeeper);
        return new ControllerFailback(in(Era.KRAFT, rolls.controllers()), plan, zooKeeper, epochs);
    }

    private void refuseSecondAttempt() {
        if (ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .isPresent()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "No controller was started: /migration in ZooKeeper says that an earlier attempt has copied"
                                    + " everything, and a new quorum would delete every topic from ZooKeeper.",
                            "Make sure that no controller of that attempt runs, then delete /migration."));
        }
    }

    /** The restart of the last broker starts the copy, so whoever is to approve it is asked before. */
    private void enterMigration() {
        Roll all = rolls.brokers(Roll.Purpose.MIGRATION_MODE);
        String copy = "the copy of the metadata";
        if (context.settings().pauses().approval() == RunSettings.Approval.NEEDED
                && !context.journal().isApproved(copy)) {
            int most = all.waves().size() - 1;
            if (most > 0) {
                roll(
                        Era.KRAFT,
                        new Roll(
                                all.purpose(),
                                all.version(),
                                all.change(),
                                all.waves().subList(0, most)),
                        BrokerMode.MIGRATION);
            }
            context.signals()
                    .awaitApproval(context.tracker(), copy + ", which begins with the restart of the last broker");
            context.journal().approved(copy);
        }
        roll(Era.KRAFT, all, BrokerMode.MIGRATION);
    }

    private void awaitCopy() {
        context.await(
                "the controllers to copy the metadata",
                context.settings().timeouts().gate(),
                () -> {
                    MigrationSigns signs = access.pollSigns(plan);
                    boolean isCopied = signs.phase()
                            .filter(phase -> phase.compareTo(MigrationPhase.COPIED) >= 0)
                            .isPresent();
                    return isCopied
                            ? List.of()
                            : List.of(
                                    "they do not know the topics yet; they wait for every broker that ZooKeeper names,"
                                            + " and log which are missing");
                });
    }

    private void finalizeControllers() {
        handOver().awaitZooKeeperHasAll();
        Roll roll = rolls.controllers();
        Set<Integer> done = signs().controllersWithoutFlag();
        new NodeRoller(in(Era.KRAFT, roll), roll, verifier).run(done);
    }

    private void roll(Era era, Roll roll, BrokerMode wanted) {
        Set<Integer> there = new TreeSet<>(signs().in(wanted));
        roll.steps().stream().filter(step -> !there.contains(step.nodeId())).forEach(step -> beginAnew(roll, step));
        new NodeRoller(in(era, roll), roll, verifier).run(there);
    }

    /** What a node runs in wins over what was written of its turn: somebody may have put it back since. */
    private void beginAnew(Roll roll, NodeStep step) {
        String turn = RunJournal.restartKey(roll.purpose().name(), step.nodeId());
        NodeStatus status = context.lifecycle().status(step.nodeId());
        Optional<String> running = status.startId().filter(id -> status.isRunning());
        if (running.isPresent() && context.journal().isIntended(Action.STOP, turn)) {
            context.journal().intend(Action.TURN, turn, Map.of());
            context.journal().intend(Action.STOP, turn, Map.of("startId", running.get()));
        }
    }
}
