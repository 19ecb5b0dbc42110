// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalException;
import java.util.List;

/**
 * Stores the state that an upgrade needs to resume after a crash. The journal must not be stored in the cluster being upgraded. A
 * {@linkplain io.quorate.upgrade.execute.RollingUpgradeCoordinator coordinator} is the object that runs an upgrade. One coordinator at a
 * time owns the journal of a cluster.
 *
 * <p>{@link FileUpgradeJournal} is a built-in implementation. Custom implementations must honor each method's contract and be thread-safe.
 */
public interface UpgradeJournal {
    /**
     * Opens a cluster's journal and takes ownership of it.
     *
     * @param clusterId the cluster id
     * @return a session whose fencing token (a number that identifies the owner) is higher than that of every previous owner
     * @throws JournalOwnershipException if another coordinator owns the journal
     * @throws JournalException if it cannot be opened
     */
    UpgradeJournalSession open(String clusterId);

    /**
     * Reads a cluster's journal, to show the status of its upgrade. Override this method if your storage can be read while a coordinator
     * owns the journal. The default implementation opens the journal and closes it again.
     *
     * @param clusterId the cluster id
     * @return the records in the order in which they were written
     * @throws JournalOwnershipException if this method is not overridden and a coordinator owns the journal
     * @throws JournalException if the records cannot be read
     */
    default List<UpgradeRecord> read(String clusterId) {
        try (UpgradeJournalSession session = open(clusterId)) {
            return session.read();
        }
    }
}
