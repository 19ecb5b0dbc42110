// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.AuthorizerSettings;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SettingDifference;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds out whether a node's {@linkplain AccessKeys access settings} were edited since its file was saved. A rollback that restores
 * them could otherwise silently bring back a removed user or a closed listener. There are two sources:
 *
 * <ul>
 *   <li>The journal has the values that are no secret, and works with every lifecycle. An empty text stands for a key that is not set, and
 *       an omitted key is unknown.
 *   <li>The node's host, if its lifecycle can, compares the two files and names the keys that differ. So no JAAS config leaves it.
 * </ul>
 *
 * <p>{@link NextStartCheck} records the entry before it lets a roll change the node's settings, and {@link RollbackCheck} asks for the
 * edits.
 */
record SavedAccessSettings(RunContext context, int node) {
    private static final int COMPARISON_ATTEMPTS = 3;

    /** The prefix, in the journal, of a key whose value the run itself writes. */
    private static final String WRITTEN_BY_RUN_PREFIX = "given ";

    /** The prefix of the value that the run wrote before the last one. The rollback of a migration passes through it. */
    private static final String WRITTEN_EARLIER_PREFIX = "given earlier ";

    /** Marks an entry that names every access key which the run writes. An unmarked entry names only those of the authorizer. */
    private static final String NAMES_ALL_WRITTEN_KEYS = "namesAllGivenKeys";

    /**
     * Journals the present values, and those that the change writes. Call it before the file is saved. A later call keeps the first values,
     * and updates only those that the run writes.
     */
    void record(ConfigChange change) {
        Optional<Map<String, String>> recorded = recordedValues();
        Map<String, String> values = new TreeMap<>(recorded.orElseGet(this::readCurrentValues));
        if (recorded.isEmpty()) {
            values.put(NAMES_ALL_WRITTEN_KEYS, "true");
        }
        Changes.keys(change).stream().filter(AccessKeys::contains).forEach(key -> {
            String value = AccessKeys.JOURNALED.contains(key) ? change.set().getOrDefault(key, "") : Secrets.HIDDEN;
            String earlier = values.put(WRITTEN_BY_RUN_PREFIX + key, value);
            if (earlier != null && !earlier.equals(value)) {
                values.put(WRITTEN_EARLIER_PREFIX + key, earlier);
            }
        });
        context.journal().recordIntent(journalKey(), values);
    }

    /**
     * Returns the keys that the rollback would restore or that depend on those, and that have neither their saved value nor the run's.
     * Warns of those that cannot
     * be compared, unless the node is known to have no authorizer, or no logins. Sends no request if no access key would be restored.
     *
     * @param mayAskBroker whether the node runs and answers, so that it can stand in for a file that cannot be read
     */
    Set<String> findEditedKeys(boolean mayAskBroker) {
        boolean restoresFile = context.nodeUpdate().rollbackRestoresFile(context, node);
        Set<String> restoredKeys = new TreeSet<>(context.nodeUpdate().keysRestoredByRollback(context, node));
        restoredKeys.removeIf(key -> !AccessKeys.contains(key));
        if (!restoresFile && restoredKeys.isEmpty()) {
            return Set.of();
        }
        Map<String, String> current = mayAskBroker ? readCurrentValues() : readFileValues();
        Observed<Map<String, SettingDifference>> differences = compareOnHost();
        Comparison comparison = compare(current, differences.value());
        if (!restoresFile) {
            comparison.edited().retainAll(AccessKeys.withDependentKeys(restoredKeys));
            // Without the host's comparison, nothing is known of the keys that the journal does not hold.
            restoredKeys.removeIf(key -> !comparison.undecided().contains(key)
                    && (differences.value().isPresent() || AccessKeys.JOURNALED.contains(key)));
            warnOfIncomparable(restoredKeys);
        } else if (differences.value().isEmpty()) {
            warnWithoutHost(comparison.undecided(), current, differences.gaps().getFirst());
        } else {
            warnOfIncomparable(comparison.undecided());
        }
        return comparison.edited();
    }

    private record Comparison(Set<String> edited, Set<String> undecided) {}

    private Comparison compare(Map<String, String> current, Optional<Map<String, SettingDifference>> differences) {
        Map<String, String> saved = recordedValues().orElse(Map.of());
        Set<String> edited = new TreeSet<>();
        Set<String> incomparable = new TreeSet<>();
        for (String key : AccessKeys.JOURNALED) {
            String savedValue = saved.get(key);
            String currentValue = current.get(key);
            if (savedValue != null
                    && currentValue != null
                    && differs(savedValue, currentValue)
                    && valuesCausedByRun(key, saved).stream().allMatch(value -> differs(value, currentValue))) {
                edited.add(key);
            } else if (savedValue == null
                    || currentValue == null
                    || List.of(savedValue, currentValue).contains(Secrets.HIDDEN)) {
                incomparable.add(key);
            }
        }
        if (differences.isEmpty()) {
            return new Comparison(edited, incomparable);
        }
        Set<String> unattributed = new TreeSet<>();
        differences.get().forEach((key, difference) -> {
            boolean isJudgedByJournal = AccessKeys.JOURNALED.contains(key) && !incomparable.contains(key);
            if (!AccessKeys.contains(key) || isJudgedByJournal) {
                return;
            }
            if (difference == SettingDifference.AFTER_LAST_WRITE || !mayBeWrittenByRun(key, saved)) {
                edited.add(key);
            } else if (difference == SettingDifference.UNKNOWN) {
                unattributed.add(key);
            }
        });
        return new Comparison(edited, unattributed);
    }

    private boolean mayBeWrittenByRun(String key, Map<String, String> saved) {
        return !saved.containsKey(NAMES_ALL_WRITTEN_KEYS)
                || !valuesCausedByRun(key, saved).isEmpty();
    }

    /** Returns the values that the run or its rollback may have given the key; none if the run does not change it. */
    private List<String> valuesCausedByRun(String key, Map<String, String> saved) {
        List<String> values = new ArrayList<>();
        Stream.of(WRITTEN_BY_RUN_PREFIX + key, WRITTEN_EARLIER_PREFIX + key)
                .filter(saved::containsKey)
                .forEach(name -> values.add(saved.get(name)));
        // A corrected plan records nothing for a node that is down.
        ConfigChange planned = context.plan().change(node);
        if (Changes.keys(planned).contains(key)) {
            values.add(planned.set().getOrDefault(key, ""));
        }
        // Pods may share a template. Only the first pod's entry then has the original value, which the rollback of any
        // pod puts back for all.
        if (!values.isEmpty() && context.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START) {
            context.plan()
                    .nodeIds()
                    .forEach(other -> new SavedAccessSettings(context, other)
                            .recordedValues()
                            .map(ofOther -> ofOther.get(key))
                            .ifPresent(values::add));
        }
        return values;
    }

    private Observed<Map<String, SettingDifference>> compareOnHost() {
        String copyName = context.nodeUpdate().savedCopyName(context, node);
        return context.signals()
                .poller((polls, elapsed) -> context.settings().polling().longestPause())
                .maxPolls(COMPARISON_ATTEMPTS)
                .until(
                        "the comparison of a node's settings",
                        () -> context.lifecycle().compareAccessSettings(node, copyName),
                        read -> read.gaps().stream().allMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED))
                .last();
    }

    private void warnWithoutHost(Set<String> incomparable, Map<String, String> current, Gap cause) {
        Set<String> named = new TreeSet<>(incomparable);
        if ("".equals(current.get(AuthorizerSettings.AUTHORIZER))) {
            named.removeAll(AuthorizerSettings.KEYS);
        }
        if (mayHaveLogins(current)) {
            context.tracker()
                    .warnOfUnverified(
                            cause,
                            "Could not compare the JAAS configs and the settings of single listeners of node " + node
                                    + " with its saved configuration (" + cause.cause()
                                    + "). Repeat any edit that you made since the run, or a removed user can log in again.");
        } else {
            named.removeIf(key -> key.startsWith("sasl.") || key.startsWith("ssl."));
        }
        warnOfIncomparable(named);
    }

    private void warnOfIncomparable(Set<String> keys) {
        if (!keys.isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNSUPPORTED,
                            new Subject.Part("settings", RunProblems.node(node)),
                            "Could not compare " + Text.and(keys) + " of node " + node
                                    + " with its saved configuration. Repeat any edit that you made since the run.");
        }
    }

    /** A listener's protocol is in the protocol map, or else it is the listener's name. */
    private static boolean mayHaveLogins(Map<String, String> current) {
        String protocolMap = current.getOrDefault(NodeListeners.PROTOCOL_MAP, Secrets.HIDDEN);
        if (!protocolMap.isEmpty()) {
            return protocolMap.equals(Secrets.HIDDEN)
                    || NodeListeners.parseProtocolMap(protocolMap).values().stream()
                            .anyMatch(protocol -> protocol.contains("SSL") || protocol.contains("SASL"));
        }
        return !Set.of("PLAINTEXT", "CONTROLLER")
                .containsAll(NodeListeners.names(current.getOrDefault(NodeListeners.LISTENERS, Secrets.HIDDEN)));
    }

    /** A hidden value is only known to be set, so it differs from nothing but an unset one. */
    private static boolean differs(String one, String other) {
        return List.of(one, other).contains(Secrets.HIDDEN)
                ? one.isEmpty() || other.isEmpty()
                : !BrokerSettings.isSameValue(one, other);
    }

    private Map<String, String> readFileValues() {
        Map<String, String> values = new TreeMap<>();
        context.readNextStart(node, AccessKeys.JOURNALED)
                .ifPresent(file -> AccessKeys.JOURNALED.stream()
                        .filter(key -> !file.unreadable().containsKey(key))
                        .forEach(key -> values.put(key, file.settings().getOrDefault(key, ""))));
        return values;
    }

    /** Reads the values in the node's file. Where that is unreadable, a running broker reports at least which of them are set. */
    private Map<String, String> readCurrentValues() {
        Map<String, String> values = readFileValues();
        // A variable in a listener is common, and is not worth a request before each restart.
        if (!values.keySet().containsAll(AuthorizerSettings.KEYS)
                && context.plan().brokerIds().contains(node)) {
            FileValues loaded = NextStartCheck.readLoadedSettings(context, node, AccessKeys.JOURNALED);
            if (!loaded.isNothingKnown()) {
                // A pod's advertised address can change at each start without any edit.
                loaded.valueIfSet(NodeListeners.ADVERTISED)
                        .ifPresent(address -> values.putIfAbsent(NodeListeners.ADVERTISED, Secrets.HIDDEN));
                AccessKeys.JOURNALED.forEach(
                        key -> values.putIfAbsent(key, loaded.valueOrHidden(key).orElse("")));
            }
        }
        return values;
    }

    /** Also searches earlier runs, because a run that continues an earlier one inherits its saved file. */
    private Optional<Map<String, String>> recordedValues() {
        return context.journal().intentOfAnyRun(journalKey());
    }

    private JournalKey journalKey() {
        return JournalKey.accessSettings(context.nodeUpdate().savedCopyName(context, node), node);
    }
}
