// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node's file holds now for the keys that {@link SettingsUndo} has already restored. The run's own value must go again. Any value
 * other than that and the previous one is the operator's choice, and stays.
 *
 * @param keys the restored keys, without those that {@link KeptSettings} holds
 * @param ofRun the values that the run gave the node; an empty one stands for a key that is not set, here and in the other maps
 * @param previous the previous values, as far as they are journaled
 * @param inFile the present values, as far as they can be read and compared
 */
record RestoredValues(
        Set<String> keys,
        Map<String, Optional<String>> ofRun,
        Map<String, Optional<String>> previous,
        Map<String, Optional<String>> inFile) {
    /** With this value, only its name can make a key a secret. */
    private static final String ANY_TEXT = "text";

    /** Reads the node's file, but no key that is meant for a secret, or to which the run gave one. */
    static RestoredValues read(RunContext context, int nodeId) {
        PreviousSettings settings = PreviousSettings.ofCurrentCall(context, nodeId);
        Set<String> keys = settings.changedKeys();
        keys.removeAll(Changes.keys(new KeptSettings(context, nodeId).values()));
        Map<String, Optional<String>> ofRun = asMap(context.plan().change(nodeId));
        Set<String> comparable = new TreeSet<>(keys);
        comparable.removeIf(key -> !ofRun.containsKey(key)
                || Secrets.isSecret(key, ANY_TEXT)
                || Secrets.isSecret(
                        key, ofRun.getOrDefault(key, Optional.empty()).orElse(ANY_TEXT)));
        Optional<NextStart> file = comparable.isEmpty() ? Optional.empty() : context.readNextStart(nodeId, comparable);
        Map<String, Optional<String>> inFile = new TreeMap<>();
        file.ifPresent(start -> comparable.stream()
                .filter(key -> !start.unreadable().containsKey(key))
                .forEach(key ->
                        inFile.put(key, Optional.ofNullable(start.settings().get(key)))));
        return new RestoredValues(keys, ofRun, asMap(settings.journaledValues()), inFile);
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
        found.removeAll(inFile.keySet());
        return found;
    }

    /** Whether the operator has chosen the value that the node reports: it is not the run's, and the file holds it. */
    boolean isChosenByOperator(String key, Optional<String> reported) {
        return has(inFile, key, reported) && !has(ofRun, key, reported);
    }

    private static boolean has(Map<String, Optional<String>> values, String key, Optional<String> value) {
        if (!values.containsKey(key)) {
            return false;
        }
        Optional<String> held = values.getOrDefault(key, Optional.empty());
        return (held.isPresent() && value.isPresent())
                ? BrokerSettings.isSameValue(held.get(), value.get())
                : held.equals(value);
    }

    private static Map<String, Optional<String>> asMap(ConfigChange change) {
        Map<String, Optional<String>> values = new TreeMap<>();
        PendingEdits.writeInto(change, values);
        return values;
    }
}
