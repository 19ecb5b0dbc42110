// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

/** What to do when another client is reassigning partitions of the plan. Its reassignments are never cancelled. */
public enum ForeignReassignments {
    /** Wait until they have ended, then check the partitions again. */
    WAIT,
    /** Do not start the run. Those that begin while it runs are waited for. */
    REFUSE
}
