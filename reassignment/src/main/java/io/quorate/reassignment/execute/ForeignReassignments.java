// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

/** What to do when another client is reassigning partitions in your plan. That client's reassignments are never cancelled. */
public enum ForeignReassignments {
    /** Wait until the other client's reassignments have ended, then check the partitions again. The stall timeout runs only for those that cannot end,
     * such as a copy to a lost broker. */
    WAIT,
    /** Refuse to start the plan. If another client begins a reassignment after the plan has started, wait for that reassignment to end. */
    REFUSE
}
