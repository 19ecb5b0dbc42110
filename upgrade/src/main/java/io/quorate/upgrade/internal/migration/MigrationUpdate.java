// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationSettings;
import io.quorate.upgrade.plan.Roll;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives a node the settings of its next phase. What a broker had is kept on it, so that the way back brings the same file back. */
final class MigrationUpdate implements NodeUpdate {
    private final MigrationPlan plan;

    /** Why no controller may lose its flag now, asked again before each one does. */
    private final Supplier<Optional<String>> notFinal;

    MigrationUpdate(MigrationPlan plan, Supplier<Optional<String>> notFinal) {
        this.plan = plan;
        this.notFinal = notFinal;
    }

    @Override
    public void apply(RunContext context, int nodeId, Roll roll) {
        BrokerLifecycle lifecycle = context.lifecycle();
        Fence fence = context.journal().fence();
        MigrationSettings settings = plan.settings();
        switch (roll.purpose()) {
            case MIGRATION_MODE -> {
                lifecycle.keepSettings(fence, nodeId, name("zookeeper", fence));
                lifecycle.applyConfig(fence, nodeId, settings.intoMigration(nodeId, plan.protocol()));
            }
            case KRAFT_MODE -> {
                lifecycle.keepSettings(fence, nodeId, name("migration", fence));
                lifecycle.applyConfig(fence, nodeId, settings.intoKraft(nodeId));
            }
            case BACK_TO_MIGRATION_MODE ->
                restore(
                        context,
                        nodeId,
                        name("migration", fence),
                        settings.backToMigration(nodeId, plan.protocol(), settings.zooKeeper()));
            case BACK_TO_ZOOKEEPER_MODE ->
                restore(context, nodeId, name("zookeeper", fence), settings.backToZooKeeper());
            case WITHOUT_ZOOKEEPER -> {
                notFinal.get().ifPresent(why -> {
                    throw new LifecycleException(
                            nodeId, "Controller " + nodeId + " keeps its settings of the migration: " + why, null);
                });
                lifecycle.applyConfig(fence, nodeId, settings.finalized());
            }
            default -> throw new IllegalArgumentException("Not a roll of a migration: " + roll.purpose());
        }
    }

    /** The names differ from run to run: what an earlier attempt kept may be out of date. */
    private static String name(String what, Fence fence) {
        return what + "-" + fence.runId();
    }

    private static void restore(RunContext context, int nodeId, String name, ConfigChange otherwise) {
        if (!context.lifecycle().restoreSettings(context.journal().fence(), nodeId, name)) {
            context.tracker()
                    .warn("Nobody kept the former settings of broker " + nodeId + ", so they were derived: "
                            + otherwise.unset() + " went out, and "
                            + otherwise.set().keySet() + " came in.");
            context.lifecycle().applyConfig(context.journal().fence(), nodeId, otherwise);
        }
    }

    @Override
    public Optional<Roll> revert(RunContext context, Roll roll) {
        return switch (roll.purpose()) {
            case MIGRATION_MODE -> Optional.of(as(roll, Roll.Purpose.BACK_TO_ZOOKEEPER_MODE));
            case KRAFT_MODE -> Optional.of(as(roll, Roll.Purpose.BACK_TO_MIGRATION_MODE));
            default -> Optional.empty();
        };
    }

    private static Roll as(Roll roll, Roll.Purpose purpose) {
        return new Roll(purpose, roll.version(), roll.change(), roll.waves());
    }
}
