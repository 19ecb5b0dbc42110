// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import java.util.List;
import java.util.function.Consumer;

/** An open journal of one plan. Only its owner can write to it. Use it from one thread at a time. */
public interface JournalSession extends AutoCloseable {
    /** {@return the cluster id} */
    String clusterId();

    /** {@return the plan id} */
    String planId();

    /**
     * Reads the plan's records in write order, including those of earlier owners. May be called repeatedly.
     *
     * @param reader gets each record
     * @throws JournalException if it cannot be read, or holds something that this version does not understand
     */
    void replay(Consumer<JournalRecord> reader);

    /**
     * Appends records. Once this returns, they survive a crash of the process and, if the journal supports it, of the machine. If the call
     * throws or the process dies during it, a prefix of the list may have been written, but never a partial record.
     *
     * @param records the records, in order
     * @throws JournalOwnershipException if another run has become the owner: change nothing more on the cluster
     * @throws JournalException if they could not be written, or it is not known whether they were: do not take the step that
     *     they announce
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
     * Deletes the plan's records. The caller must have checked {@link JournalState#isSettled()}. A crash during deletion leaves records for
     * which {@code isSettled()} is still true. Nothing can be appended afterwards. The default does nothing, which suits a journal that
     * keeps everything.
     *
     * @throws JournalException if the records could not be deleted; the remaining records block no other run
     */
    default void forget() {}

    /**
     * Checks that this session still owns the journal. A run calls it before each poll and each change, so it should usually send no
     * request. The default does nothing, which suits a journal that cannot be taken from a live process.
     *
     * @throws JournalOwnershipException if another run has become the owner
     * @throws JournalException if the owner cannot be determined
     */
    default void requireOwnership() {}

    /** Releases ownership and keeps the records. Idempotent. */
    @Override
    void close();
}
