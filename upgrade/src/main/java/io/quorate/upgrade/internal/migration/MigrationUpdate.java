// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.phase.ReadBack;
import io.quorate.upgrade.internal.roll.RestoredFile;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.migration.plan.MigrationSettings;
import io.quorate.upgrade.plan.Roll;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Gives a node the settings of its next phase. Its previous config is saved on the node first, for a revert or a rollback. */
final class MigrationUpdate implements NodeUpdate {
    private final MigrationScope scope;
    private final Roll.Purpose purpose;

    /** Why no controller may lose its flag now; evaluated again before each one does. */
    private final Supplier<Optional<String>> notFinal;

    private final Supplier<Takeover> takeover;

    MigrationUpdate(
            MigrationScope scope,
            Roll.Purpose purpose,
            Supplier<Optional<String>> notFinal,
            Supplier<Takeover> takeover) {
        this.scope = scope;
        this.purpose = purpose;
        this.notFinal = notFinal;
        this.takeover = takeover;
    }

    @Override
    public void apply(RunContext context, int nodeId, Roll roll) {
        new HostWait(context, nodeId).update(() -> configure(context, nodeId, roll));
    }

    private void configure(RunContext context, int nodeId, Roll roll) {
        BrokerLifecycle lifecycle = context.lifecycle();
        Fence fence = context.journal().fence();
        if (roll.purpose() == Roll.Purpose.RESTART) {
            restore(context, nodeId, purpose);
            return;
        }
        if (roll.purpose() == purpose) {
            lifecycle.keepSettings(fence, nodeId, savedBefore(context, purpose));
        }
        MigrationSettings settings = scope.plan().settings();
        String protocol = scope.plan().protocol();
        switch (roll.purpose()) {
            case MIGRATION_MODE -> lifecycle.applyConfig(fence, nodeId, settings.intoMigration(nodeId, protocol));
            case KRAFT_MODE -> lifecycle.applyConfig(fence, nodeId, settings.intoKraft(nodeId));
            case BACK_TO_MIGRATION_MODE ->
                undo(
                        context,
                        nodeId,
                        Roll.Purpose.KRAFT_MODE,
                        () -> settings.backToMigration(nodeId, protocol, connect(nodeId)));
            case BACK_TO_ZOOKEEPER_MODE ->
                undo(context, nodeId, Roll.Purpose.MIGRATION_MODE, settings::backToZooKeeper);
            case WITHOUT_ZOOKEEPER -> {
                notFinal.get().ifPresent(why -> {
                    throw new LifecycleException(
                            nodeId, "Left controller " + nodeId + " in migration mode: " + why, null);
                });
                lifecycle.applyConfig(fence, nodeId, settings.finalized());
            }
            default -> throw new IllegalArgumentException("Not a migration roll: " + roll.purpose());
        }
    }

    @Override
    public ConfigChange ownChange(RunContext context, int nodeId, Roll roll) {
        if (!context.plan().brokerIds().contains(nodeId)) {
            return ConfigChange.NONE;
        }
        MigrationSettings settings = scope.plan().settings();
        return roll.purpose() == Roll.Purpose.KRAFT_MODE || roll.purpose() == Roll.Purpose.BACK_TO_MIGRATION_MODE
                ? settings.intoKraft(nodeId)
                : settings.intoMigration(nodeId, scope.plan().protocol());
    }

    @Override
    public boolean givesSettings(RunContext context, int nodeId, Roll roll) {
        return !restores(roll);
    }

    @Override
    public boolean givesRequestedSettings(RunContext context, int nodeId, Roll roll) {
        return !requested(nodeId, roll).isEmpty();
    }

    @Override
    public boolean restores(Roll roll) {
        return roll.purpose() != Roll.Purpose.MIGRATION_MODE
                && roll.purpose() != Roll.Purpose.KRAFT_MODE
                && roll.purpose() != Roll.Purpose.WITHOUT_ZOOKEEPER;
    }

    @Override
    public boolean isApplied(RunContext context, int nodeId) {
        return new MigrationJournal(context.journal()).isIntended(Action.SWAP, purpose, nodeId);
    }

    /** The modes are read back by each step. */
    @Override
    public List<String> differences(RunContext context, int nodeId, Roll roll) {
        return new ReadBack(context, roll, node -> requested(node, roll)).differences(nodeId);
    }

    /** The request's settings, as the roll writes them. */
    private ConfigChange requested(int nodeId, Roll roll) {
        if (roll.purpose() != Roll.Purpose.MIGRATION_MODE) {
            return ConfigChange.NONE;
        }
        Map<String, String> set = new TreeMap<>(scope.plan()
                .settings()
                .intoMigration(nodeId, scope.plan().protocol())
                .set());
        set.keySet().retainAll(scope.plan().request().brokerSettings().keySet());
        return ConfigChange.of(set, Set.of());
    }

    @Override
    public String savedCopy(RunContext context, int nodeId) {
        return savedBefore(context, Roll.Purpose.MIGRATION_MODE);
    }

    /** The name of the config that is saved before a roll. Nodes hold files with these names. */
    private static String savedBefore(RunContext context, Roll.Purpose roll) {
        String name =
                switch (roll) {
                    case MIGRATION_MODE -> "zookeeper";
                    case KRAFT_MODE -> "migration";
                    case BACK_TO_MIGRATION_MODE -> "kraft";
                    case BACK_TO_ZOOKEEPER_MODE -> "failback";
                    default -> "dual-write";
                };
        return name + "-" + new MigrationJournal(context.journal()).savedBy();
    }

    private String connect(int nodeId) {
        if (scope.zooKeeperConnect().isEmpty()) {
            throw new LifecycleException(
                    nodeId, "Cannot restore the settings of broker " + nodeId + ": " + RollbackChecks.NO_CONNECT, null);
        }
        return scope.zooKeeperConnect();
    }

    private boolean restore(RunContext context, int nodeId, Roll.Purpose undone) {
        // ZooKeeper and KRaft need different authorizers.
        Set<String> own = new TreeSet<>(Set.of("authorizer.class.name"));
        if (undone == Roll.Purpose.MIGRATION_MODE || undone == Roll.Purpose.BACK_TO_ZOOKEEPER_MODE) {
            own.addAll(scope.plan().request().brokerSettings().keySet());
        }
        return new RestoredFile(context, nodeId).restore(savedBefore(context, undone), own, ConfigChange.NONE);
    }

    private void undo(RunContext context, int nodeId, Roll.Purpose forward, Supplier<ConfigChange> derived) {
        Fence fence = context.journal().fence();
        if (restore(context, nodeId, forward)) {
            return;
        }
        MigrationJournal journal = new MigrationJournal(context.journal());
        // A config is saved before it is changed, so this one was not changed.
        if (journal.isIntended(Action.STOP, forward, nodeId) && !journal.isDone(Action.SWAP, forward, nodeId)) {
            return;
        }
        ConfigChange change = derived.get();
        context.tracker()
                .warn("The previous settings of broker " + nodeId + " were not saved, so they were derived: removed "
                        + change.unset() + ", set " + change.set().keySet() + ".");
        context.lifecycle().applyConfig(fence, nodeId, change);
    }

    @Override
    public Optional<String> staleMetadata(Roll roll) {
        return roll.purpose() == Roll.Purpose.MIGRATION_MODE ? takeover.get().missing() : Optional.empty();
    }

    /** {@link IsrProbe} explains the fault. After the copy nothing probes for it, because the quorum ignores the znodes. */
    @Override
    public Optional<String> isrRemedy() {
        return purpose == Roll.Purpose.WITHOUT_ZOOKEEPER
                ? Optional.empty()
                : Optional.of(
                        "If the missing partitions have the same leader, that broker may have lost an AlterPartition"
                                + " request: see 'A broker that stays out of the ISR' in docs/zookeeper-to-kraft.md.");
    }

    /** A roll that has no opposite is reverted by a plain restart with the saved config. */
    @Override
    public Optional<Roll> revert(RunContext context, Roll roll) {
        Roll.Purpose opposite =
                switch (roll.purpose()) {
                    case MIGRATION_MODE -> Roll.Purpose.BACK_TO_ZOOKEEPER_MODE;
                    case KRAFT_MODE -> Roll.Purpose.BACK_TO_MIGRATION_MODE;
                    default -> Roll.Purpose.RESTART;
                };
        return Optional.of(new Roll(opposite, roll.version(), roll.change(), roll.waves()));
    }
}
