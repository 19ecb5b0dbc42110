// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/** How a process is stopped. */
public enum StopMode {
    /** Controlled shutdown (SIGTERM): the broker transfers partition leadership first. It is never killed on timeout. */
    CONTROLLED,
    /** Forced termination (SIGKILL) of a hung process, used only after an explicit decision. */
    KILL
}
