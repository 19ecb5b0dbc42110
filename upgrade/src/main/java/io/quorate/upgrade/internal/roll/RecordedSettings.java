// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A journal entry with the values that a node's configuration file gives to {@link PendingEdits#COMPARED_KEYS} (retention, log dirs and
 * others), so that they outlast the node's restart and a crash of the run. {@link NextStartCheck} writes the {@link #expected}, {@link
 * #saved} and {@link #unreached} entries before a stop. {@link RestoredFile} writes another kind, with the values that must survive the restore of a file.
 *
 * <p>An entry is <em>open</em> from a {@link #write} (an intent) until {@link #close} (its result), and a further write opens it again.
 * Closing only marks the entry: its values stay those of the last write.
 */
record RecordedSettings(RunJournal journal, JournalKey journalKey) {

    private static final String START_ID = "startId";
    private static final String NO_PROCESS = "";
    private static final String UNREADABLE = "unreadable";

    /**
     * The values that the broker should start with. {@link StartCheck} compares the restarted broker with them. If it
     * accepts the start, it writes the broker's actual values where the two maps differ, and closes the entry.
     */
    static RecordedSettings expected(RunJournal journal, int node) {
        return new RecordedSettings(journal, JournalKey.expectedSettings(node));
    }

    /**
     * The values that the node's <em>saved file</em> is assumed to hold. That is the copy of its configuration file which the lifecycle
     * makes before the run's first change, and may restore later, but cannot read. This entry is never closed.
     */
    static RecordedSettings saved(RunJournal journal, int node) {
        return new RecordedSettings(journal, JournalKey.savedSettings(node));
    }

    /**
     * The values that a broker ran with before the run reached it. They are written only if they differ from those of the first restarted
     * broker, and if that broker's file cannot be read. {@link RollbackCheck} needs them to tell a later edit from a difference that the
     * brokers always had. This entry is never closed.
     */
    static RecordedSettings unreached(RunJournal journal, int node) {
        return new RecordedSettings(journal, JournalKey.unreachedSettings(node));
    }

    /**
     * The dynamic values that the broker ignored after its start in this roll, so that it deleted records. {@link DynamicConfigsCheck} closes
     * the entry after a start that deletes none. Another roll may remove the cause, so it has its own entry.
     */
    static RecordedSettings lostDynamicValues(RunJournal journal, Roll roll, int node) {
        return new RecordedSettings(journal, JournalKey.lostDynamicValues(roll.purpose(), node));
    }

    /** Journals the values. The start id names the process that ran when they were read, and is empty if that has none. */
    void write(String startId, FileValues settings) {
        // NextStart serves only to split the map: into the keys that are set, and the unknown ("unreadable") ones. A
        // key that is stored in neither group is read back as not set.
        NextStart start = settings.asNextStart();
        Map<String, String> values = new TreeMap<>(start.settings());
        values.put(UNREADABLE, String.join(",", start.unreadable().keySet()));
        values.put(START_ID, startId);
        journal.recordIntent(journalKey, values);
    }

    /** Journals values that belong to no process, so that they hold for the next start too. */
    void writeForNoProcess(FileValues settings) {
        write(NO_PROCESS, settings);
    }

    /** Changes some values, and leaves the entry open or closed. An open entry keeps its process, and a closed one gets this one. */
    void amend(String startId, ConfigChange change) {
        FileValues values = read().with(change);
        if (isOpen()) {
            write(journal.intent(journalKey).orElseThrow().getOrDefault(START_ID, ""), values);
        } else {
            write(startId, values);
            close();
        }
    }

    /** The latest values that this run has written. Nothing is known if there are none. */
    FileValues read() {
        return parse(journal.intent(journalKey));
    }

    /** Like {@link #read}, for the latest values that a run before this one has written. */
    FileValues readOfEarlierRun() {
        return parse(journal.intentOfEarlierRun(journalKey));
    }

    private static FileValues parse(Optional<Map<String, String>> intent) {
        Map<String, Optional<String>> values = new TreeMap<>();
        intent.ifPresent(recorded -> {
            PendingEdits.COMPARED_KEYS.forEach(key -> values.put(key, Optional.ofNullable(recorded.get(key))));
            List.of(recorded.getOrDefault(UNREADABLE, "").split(",", -1)).forEach(values::remove);
        });
        return FileValues.of(values);
    }

    /** Whether this run's latest {@link #write} named the process with this start id. */
    boolean wasWrittenForProcess(String startId) {
        return startId.equals(journal.intent(journalKey).orElse(Map.of()).get(START_ID));
    }

    boolean wasWrittenForNoProcess() {
        return wasWrittenForProcess(NO_PROCESS);
    }

    /** Whether a plan with corrected settings has taken the run over since the latest {@link #write}. */
    boolean precedesCorrectedPlan() {
        return journal.positionOfIntent(journalKey) < journal.positionOfIntent(JournalKey.CORRECTED_PLAN);
    }

    boolean isOpen() {
        return journal.hasIntent(journalKey) && !isClosed();
    }

    boolean isClosed() {
        return journal.hasResult(journalKey);
    }

    void close() {
        journal.recordResult(journalKey);
    }
}
