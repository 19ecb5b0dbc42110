// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.JournalException;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import java.util.function.BooleanSupplier;

/** A journal that cannot be written from the moment a condition holds. */
final class FullDisk extends FaultyJournal {
    private final BooleanSupplier fills;
    private boolean isFull;

    FullDisk(UpgradeJournal journal, BooleanSupplier fills) {
        super(journal);
        this.fills = fills;
    }

    @Override
    void append(UpgradeJournalSession session, UpgradeRecord record) {
        isFull = isFull || fills.getAsBoolean();
        if (isFull) {
            throw new JournalException("No space left on device", null);
        }
        session.append(record);
    }
}
