// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import java.util.Optional;

/**
 * The steps that take a ZooKeeper-to-KRaft migration from one phase to the next. The next step depends only on the state of the cluster. If
 * the process that runs the migration is killed at any point, a new process can therefore continue the migration.
 */
public enum MigrationStep {
    /** Controllers get their settings, their storage is formatted, and they start. */
    START_CONTROLLERS("start the controllers alongside ZooKeeper"),
    /** Brokers restart in migration mode, one by one. */
    ENTER_MIGRATION("restart each broker in migration mode; the last restart triggers the metadata copy"),
    /** The controllers copy the metadata from ZooKeeper automatically. */
    AWAIT_COPY("wait until the metadata is copied"),
    /** Brokers restart in KRaft mode, one by one. */
    ENTER_KRAFT("restart each broker in KRaft mode"),
    /** Controllers restart without ZooKeeper. The active controller restarts last. */
    FINALIZE("restart each controller without ZooKeeper; this cannot be rolled back"),
    /** Rollback: brokers in KRaft mode restart in migration mode. */
    BACK_TO_MIGRATION("restart each KRaft broker in migration mode"),
    /** Rollback: controllers stop, and a broker becomes the ZooKeeper controller. */
    HAND_OVER("stop the controllers, and let a broker become the ZooKeeper controller"),
    /** Rollback: brokers restart with the settings that they had before. */
    BACK_TO_ZOOKEEPER("restart each broker with its original settings"),
    /** Rollback: the controllers' storage and the {@code /migration} znode are deleted. */
    REMOVE_CONTROLLERS("remove the controllers' storage and /migration in ZooKeeper");

    private final String description;

    MigrationStep(String description) {
        this.description = description;
    }

    /**
     * Returns the next step towards the dual-write phase. In that phase, no broker uses ZooKeeper. The controllers still write to
     * ZooKeeper.
     *
     * @param signs the migration state that each node reports
     * @param phase the phase derived from {@code signs}
     * @return the step, or empty if the cluster has reached or passed the dual-write phase
     */
    public static Optional<MigrationStep> forward(MigrationSigns signs, MigrationPhase phase) {
        return switch (phase) {
            case ZOOKEEPER -> Optional.of(START_CONTROLLERS);
            case CONTROLLERS_UP -> Optional.of(ENTER_MIGRATION);
            case ENTERING -> Optional.of(signs.in(BrokerMode.ZOOKEEPER).isEmpty() ? AWAIT_COPY : ENTER_MIGRATION);
            case COPIED, HYBRID -> Optional.of(ENTER_KRAFT);
            case DUAL_WRITE, FINALIZED -> Optional.empty();
        };
    }

    /** {@return the step as human-readable text} */
    public String describe() {
        return description;
    }
}
