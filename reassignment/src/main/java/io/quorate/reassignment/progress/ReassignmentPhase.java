// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import java.util.Locale;

/** The phases of a run, which is one execution of a reassignment plan. */
public enum ReassignmentPhase {
    /** The run reads the cluster and records the planned changes in the journal (a log for crash recovery). */
    PREPARING,
    /** The run copies replicas. */
    MOVING,
    /** The run copies partitions that have only one replica. It copies only a few at a time, and only from healthy brokers. */
    MOVING_SINGLE_REPLICAS,
    /** The run elects preferred leaders where the plan changed them. */
    ELECTING_LEADERS,
    /** The run moves replicas between the log dirs of their brokers. */
    MOVING_LOG_DIRS,
    /** The run verifies that the cluster meets the goal of the plan, for example that a broker is empty. */
    CHECKING,
    /** The run rolls back its moves. */
    GOING_BACK,
    /**
     * The run removes its replication throttle. It also uncordons the brokers that it cordoned ({@code cordoned.log.dirs}) in order to
     * empty them. However, if the run completed successfully, the emptied brokers stay cordoned because they are about to be removed.
     */
    CLEANING_UP,
    /** The run has ended. */
    ENDED;

    /** {@return the phase as it is printed, for example {@code rolling back}} */
    public String describe() {
        return this == GOING_BACK
                ? "rolling back"
                : name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
