// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.BrokerSettings;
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

/** A journal entry with the access settings in a node's saved configuration, which no lifecycle can read. An empty value is not set. */
record SavedAccess(RunContext context, int node) {
    private static final Set<String> KEYS =
            Set.of("authorizer.class.name", "super.users", "allow.everyone.if.no.acl.found");

    /** The prefix of a value that the run itself writes. */
    private static final String GIVEN = "given ";

    /** Comes before the configuration is saved. A later call updates only what the run writes. */
    void record(ConfigChange change) {
        Map<String, String> values = new TreeMap<>(recorded().orElseGet(this::current));
        KEYS.stream()
                .filter(Changes.keys(change)::contains)
                .forEach(key -> values.put(GIVEN + key, change.set().getOrDefault(key, "")));
        context.journal().intend(Action.EXPECTED_SETTINGS, name(), values);
    }

    /** Returns the keys that have neither their saved value nor the run's, and warns of those that cannot be compared. */
    Set<String> editedKeys() {
        Map<String, String> saved = recorded().orElse(Map.of());
        Map<String, String> current = current();
        Set<String> edited = new TreeSet<>();
        Set<String> unknown = new TreeSet<>();
        for (String key : KEYS) {
            String was = saved.get(key);
            String now = current.get(key);
            if (was != null && now != null && differs(was, now) && differs(saved.getOrDefault(GIVEN + key, was), now)) {
                edited.add(key);
            } else if (was == null || now == null || List.of(was, now).contains(Secrets.HIDDEN)) {
                unknown.add(key);
            }
        }
        if (!unknown.isEmpty() && !"".equals(current.get("authorizer.class.name"))) {
            context.tracker()
                    .warn("Could not compare " + Text.and(unknown) + " of node " + node
                            + " with its saved configuration. Repeat any edit that you made since the run.");
        }
        return edited;
    }

    private static boolean differs(String one, String other) {
        return List.of(one, other).contains(Secrets.HIDDEN)
                ? one.isEmpty() || other.isEmpty()
                : !BrokerSettings.same(one, other);
    }

    /** The values in the file. Where that is unreadable, a broker reports at least which of them are set. */
    private Map<String, String> current() {
        Map<String, String> values = new TreeMap<>();
        context.nextStart(node, KEYS).ifPresent(file -> KEYS.stream()
                .filter(key -> !file.unreadable().containsKey(key))
                .forEach(key -> values.put(key, file.settings().getOrDefault(key, ""))));
        if (values.size() < KEYS.size() && context.plan().brokerIds().contains(node)) {
            Map<String, Optional<String>> loaded = NextStartCheck.loaded(context, node, KEYS);
            if (!loaded.isEmpty()) {
                KEYS.forEach(key -> values.putIfAbsent(
                        key,
                        loaded.getOrDefault(key, Optional.of(Secrets.HIDDEN)).orElse("")));
            }
        }
        return values;
    }

    /** A run that continues an earlier one inherits its copy. */
    private Optional<Map<String, String>> recorded() {
        return context.journal().intentOfAnyRun(Action.EXPECTED_SETTINGS, name());
    }

    private String name() {
        return "access/" + context.update().savedCopy(context, node) + "/" + node;
    }
}
