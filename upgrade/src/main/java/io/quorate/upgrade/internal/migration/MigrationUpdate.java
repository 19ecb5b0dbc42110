// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.phase.ReadBack;
import io.quorate.upgrade.internal.roll.RestoredFile;
import io.quorate.upgrade.internal.run.FinalizingWrite;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Changes a node's settings during its restart in a migration roll, where an upgrade would install a release. A forward roll applies the
 * plan's settings for the next mode. A rollback or a revert restores the file that was saved before.
 *
 * <p>The file is saved on the node itself, before a step changes it. {@code Admin} shows no secrets, so the original settings could not be
 * rebuilt from what the node reports.
 */
final class MigrationUpdate implements NodeUpdate {
    private final MigrationScope scope;

    /** The purpose of the step's own roll. The roll that a method receives has another purpose if it reverts a failed node. */
    private final Roll.Purpose stepPurpose;

    /**
     * Why no controller may lose the migration flag yet. It is evaluated again for each controller, because Kafka itself refuses nothing.
     */
    private final Supplier<Optional<String>> finalizationObstacle;

    private final Supplier<Takeover> takeover;

    MigrationUpdate(
            MigrationScope scope,
            Roll.Purpose stepPurpose,
            Supplier<Optional<String>> finalizationObstacle,
            Supplier<Takeover> takeover) {
        this.scope = scope;
        this.stepPurpose = stepPurpose;
        this.finalizationObstacle = finalizationObstacle;
        this.takeover = takeover;
    }

    /** Records that a controller still has its flag, so that a finalization which ends before the removal can be rolled back. */
    @Override
    public void prepareUndo(RunContext context, int nodeId, Roll roll) {
        MigrationJournal journal = new MigrationJournal(context.journal());
        if (roll.purpose() == Roll.Purpose.WITHOUT_ZOOKEEPER && !journal.mayLackFlag(nodeId)) {
            journal.recordFlagPresent(nodeId);
        }
    }

    @Override
    public void apply(RunContext context, int nodeId, Roll roll) {
        new HostWait(context, nodeId).updateWithRetries(() -> changeSettings(context, nodeId, roll));
    }

    private void changeSettings(RunContext context, int nodeId, Roll roll) {
        BrokerLifecycle lifecycle = context.lifecycle();
        Fence fence = context.journal().fence();
        // RESTART reverts a roll that has no opposite: put back the file that was saved before that roll.
        if (roll.purpose() == Roll.Purpose.RESTART) {
            if (restoreSavedFile(context, nodeId, stepPurpose) && stepPurpose == Roll.Purpose.WITHOUT_ZOOKEEPER) {
                new MigrationJournal(context.journal()).recordFlagPresent(nodeId);
            }
            return;
        }
        // Save the file before the step's own change, but not before a revert.
        if (roll.purpose() == stepPurpose) {
            lifecycle.keepSettings(fence, nodeId, savedFileName(context, stepPurpose));
        }
        MigrationSettings settings = MigrationSettings.of(scope.plan());
        String protocol = scope.plan().protocol();
        switch (roll.purpose()) {
            case MIGRATION_MODE -> lifecycle.applyConfig(fence, nodeId, settings.intoMigration(nodeId, protocol));
            case KRAFT_MODE -> lifecycle.applyConfig(fence, nodeId, settings.intoKraft(nodeId));
            case BACK_TO_MIGRATION_MODE ->
                undoForwardChange(
                        context,
                        nodeId,
                        Roll.Purpose.KRAFT_MODE,
                        () -> settings.backToMigration(nodeId, protocol, requireZooKeeperConnect(nodeId)));
            case BACK_TO_ZOOKEEPER_MODE -> {
                // The quorum may have taken over while the revert waited at the gate, or for the broker's stop.
                revertObstacle(context, nodeId).ifPresent(reason -> {
                    throw new LifecycleException(nodeId, reason, null);
                });
                undoForwardChange(context, nodeId, Roll.Purpose.MIGRATION_MODE, settings::backToZooKeeper);
            }
            case WITHOUT_ZOOKEEPER -> {
                finalizationObstacle.get().ifPresent(reason -> {
                    throw new LifecycleException(
                            nodeId, "Left controller " + nodeId + " in migration mode: " + reason, null);
                });
                removeZooKeeperSettings(context, nodeId);
            }
            default -> throw new IllegalArgumentException("Not a migration roll: " + roll.purpose());
        }
    }

    /** A failure never takes back the record of an earlier write, whose effect is unknown. */
    private void removeZooKeeperSettings(RunContext context, int controller) {
        MigrationJournal journal = new MigrationJournal(context.journal());
        ConfigChange change = new SnapshotInterval(context.lifecycle(), context.journal(), scope, controller)
                .withOperatorsValue(MigrationSettings.of(scope.plan()).finalized());
        Runnable write = () -> context.lifecycle().applyConfig(context.journal().fence(), controller, change);
        boolean mayHaveBeenWritten = journal.mayLackFlag(controller);
        journal.recordFlagRemoval(controller);
        if (mayHaveBeenWritten) {
            write.run();
            return;
        }
        new FinalizingWrite(
                        context.lifecycle(), scope.controllers(), Set.of(MigrationSettings.FLAG, "zookeeper.connect"))
                .run(write, () -> journal.recordFlagPresent(controller));
    }

    @Override
    public ConfigChange settingsChangedByRoll(RunContext context, int nodeId, Roll roll) {
        if (!context.plan().brokerIds().contains(nodeId)) {
            return ConfigChange.NONE;
        }
        MigrationSettings settings = MigrationSettings.of(scope.plan());
        return roll.purpose() == Roll.Purpose.KRAFT_MODE || roll.purpose() == Roll.Purpose.BACK_TO_MIGRATION_MODE
                ? settings.intoKraft(nodeId)
                : settings.intoMigration(nodeId, scope.plan().protocol());
    }

    @Override
    public boolean appliesNewSettings(RunContext context, int nodeId, Roll roll) {
        return !isUndoRoll(roll);
    }

    @Override
    public boolean appliesRequestedSettings(RunContext context, int nodeId, Roll roll) {
        return !requestedSettings(nodeId, roll).isEmpty();
    }

    @Override
    public boolean isUndoRoll(Roll roll) {
        return roll.purpose() != Roll.Purpose.MIGRATION_MODE
                && roll.purpose() != Roll.Purpose.KRAFT_MODE
                && roll.purpose() != Roll.Purpose.WITHOUT_ZOOKEEPER;
    }

    /** In the step back to migration mode, any broker may have the settings of KRaft mode, and may have failed because of them. */
    @Override
    public boolean mayBeApplied(RunContext context, int nodeId) {
        return (stepPurpose == Roll.Purpose.BACK_TO_MIGRATION_MODE
                        && scope.brokers().contains(nodeId))
                || new MigrationJournal(context.journal())
                        .restart(stepPurpose, nodeId)
                        .update()
                        .isBegun();
    }

    /** Reads back only the settings that come from the request. The run observes the node's mode itself, after each step. */
    @Override
    public List<String> describeSettingMismatches(RunContext context, int nodeId, Roll roll) {
        return new ReadBack(context, roll, node -> requestedSettings(node, roll)).describeDifferences(nodeId);
    }

    /** The request's broker settings, with the values that the roll writes. Only the roll into migration mode counts as writing them. */
    private ConfigChange requestedSettings(int nodeId, Roll roll) {
        if (roll.purpose() != Roll.Purpose.MIGRATION_MODE) {
            return ConfigChange.NONE;
        }
        Map<String, String> set = new TreeMap<>(MigrationSettings.of(scope.plan())
                .intoMigration(nodeId, scope.plan().protocol())
                .set());
        set.keySet().retainAll(scope.plan().request().brokerSettings().keySet());
        return Changes.unchecked(set, Set.of());
    }

    @Override
    public String savedCopyName(RunContext context, int nodeId) {
        return savedFileName(context, Roll.Purpose.MIGRATION_MODE);
    }

    /**
     * The name under which a node's file is saved before a roll with this purpose. Nodes hold files with these names, so they must not
     * change.
     */
    private static String savedFileName(RunContext context, Roll.Purpose rollPurpose) {
        String name = switch (rollPurpose) {
            case MIGRATION_MODE -> "zookeeper";
            case KRAFT_MODE -> "migration";
            case BACK_TO_MIGRATION_MODE -> "kraft";
            case BACK_TO_ZOOKEEPER_MODE -> "failback";
            default -> "dual-write";
        };
        return name + "-" + new MigrationJournal(context.journal()).savedConfigsRunId();
    }

    private String requireZooKeeperConnect(int nodeId) {
        if (scope.zooKeeperConnect().isEmpty()) {
            throw new LifecycleException(
                    nodeId,
                    "Cannot restore the settings of broker " + nodeId + ": "
                            + RollbackChecks.NO_ZOOKEEPER_CONNECT_REASON,
                    null);
        }
        return scope.zooKeeperConnect();
    }

    /** Puts back the file that was saved before the undone roll. Returns false if the node has no such file. */
    private boolean restoreSavedFile(RunContext context, int nodeId, Roll.Purpose undone) {
        // These keys always get their saved values, even where a later edit would be kept otherwise. The authorizer is
        // among them because ZooKeeper and KRaft need different ones.
        Set<String> alwaysRestoredKeys = new TreeSet<>(Set.of("authorizer.class.name"));
        if (undone == Roll.Purpose.MIGRATION_MODE || undone == Roll.Purpose.BACK_TO_ZOOKEEPER_MODE) {
            alwaysRestoredKeys.addAll(scope.plan().request().brokerSettings().keySet());
        }
        return new RestoredFile(context, nodeId)
                .restore(savedFileName(context, undone), alwaysRestoredKeys, ConfigChange.NONE);
    }

    /**
     * Takes back what a forward roll did to a broker's settings. Restores the saved file if there is one. Otherwise, as after a migration
     * that was started by hand, applies a derived change, with a warning.
     */
    private void undoForwardChange(
            RunContext context, int nodeId, Roll.Purpose forward, Supplier<ConfigChange> derivedChange) {
        Fence fence = context.journal().fence();
        if (restoreSavedFile(context, nodeId, forward)) {
            return;
        }
        MigrationJournal journal = new MigrationJournal(context.journal());
        // The forward restart was interrupted before it saved the file. A file is saved before it is changed, so there
        // is nothing to undo.
        if (journal.restart(forward, nodeId).stop().isBegun()
                && !journal.restart(forward, nodeId).update().isDone()) {
            return;
        }
        ConfigChange change = derivedChange.get();
        context.tracker()
                .warn("The previous settings of broker " + nodeId + " were not saved, so they were derived: removed "
                        + change.unset() + ", set " + change.set().keySet() + ".");
        context.lifecycle().applyConfig(fence, nodeId, change);
    }

    /**
     * A broker in ZooKeeper mode gets no metadata from the quorum, so it joins no ISR, and misleads the clients that ask it. A cluster's
     * only broker is reverted all the same, because a rollback needs a running broker to hand over to.
     */
    @Override
    public Optional<String> revertObstacle(RunContext context, int nodeId) {
        return stepPurpose == Roll.Purpose.MIGRATION_MODE
                        && scope.brokers().size() > 1
                        && takeover.get().failback().isQuorumInCharge()
                ? Optional.of("Broker " + nodeId + " keeps the settings of migration mode, because the controllers have"
                        + " taken over, and it cannot rejoin in ZooKeeper mode. If it cannot run with these settings,"
                        + " rollBack(plan) hands over to another broker, and then restores it.")
                : Optional.empty();
    }

    /** The last restart into migration mode starts the {@link Takeover}, during which the brokers' metadata is out of date. */
    @Override
    public Optional<String> staleMetadataReason(Roll roll) {
        return roll.purpose() == Roll.Purpose.MIGRATION_MODE ? takeover.get().pollAndDescribeWait() : Optional.empty();
    }

    /**
     * Names the fault that {@link IsrProbe} explains. It can also occur at the copy, where no probe is possible, because the quorum ignores
     * the znodes.
     */
    @Override
    public Optional<String> isrRemedy() {
        return stepPurpose == Roll.Purpose.WITHOUT_ZOOKEEPER
                ? Optional.empty()
                : Optional.of(
                        "If the missing partitions have the same leader, that broker may have lost an AlterPartition"
                                + " request: see 'A broker that stays out of the ISR' in docs/upgrades/recovery.md.");
    }

    /**
     * The two forward rolls of the brokers are reverted by their opposites. Any other roll is reverted by a plain restart with the saved
     * file.
     */
    @Override
    public Optional<Roll> undoRollFor(RunContext context, Roll roll) {
        Roll.Purpose opposite = switch (roll.purpose()) {
            case MIGRATION_MODE -> Roll.Purpose.BACK_TO_ZOOKEEPER_MODE;
            case KRAFT_MODE -> Roll.Purpose.BACK_TO_MIGRATION_MODE;
            default -> Roll.Purpose.RESTART;
        };
        return Optional.of(new Roll(opposite, roll.version(), roll.change(), roll.waves()));
    }
}
