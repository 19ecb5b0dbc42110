// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import java.util.List;

/**
 * Stores the state of a run, which is the execution of a reassignment plan. If the process dies, the run can resume from that state. One
 * process at a time owns the journal of a cluster.
 *
 * <p>The built-in journals are {@link MemoryJournal}, {@link FileJournal} and {@link TopicJournal}. Your own implementation must follow the
 * contract of each method. Thread-safe.
 */
public interface ReassignmentJournal {
    /**
     * Takes ownership of a cluster's journal and opens the records of one plan.
     *
     * @param clusterId the cluster
     * @param planId the id of the plan, which is the same for each run of that plan
     * @return a session to read and append records; the caller closes it
     * @throws JournalInUseException if another run owns the journal and cannot be fenced. If this call takes over the journal by
     *     fencing the earlier owner, that owner gets this exception at its next {@link JournalSession#append}
     * @throws JournalException if the journal cannot be read or written
     */
    JournalSession open(String clusterId, String planId);

    /**
     * Lists a cluster's plans that have not ended, or whose changes to throttles or {@code cordoned.log.dirs} must still be reverted. For
     * these plans, {@link JournalState#isSettled()} is false. This method does not take ownership of the journal.
     *
     * @param clusterId the cluster
     * @return the plan ids, oldest first
     * @throws JournalException if the journal cannot be read
     */
    List<String> unfinished(String clusterId);
}
