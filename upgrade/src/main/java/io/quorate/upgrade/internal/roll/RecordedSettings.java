// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A journal entry with a node's static values of {@link PendingEdits#COMPARED_KEYS}, so that they outlast the node's restart and a crash of the run.
 * {@link NextStartCheck} writes the {@link #expected} and {@link #saved} entries before a stop, and {@link RestoredFile} has one for the
 * values that it keeps.
 *
 * <p>An entry is <em>open</em> from a {@link #write} (an intent) until {@link #close} (its result), and a further write opens it again. In
 * the maps, an empty value means that the key is not set, and an omitted key is unknown.
 */
record RecordedSettings(RunJournal journal, String journalKey) {

    private static final String START_ID = "startId";
    private static final String UNREADABLE = "unreadable";

    /** While open, the values that the broker should start with. Once closed, those that it has started with. */
    static RecordedSettings expected(RunContext context, int node) {
        return new RecordedSettings(context.journal(), String.valueOf(node));
    }

    /** The values that the node's saved file is taken to hold, since the lifecycle cannot read that copy. It is never closed. */
    static RecordedSettings saved(RunContext context, int node) {
        return new RecordedSettings(context.journal(), "saved/" + node);
    }

    /** Journals the values. The start id names the process that ran when they were read, or is empty to name none. */
    void write(String startId, Map<String, Optional<String>> settings) {
        NextStart start = PendingEdits.asNextStart(settings);
        Map<String, String> values = new TreeMap<>(start.settings());
        values.put(UNREADABLE, String.join(",", start.unreadable().keySet()));
        values.put(START_ID, startId);
        journal.recordIntent(Action.EXPECTED_SETTINGS, journalKey, values);
    }

    /** The latest values that this run has written, in a new map. The map is empty if there are none. */
    Map<String, Optional<String>> read() {
        return journal.hasIntent(Action.EXPECTED_SETTINGS, journalKey) ? readOfAnyRun() : new TreeMap<>();
    }

    /** Like {@link #read}, but falls back on the values of an earlier run. */
    Map<String, Optional<String>> readOfAnyRun() {
        Map<String, Optional<String>> values = new TreeMap<>();
        journal.intentOfAnyRun(Action.EXPECTED_SETTINGS, journalKey).ifPresent(recorded -> {
            PendingEdits.COMPARED_KEYS.forEach(key -> values.put(key, Optional.ofNullable(recorded.get(key))));
            List.of(recorded.getOrDefault(UNREADABLE, "").split(",", -1)).forEach(values::remove);
        });
        return values;
    }

    boolean wasWrittenForProcess(String startId) {
        return startId.equals(journal.intent(Action.EXPECTED_SETTINGS, journalKey)
                .orElse(Map.of())
                .get(START_ID));
    }

    boolean isOpen() {
        return journal.hasIntent(Action.EXPECTED_SETTINGS, journalKey) && !isClosed();
    }

    boolean isClosed() {
        return journal.hasResult(Action.EXPECTED_SETTINGS, journalKey);
    }

    void close() {
        journal.recordResult(Action.EXPECTED_SETTINGS, journalKey, Map.of());
    }
}
