// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.state;

/** Whether a run (one execution of an upgrade, restart, rollback or migration) is proceeding, or what it is waiting for. */
public enum RunControl {
    /** The run is proceeding. */
    RUNNING,
    /** A pause was requested; the run first completes the restarts in progress. */
    PAUSING,
    /** The run is paused until it is resumed. Every node is up. */
    PAUSED,
    /** The run is waiting for approval after restarting the first node of a role, such as the first broker. Every node is up. */
    AWAITING_APPROVAL,
    /** The run is waiting until the next nodes can be stopped safely. */
    AT_GATE
}
