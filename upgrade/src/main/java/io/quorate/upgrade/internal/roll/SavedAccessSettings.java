// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Journals the access settings in a node's saved file, and finds out later whether they were edited since. No lifecycle can read the saved
 * file, so without this entry a rollback that restores it could silently bring back, for example, a removed super user.
 *
 * <p>{@link NextStartCheck} records the entry before it lets a roll change the node's settings, and {@link RollbackCheck} asks for the
 * edits. An empty text stands for a key that is not set, and an omitted key is unknown.
 */
record SavedAccessSettings(RunContext context, int node) {
    private static final Set<String> ACCESS_KEYS =
            Set.of("authorizer.class.name", "super.users", "allow.everyone.if.no.acl.found");

    /** The prefix, in the journal, of a key whose value the run itself writes. */
    private static final String WRITTEN_BY_RUN_PREFIX = "given ";

    /**
     * Journals the present values, and those that the change writes. Call it before the file is saved. A later call keeps the first values,
     * and updates only those that the run writes.
     */
    void record(ConfigChange change) {
        Map<String, String> values = new TreeMap<>(recordedValues().orElseGet(this::readCurrentValues));
        ACCESS_KEYS.stream()
                .filter(Changes.keys(change)::contains)
                .forEach(key ->
                        values.put(WRITTEN_BY_RUN_PREFIX + key, change.set().getOrDefault(key, "")));
        context.journal().recordIntent(Action.EXPECTED_SETTINGS, journalKey(), values);
    }

    /**
     * Returns the keys that have neither their saved value nor the run's. Warns of those that cannot be compared, unless the node is known
     * to have no authorizer.
     */
    Set<String> findEditedKeys() {
        Map<String, String> saved = recordedValues().orElse(Map.of());
        Map<String, String> current = readCurrentValues();
        Set<String> edited = new TreeSet<>();
        Set<String> incomparable = new TreeSet<>();
        for (String key : ACCESS_KEYS) {
            String savedValue = saved.get(key);
            String currentValue = current.get(key);
            if (savedValue != null
                    && currentValue != null
                    && differs(savedValue, currentValue)
                    && differs(saved.getOrDefault(WRITTEN_BY_RUN_PREFIX + key, savedValue), currentValue)) {
                edited.add(key);
            } else if (savedValue == null
                    || currentValue == null
                    || List.of(savedValue, currentValue).contains(Secrets.HIDDEN)) {
                incomparable.add(key);
            }
        }
        if (!incomparable.isEmpty() && !"".equals(current.get("authorizer.class.name"))) {
            context.tracker()
                    .warn("Could not compare " + Text.and(incomparable) + " of node " + node
                            + " with its saved configuration. Repeat any edit that you made since the run.");
        }
        return edited;
    }

    /** A hidden value is only known to be set, so it differs from nothing but an unset one. */
    private static boolean differs(String one, String other) {
        return List.of(one, other).contains(Secrets.HIDDEN)
                ? one.isEmpty() || other.isEmpty()
                : !BrokerSettings.isSameValue(one, other);
    }

    /** Reads the values in the node's file. Where that is unreadable, a running broker reports at least which of them are set. */
    private Map<String, String> readCurrentValues() {
        Map<String, String> values = new TreeMap<>();
        context.readNextStart(node, ACCESS_KEYS).ifPresent(file -> ACCESS_KEYS.stream()
                .filter(key -> !file.unreadable().containsKey(key))
                .forEach(key -> values.put(key, file.settings().getOrDefault(key, ""))));
        if (values.size() < ACCESS_KEYS.size() && context.plan().brokerIds().contains(node)) {
            Map<String, Optional<String>> loaded = NextStartCheck.readLoadedSettings(context, node, ACCESS_KEYS);
            if (!loaded.isEmpty()) {
                ACCESS_KEYS.forEach(key -> values.putIfAbsent(
                        key,
                        loaded.getOrDefault(key, Optional.of(Secrets.HIDDEN)).orElse("")));
            }
        }
        return values;
    }

    /** Also searches earlier runs, because a run that continues an earlier one inherits its saved file. */
    private Optional<Map<String, String>> recordedValues() {
        return context.journal().intentOfAnyRun(Action.EXPECTED_SETTINGS, journalKey());
    }

    private String journalKey() {
        return "access/" + context.nodeUpdate().savedCopyName(context, node) + "/" + node;
    }
}
