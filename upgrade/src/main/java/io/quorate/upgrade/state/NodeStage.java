// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.state;

import io.quorate.upgrade.internal.DisplayNames;

/** The stages that a node goes through during a rolling restart, in order. */
public enum NodeStage {
    /** The node's restart has not begun. */
    WAITING,
    /** The node is safe to stop, and Quorate has recorded in its journal (a log for crash recovery) that it will stop the node. */
    SELECTED,
    /** The process is shutting down. */
    STOPPING,
    /** The process has exited; binaries and configuration are being replaced. */
    SWAPPING,
    /** The process is being started. */
    STARTING,
    /** The process is running, but has not yet rejoined the cluster and all its previous ISRs. */
    REJOINING,
    /** The node is back in sync and is regaining partition leadership. */
    LEADERS_RETURNING,
    /** The node has fully recovered and is monitored for a period before the rolling restart continues. */
    COOLING_DOWN,
    /** The restart is complete. */
    DONE,
    /** The node failed to recover, or timed out. */
    FAILED;

    /**
     * {@return whether the node is, or may be, out of service in this stage} This is the case from the start of its shutdown until it is
     * back in sync, and after a failure.
     */
    public boolean isOut() {
        return switch (this) {
            case STOPPING, SWAPPING, STARTING, REJOINING, FAILED -> true;
            case WAITING, SELECTED, LEADERS_RETURNING, COOLING_DOWN, DONE -> false;
        };
    }

    /** {@return the stage as human-readable text, for example {@code leaders returning}} */
    public String describe() {
        return DisplayNames.of(this);
    }
}
