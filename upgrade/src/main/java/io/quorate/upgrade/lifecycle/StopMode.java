// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/** How a process is stopped. */
public enum StopMode {
    /**
     * Controlled shutdown (SIGTERM): the broker transfers partition leadership first. Quorate does not kill the broker if the stop times
     * out.
     */
    CONTROLLED,
    /** Forced termination (SIGKILL) of a hung process. This mode must be requested explicitly. */
    KILL
}
