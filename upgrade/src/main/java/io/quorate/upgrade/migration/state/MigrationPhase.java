// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.state;

/** The phases of a migration from ZooKeeper to KRaft (KIP-866), in order. */
public enum MigrationPhase {
    /** Nothing has begun. */
    ZOOKEEPER(0, "brokers use ZooKeeper, and there are no controllers beside it", "There is nothing to roll back."),
    /** Controllers run and wait for the brokers. */
    CONTROLLERS_UP(
            1,
            "controllers run beside ZooKeeper and wait",
            "Stop the controllers and wipe their storage. No broker restarts."),
    /** Some brokers may hand their metadata over; when the last one does, it is copied. */
    ENTERING(
            2,
            "some brokers have restarted with zookeeper.metadata.migration.enable",
            "These brokers restart with their former settings, then the controllers go."),
    /** The quorum is the controller, and writes everything to ZooKeeper, too. */
    COPIED(
            3,
            "the metadata is copied, the quorum is the controller, and ZooKeeper gets everything as well",
            "The controllers stop, a broker takes over from ZooKeeper, then each broker restarts with its former settings."),
    /** Some brokers do not use ZooKeeper any more. */
    HYBRID(
            4,
            "some brokers run in KRaft mode",
            "Brokers in KRaft mode restart in migration mode, and then as from the phase before: two restarts for each."),
    /** No broker uses ZooKeeper, and the controllers still write to it: the last phase that can be rolled back. */
    DUAL_WRITE(
            5,
            "every broker runs in KRaft mode, and ZooKeeper still gets everything",
            "Every broker restarts in migration mode, and then as from the phase before: two restarts for each."),
    /** ZooKeeper is not written to any more. */
    FINALIZED(6, "ZooKeeper is not used any more", "None. What was written since is not in ZooKeeper.");

    private final int number;
    private final String description;
    private final String wayBack;

    MigrationPhase(int number, String description, String wayBack) {
        this.number = number;
        this.description = description;
        this.wayBack = wayBack;
    }

    /**
     * Returns what a rollback does from here.
     *
     * @return a sentence or two
     */
    public String wayBack() {
        return wayBack;
    }

    /**
     * Tells whether ZooKeeper can still take over.
     *
     * @return {@code true} in all phases but the last
     */
    public boolean leadsBack() {
        return this != FINALIZED;
    }

    /**
     * Returns the phase as human-readable text.
     *
     * @return its number, 0 to 6, and what is going on
     */
    public String describe() {
        return "phase " + number + ": " + description;
    }
}
