// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalException;
import java.util.List;

/**
 * An open {@link UpgradeJournal}, the durable log of one cluster's upgrade progress. The session is opened by a coordinator, which is the
 * object that runs an upgrade. That coordinator owns the journal, and only the owner can write to the journal. Thread-safe.
 */
public interface UpgradeJournalSession extends AutoCloseable {
    /** {@return the owner's fencing token, which is at least 1 and higher than the token of every previous owner} */
    long token();

    /**
     * {@return all records in the order in which they were written, including the records of previous owners}
     *
     * @throws JournalException if they cannot be read, or are damaged
     */
    List<UpgradeRecord> read();

    /**
     * Appends a record, which is durable when this method returns. The write is atomic, even if this method throws or the process dies.
     *
     * @param record the record to append
     * @throws JournalOwnershipException if another coordinator has taken ownership; the caller must make no further changes
     * @throws JournalException if the write failed or its outcome is unknown; the caller must not take the step that the record describes
     */
    void append(UpgradeRecord record);

    /** Releases ownership and keeps the records. Idempotent. */
    @Override
    void close();
}
