// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.config.PrefixedKeys;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The journal entry with the values that a rollback gives a node in place of its previous ones, because those would delete records.
 * {@link KeptRetention} writes it, and {@link PreviousSettings} applies it. A revert ignores it, and a corrected plan cancels it.
 */
record KeptSettings(RunJournal journal, int nodeId) {
    private static final String SET_PREFIX = "set ";
    private static final String UNSET_PREFIX = "unset ";

    /** Marks a pod that does not run with the values yet, but must not take them out of a template that it may share. */
    private static final String STAGED = "staged";

    /** Returns the kept values; none outside a rollback. */
    ConfigChange values() {
        return Changes.unchecked(
                PrefixedKeys.below(SET_PREFIX, entries()),
                PrefixedKeys.below(UNSET_PREFIX, entries()).keySet());
    }

    /** Whether the values are only in the pod's template, so that the pod may report either them or its previous ones. */
    boolean areOnlyStaged() {
        return entries().containsKey(STAGED);
    }

    void record(ConfigChange values, boolean areOnlyStaged) {
        Map<String, String> entries = new TreeMap<>();
        values.set().forEach((key, value) -> entries.put(SET_PREFIX + key, value));
        values.unset().forEach(key -> entries.put(UNSET_PREFIX + key, ""));
        if (areOnlyStaged) {
            entries.put(STAGED, "true");
        }
        journal.recordIntent(JournalKey.keptSettings(nodeId), entries);
    }

    private Map<String, String> entries() {

        boolean applies = journal.mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK))
                && journal.positionOfIntent(JournalKey.keptSettings(nodeId))
                        > journal.positionOfIntent(JournalKey.CORRECTED_PLAN);
        return journal.intent(JournalKey.keptSettings(nodeId))
                .filter(_ -> applies)
                .orElse(Map.of());
    }
}
