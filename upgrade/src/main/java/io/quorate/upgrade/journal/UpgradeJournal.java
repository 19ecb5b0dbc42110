// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import java.util.List;

/**
 * Remembers what an upgrade needs to continue after its process has died. It must not be in the cluster that is
 * upgraded. One coordinator at a time owns the journal of a cluster.
 *
 * <p>A ready one is {@link FileUpgradeJournal}. Your own must keep what each method promises. Thread-safe.
 */
public interface UpgradeJournal {
    /**
     * Becomes the owner of a cluster's journal.
     *
     * @param clusterId the cluster
     * @return the journal of that cluster, with a token that is higher than that of every owner before
     * @throws JournalOwnershipException if somebody else owns it
     * @throws JournalException if it cannot be opened
     */
    JournalSession open(String clusterId);

    /**
     * Reads a cluster's journal, to show the status of its run. Override it if you can read while a coordinator owns the journal; if
     * not overridden, this opens the journal and closes it again.
     *
     * @param clusterId the cluster
     * @return the records in the order in which they were written
     * @throws JournalOwnershipException if it is not overridden and a coordinator owns the journal
     * @throws JournalException if the records cannot be read
     */
    default List<UpgradeRecord> read(String clusterId) {
        try (JournalSession session = open(clusterId)) {
            return session.read();
        }
    }
}
