// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An in-memory {@link UpgradeJournal} for tests. A journal stores the state that an upgrade needs to resume. Another process cannot resume
 * an upgrade that uses this journal.
 *
 * <p>Thread-safe. If a cluster's journal is already open, another attempt to open that journal fails.
 */
public final class MemoryUpgradeJournal implements UpgradeJournal {
    private final Map<String, List<UpgradeRecord>> records = new HashMap<>();
    private final Map<String, Long> latestTokens = new HashMap<>();
    private final Map<String, Session> openSessions = new HashMap<>();

    /** Creates an empty journal. */
    public MemoryUpgradeJournal() {}

    @Override
    public synchronized UpgradeJournalSession open(String clusterId) {
        if (openSessions.containsKey(clusterId)) {
            throw new JournalOwnershipException(
                    "Could not open the journal of cluster " + clusterId
                            + ": another run in this process holds it. Wait for that run to finish, or call abort() on it and await its result. Then repeat the call.",
                    null);
        }
        Session session = new Session(clusterId, latestTokens.merge(clusterId, 1L, Long::sum));
        openSessions.put(clusterId, session);
        return session;
    }

    @Override
    public synchronized List<UpgradeRecord> read(String clusterId) {
        return List.copyOf(records.getOrDefault(clusterId, List.of()));
    }

    private synchronized void add(Session session, UpgradeRecord record) {
        if (openSessions.get(session.clusterId) != session) {
            throw new JournalOwnershipException(
                    "Could not write to the journal of cluster " + session.clusterId
                            + ": the session is closed. Stop this coordinator.",
                    null);
        }
        records.computeIfAbsent(session.clusterId, id -> new ArrayList<>()).add(record);
    }

    private synchronized void release(Session session) {
        openSessions.remove(session.clusterId, session);
    }

    private final class Session implements UpgradeJournalSession {
        private final String clusterId;
        private final long token;

        private Session(String clusterId, long token) {
            this.clusterId = clusterId;
            this.token = token;
        }

        @Override
        public long token() {
            return token;
        }

        @Override
        public List<UpgradeRecord> read() {
            return MemoryUpgradeJournal.this.read(clusterId);
        }

        @Override
        public void append(UpgradeRecord record) {
            add(this, record);
        }

        @Override
        public void close() {
            release(this);
        }
    }
}
