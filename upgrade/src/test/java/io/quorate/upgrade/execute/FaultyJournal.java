// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import java.util.List;

/** A journal whose writes a test intercepts. */
abstract class FaultyJournal implements UpgradeJournal {
    private final UpgradeJournal journal;

    FaultyJournal(UpgradeJournal journal) {
        this.journal = journal;
    }

    abstract void append(UpgradeJournalSession session, UpgradeRecord record);

    @Override
    public UpgradeJournalSession open(String clusterId) {
        UpgradeJournalSession session = journal.open(clusterId);
        return new UpgradeJournalSession() {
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
                FaultyJournal.this.append(session, record);
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }
}
