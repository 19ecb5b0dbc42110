// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node's file holds now for the keys that {@link SettingsUndo} has already restored. The run's own value must go again. Any value
 * other than that and the previous one is the operator's choice, and stays.
 *
 * @param keys the restored keys, without those that {@link KeptSettings} holds
 * @param ofRun the values that the run gave the node
 * @param previous the previous values, as far as they are journaled
 * @param inFile the present values, as far as they can be read and compared
 */
record RestoredValues(Set<String> keys, FileValues ofRun, FileValues previous, FileValues inFile) {
    /** With this value, only its name can make a key a secret. */
    private static final String ANY_TEXT = "text";

    /** Reads the node's file, but no key that is meant for a secret, or to which the run gave one. */
    static RestoredValues read(RunContext context, int nodeId) {
        PreviousSettings settings = PreviousSettings.ofCurrentCall(context, nodeId);
        Set<String> keys = settings.changedKeys();
        keys.removeAll(Changes.keys(new KeptSettings(context.journal(), nodeId).values()));
        FileValues ofRun = FileValues.writtenBy(context.plan().change(nodeId));
        Set<String> comparable = new TreeSet<>(keys);
        comparable.removeIf(key -> !ofRun.isKnown(key)
                || Secrets.isSecret(key, ANY_TEXT)
                || Secrets.isSecret(key, ofRun.valueIfSet(key).orElse(ANY_TEXT)));
        Optional<NextStart> file = comparable.isEmpty() ? Optional.empty() : context.readNextStart(nodeId, comparable);
        FileValues inFile =
                file.map(start -> FileValues.readableIn(start, comparable)).orElse(FileValues.UNKNOWN);
        return new RestoredValues(keys, ofRun, FileValues.writtenBy(settings.journaledValues()), inFile);
    }

    /** The keys that have the run's value again. */
    Set<String> keysWithValueOfRun() {
        Set<String> found = new TreeSet<>();
        inFile.forEach((key, value) -> {
            if (has(ofRun, key, value) && !has(previous, key, value)) {
                found.add(key);
            }
        });
        return found;
    }

    /** The keys of which the file tells nothing. */
    Set<String> incomparableKeys() {
        Set<String> found = new TreeSet<>(keys);
        found.removeAll(inFile.knownKeys());
        return found;
    }

    /** Whether the operator has chosen the value that the node reports: it is not the run's, and the file holds it. */
    boolean isChosenByOperator(String key, Optional<String> reported) {
        return has(inFile, key, reported) && !has(ofRun, key, reported);
    }

    private static boolean has(FileValues values, String key, Optional<String> value) {
        if (!values.isKnown(key)) {
            return false;
        }
        Optional<String> held = values.valueIfSet(key);
        return (held.isPresent() && value.isPresent())
                ? BrokerSettings.isSameValue(held.get(), value.get())
                : held.equals(value);
    }
}
