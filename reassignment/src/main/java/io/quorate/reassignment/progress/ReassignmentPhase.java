// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import java.util.Locale;

/** The phases of a run. */
public enum ReassignmentPhase {
    /** The run reads the cluster and records the planned changes in the journal. */
    PREPARING,
    /** It copies replicas. */
    MOVING,
    /** It copies partitions that have one replica only: few at a time, and from healthy brokers. */
    MOVING_SINGLE_REPLICAS,
    /** It elects preferred leaders where the plan changed them. */
    ELECTING_LEADERS,
    /** It moves replicas between the log dirs of their brokers. */
    MOVING_LOG_DIRS,
    /** It verifies the goal on the cluster. */
    CHECKING,
    /** It rolls back its moves. */
    GOING_BACK,
    /** It removes its throttle and its cordon. */
    CLEANING_UP,
    /** It has ended. */
    ENDED;

    /** {@return the phase as it is printed, for example {@code rolling back}} */
    public String describe() {
        return this == GOING_BACK
                ? "rolling back"
                : name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
