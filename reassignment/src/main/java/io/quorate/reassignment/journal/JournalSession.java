// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads and writes the journal records of one reassignment plan. A journal stores the state of a run (one execution of a plan), so that the
 * run can resume after a crash. {@linkplain ReassignmentJournal#open Opening} a session makes the caller the owner of the journal, and only
 * the current owner can write records. Use a session from one thread at a time.
 */
public interface JournalSession extends AutoCloseable {
    /** {@return the cluster id} */
    String clusterId();

    /** {@return the plan id} */
    String planId();

    /**
     * Reads the plan's records in write order, including those of earlier owners. May be called repeatedly.
     *
     * @param reader the callback that receives each record
     * @throws JournalException if the journal cannot be read, or contains a record that this version of Quorate cannot parse
     */
    void replay(Consumer<JournalRecord> reader);

    /**
     * Appends records. Once this method returns, the records survive a process crash. Whether they survive a machine crash depends on the
     * implementation. If the method throws or the process dies during the call, a prefix of the list may have been written, but never a
     * partial record.
     *
     * @param records the records, in order
     * @throws JournalInUseException if another run has become the owner. The caller must stop changing the cluster
     * @throws JournalException if the write failed or its outcome is unknown. The caller must not take the action that the records describe
     */
    void append(List<? extends JournalRecord> records);

    /**
     * Writes one record, as {@link #append(List)} does.
     *
     * @param record the record
     */
    default void append(JournalRecord record) {
        append(List.of(record));
    }

    /**
     * Deletes the plan's records. The caller must have checked that {@link JournalState#isSettled()} is true, which means that no run is
     * unfinished and no config remains to be restored. If the process crashes during the deletion, the remaining records still meet that
     * condition. Nothing can be appended after this call. The default implementation does nothing, which suits a journal that keeps
     * everything.
     *
     * @throws JournalException if the records could not be deleted. The remaining records do not block other runs
     */
    default void forget() {}

    /**
     * Checks that this session still owns the journal. A run calls this method before each change, so an implementation
     * should usually avoid remote calls. The default implementation does nothing, which is enough if a live process can never lose
     * ownership.
     *
     * @throws JournalInUseException if another run has become the owner
     * @throws JournalException if the owner cannot be determined
     */
    default void requireOwnership() {}

    /**
     * Like {@link #requireOwnership()}, but may pass while the journal cannot be reached. A run calls this method before each poll, so that
     * it keeps watching its copies during an outage of the journal. The default implementation calls {@code requireOwnership()}.
     *
     * @throws JournalInUseException if another run is known to have become the owner
     * @throws JournalException if the check has failed
     */
    default void requireNoKnownTakeover() {
        requireOwnership();
    }

    /** Releases ownership and keeps the records. Idempotent. */
    @Override
    void close();
}
