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

/** A journal entry with a node's values of {@link PendingEdits#KEYS}. An empty value is not set, and an omitted key is unknown. */
record RecordedSettings(RunJournal journal, String name) {

    private static final String START_ID = "startId";
    private static final String UNREADABLE = "unreadable";

    /** What the broker should start with. Once closed, what it has started with. */
    static RecordedSettings expected(RunContext context, int node) {
        return new RecordedSettings(context.journal(), String.valueOf(node));
    }

    /** What the copy of its file is taken to hold, where the lifecycle cannot read that. */
    static RecordedSettings saved(RunContext context, int node) {
        return new RecordedSettings(context.journal(), "saved/" + node);
    }

    void write(String startId, Map<String, Optional<String>> settings) {
        NextStart start = PendingEdits.startWith(settings);
        Map<String, String> values = new TreeMap<>(start.settings());
        values.put(UNREADABLE, String.join(",", start.unreadable().keySet()));
        values.put(START_ID, startId);
        journal.intend(Action.EXPECTED_SETTINGS, name, values);
    }

    /** The latest values of this run, in a new map. */
    Map<String, Optional<String>> read() {
        return journal.isIntended(Action.EXPECTED_SETTINGS, name) ? readOfAnyRun() : new TreeMap<>();
    }

    Map<String, Optional<String>> readOfAnyRun() {
        Map<String, Optional<String>> values = new TreeMap<>();
        journal.intentOfAnyRun(Action.EXPECTED_SETTINGS, name).ifPresent(recorded -> {
            PendingEdits.KEYS.forEach(key -> values.put(key, Optional.ofNullable(recorded.get(key))));
            List.of(recorded.getOrDefault(UNREADABLE, "").split(",", -1)).forEach(values::remove);
        });
        return values;
    }

    boolean isOf(String startId) {
        return startId.equals(
                journal.intent(Action.EXPECTED_SETTINGS, name).orElse(Map.of()).get(START_ID));
    }

    boolean isOpen() {
        return journal.isIntended(Action.EXPECTED_SETTINGS, name) && !isClosed();
    }

    boolean isClosed() {
        return journal.isDone(Action.EXPECTED_SETTINGS, name);
    }

    void close() {
        journal.done(Action.EXPECTED_SETTINGS, name, Map.of());
    }
}
