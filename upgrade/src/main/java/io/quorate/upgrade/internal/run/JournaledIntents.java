// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The intents and results that {@link RunJournal} has read or written, except those of restarts, which are in each {@link NodeHistory}. A
 * key is the stored text {@code ACTION/SUBJECT}. Not thread-safe: the journal guards it.
 */
final class JournaledIntents {
    private final Map<String, Map<String, String>> valuesInThisRun = new HashMap<>();
    private final Map<String, Map<String, String>> valuesInEarlierRuns = new HashMap<>();
    private final Set<String> keysWithResult = new HashSet<>();

    /** How many intents of all runs precede the latest one with each key. */
    private final Map<String, Integer> positions = new HashMap<>();

    /** A new run has no intents. Those of earlier runs stay available for look-up. */
    void beginRun() {
        valuesInEarlierRuns.putAll(valuesInThisRun);
        valuesInThisRun.clear();
        keysWithResult.clear();
    }

    void add(String key, Map<String, String> values, int position) {
        valuesInThisRun.put(key, values);
        positions.put(key, position);
        // If the action is being repeated, the result of the earlier attempt says nothing about this one.
        keysWithResult.remove(key);
    }

    /** Adds one value of an intent that this run takes over from the previous one. */
    void inheritValue(String key, String name, String value) {
        valuesInThisRun.computeIfAbsent(key, _ -> new TreeMap<>()).put(name, value);
    }

    void addResult(String key) {
        keysWithResult.add(key);
    }

    boolean hasResult(String key) {
        return keysWithResult.contains(key);
    }

    boolean hasAny(JournalAction action) {
        return valuesInThisRun.keySet().stream().anyMatch(key -> key.startsWith(action + "/"));
    }

    Optional<Map<String, String>> latest(String key) {
        return Optional.ofNullable(valuesInThisRun.get(key));
    }

    Optional<Map<String, String>> latestOfEarlierRuns(String key) {
        return Optional.ofNullable(valuesInEarlierRuns.get(key));
    }

    /** Returns -1 if no run has such an intent, which therefore precedes every other. */
    int position(String key) {
        return positions.getOrDefault(key, -1);
    }
}
