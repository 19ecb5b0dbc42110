// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.journal.JournalException;
import io.quorate.upgrade.journal.JournalSession;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeRecord;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A journal that cannot be written from the moment a condition holds. */
record FullDisk(UpgradeJournal journal, BooleanSupplier fills) implements UpgradeJournal {
    @Override
    public JournalSession open(String clusterId) {
        JournalSession session = journal.open(clusterId);
        return new JournalSession() {
            private boolean isFull;

            @Override
            public long token() {
                return session.token();
            }

            @Override
            public List<UpgradeRecord> read() {
                return session.read();
            }

            @Override
            public void append(UpgradeRecord record) {
                isFull = isFull || fills.getAsBoolean();
                if (isFull) {
                    throw new JournalException("No space left on device", null);
                }
                session.append(record);
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }
}
