// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

/** What to do when another client is reassigning partitions of the plan. That client's reassignments are never cancelled. */
public enum ForeignReassignments {
    /** Wait until the other client's reassignments have ended, then check the partitions again. */
    WAIT,
    /** Do not start the run. If another client starts a reassignment after the run has begun, the run waits for it to end. */
    REFUSE
}
