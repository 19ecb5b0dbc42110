// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the snapshot interval that the operator wrote into a controller's file. If the brokers accept SCRAM, the plan replaces it with a
 * temporary one until the finalization. {@link Controllers} has it saved, and {@link MigrationUpdate} has it written back.
 */
record SnapshotInterval(BrokerLifecycle lifecycle, RunJournal journal, MigrationScope scope, int controller) {
    private static final String KEY = "metadata.log.max.snapshot.interval.ms";

    /** Must precede each write of the plan's settings to the controller's file. */
    void saveOperatorsValue() {
        if (MigrationSettings.of(scope.plan()).finalized().unset().contains(KEY)) {
            readOperatorsValue()
                    .ifPresent(value ->
                            journal.recordIntent(JournalKey.snapshotInterval(controller), Map.of("value", value)));
        }
    }

    /** The finalization's change, which sets the operator's latest interval instead of removing the key, if there is one. */
    ConfigChange withOperatorsValue(ConfigChange finalization) {
        if (!finalization.unset().contains(KEY)) {
            return finalization;
        }
        return readOperatorsValue()
                .or(() -> journal.intentOfAnyRun(JournalKey.snapshotInterval(controller))
                        .map(values -> values.get("value")))
                .map(value -> Changes.merge(finalization, ConfigChange.setting(KEY, value)))
                .orElse(finalization);
    }

    /** Empty if the file has no interval, has the temporary one, or cannot be read. */
    private Optional<String> readOperatorsValue() {
        return lifecycle
                .nextStart(controller, Set.of(KEY))
                .value()
                .map(next -> next.settings().get(KEY))
                .filter(value -> !value.equals(MigrationSettings.of(scope.plan())
                        .controller(controller)
                        .set()
                        .get(KEY)));
    }
}
