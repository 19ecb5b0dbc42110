// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.plan.Roll;
import java.util.Map;
import java.util.TreeMap;

/**
 * Journals the restart of one node in one roll, which is read back as a {@link Restart}. Each intent precedes its action, and each result
 * follows it. {@link RunJournal#recorderOf} returns one.
 */
public final class RestartRecorder {
    private final RunJournal journal;
    private final String subject;

    RestartRecorder(RunJournal journal, Roll.Purpose roll, int nodeId) {
        this.journal = journal;
        this.subject = JournalKey.restartSubject(roll, nodeId);
    }

    /** Makes the node interrupted. The start id names the process to stop, and is empty if there is none. */
    public void recordStopIntent(String startId, Map<String, String> details) {
        Map<String, String> values = new TreeMap<>(details);
        values.put(Restart.START_ID, startId);
        journal.recordIntent(key(JournalAction.STOP), values);
    }

    public void recordStopped() {
        journal.recordResult(key(JournalAction.STOP));
    }

    public void recordUpdateIntent() {
        journal.recordIntent(key(JournalAction.SWAP), Map.of());
    }

    public void recordUpdated() {
        journal.recordResult(key(JournalAction.SWAP));
    }

    public void recordStartIntent() {
        journal.recordIntent(key(JournalAction.START), Map.of());
    }

    public void recordStarted() {
        journal.recordResult(key(JournalAction.START));
    }

    /** Precedes the revert of this restart, which then no longer counts as done. */
    public void recordRevertIntent() {
        journal.recordIntent(key(JournalAction.BACK_OUT), Map.of());
    }

    /** Follows every check of the restart. The node is then no longer interrupted. */
    public void recordDone() {
        journal.recordResult(key(JournalAction.TURN));
    }

    /** Cancels {@link #recordDone}, so that the roll restarts the node again. */
    public void recordDueAgain() {
        journal.recordIntent(key(JournalAction.TURN), Map.of());
    }

    /** Tells people who read the journal why the node was started again right after its exit. */
    public void recordObjectionAfterExit(String objection) {
        journal.recordGateVerdict(subject + "/exit", objection);
    }

    private JournalKey key(JournalAction action) {
        return new JournalKey(action, subject);
    }
}
