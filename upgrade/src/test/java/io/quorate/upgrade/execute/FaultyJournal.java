// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.journal.JournalSession;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeRecord;
import java.util.List;

/** A journal whose writes a test intercepts. */
abstract class FaultyJournal implements UpgradeJournal {
    private final UpgradeJournal journal;

    FaultyJournal(UpgradeJournal journal) {
        this.journal = journal;
    }

    abstract void append(JournalSession session, UpgradeRecord record);

    @Override
    public JournalSession open(String clusterId) {
        JournalSession session = journal.open(clusterId);
        return new JournalSession() {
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
