// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.state;

/** The phases of a migration from ZooKeeper to KRaft (KIP-866), in order. */
public enum MigrationPhase {
    /** The migration has not started. */
    ZOOKEEPER(0, "brokers use ZooKeeper, and no KRaft controller is running", "There is nothing to roll back."),
    /** The KRaft controllers are running and waiting for the brokers. */
    CONTROLLERS_UP(
            1,
            "controllers are running and waiting for the brokers",
            "Stop the controllers and wipe their storage. No broker restarts."),
    /** Some brokers have enabled {@code zookeeper.metadata.migration.enable}. The metadata is copied once all brokers have done so. */
    ENTERING(
            2,
            "some brokers have restarted with zookeeper.metadata.migration.enable",
            "These brokers restart with their original settings, then the controllers are removed."),
    /** The metadata has been copied to KRaft. The KRaft controller is active and also writes all metadata to ZooKeeper. */
    COPIED(
            3,
            "the metadata is copied; the KRaft controller is active and also writes to ZooKeeper",
            "The controllers stop, a broker becomes the ZooKeeper controller,"
                    + " then each broker restarts with its original settings."),
    /** Some brokers do not use ZooKeeper any more. */
    HYBRID(
            4,
            "some brokers run in KRaft mode",
            "KRaft brokers restart in migration mode, then the rollback"
                    + " continues as in phase 3: up to two restarts per broker."),
    /** No broker uses ZooKeeper, but the controllers still write to it. This is the last phase that can be rolled back. */
    DUAL_WRITE(
            5,
            "every broker runs in KRaft mode, and metadata is still written to ZooKeeper",
            "Every broker restarts in migration mode, then the rollback"
                    + " continues as in phase 3: two restarts per broker."),
    /** The controllers no longer write metadata to ZooKeeper. */
    FINALIZED(6, "ZooKeeper is no longer used", "Not possible. Later metadata changes are not in ZooKeeper.");

    private final int number;
    private final String description;
    private final String rollback;

    MigrationPhase(int number, String description, String rollback) {
        this.number = number;
        this.description = description;
        this.rollback = rollback;
    }

    /** {@return one or two sentences that describe the rollback from this phase} */
    public String rollback() {
        return rollback;
    }

    /** {@return whether the cluster can still be rolled back to ZooKeeper, which is true in every phase except {@link #FINALIZED}} */
    public boolean canRollBack() {
        return this != FINALIZED;
    }

    /** {@return the phase as human-readable text, with its number (0 to 6) and a description} */
    public String describe() {
        return "phase " + number + ": " + description;
    }
}
