// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.plan.internal.preflight.RestartedSettings.Broker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes' files and the brokers' settings at one stage of {@link RestartedSettings}' prediction. Each stage returns a new value.
 *
 * @param changes the change of each node's file, also for dedicated controllers
 * @param brokers the settings of each broker before and after
 * @param pendingEdits the part of the changes that somebody else has made, for the brokers that have any
 */
record PredictedNodes(
        Map<Integer, ConfigChange> changes, Map<Integer, Broker> brokers, Map<Integer, ConfigChange> pendingEdits) {
    /** Applies the request to each node. */
    static PredictedNodes afterRequest(UpgradeSurvey survey, UpgradeRequest request, Map<Integer, NodeRole> roles) {
        Map<Integer, ConfigChange> changes = new TreeMap<>();
        roles.forEach((node, role) -> changes.put(node, Changes.forNode(request, node, role)));
        Set<Integer> brokerIds =
                new TreeSet<>(survey.state().brokerConfigs().orElse(Map.of()).keySet());
        roles.keySet().stream()
                .filter(node -> roles.get(node) != NodeRole.CONTROLLER)
                .forEach(brokerIds::add);
        Map<Integer, Broker> brokers = new TreeMap<>();
        for (int node : brokerIds) {
            BrokerSettings before = runningSettings(survey, node);
            ConfigChange change = changes.getOrDefault(node, request.change());
            brokers.put(node, new Broker(before, Changes.settingsAfter(change, before)));
        }
        return new PredictedNodes(changes, brokers, new TreeMap<>());
    }

    /** Prefers the settings that were read with synonyms, because only they show the values that a dynamic config hides. */
    private static BrokerSettings runningSettings(UpgradeSurvey survey, int node) {
        return Optional.ofNullable(survey.brokerSettings().get(node))
                .map(BrokerSettings::new)
                .or(() -> Optional.ofNullable(
                                survey.state().brokerConfigs().orElse(Map.of()).get(node))
                        .map(BrokerSettings::of))
                .orElseGet(() -> new BrokerSettings(Map.of()));
    }

    /** Merges each broker's pending edits, if it has any, into its change and its predicted settings. */
    PredictedNodes withPendingEdits(Map<Integer, BrokerSettings> runningByBroker, Map<Integer, NextStart> nextStarts) {
        Map<Integer, ConfigChange> editedChanges = new TreeMap<>(changes);
        Map<Integer, Broker> editedBrokers = new TreeMap<>(brokers);
        Map<Integer, ConfigChange> edits = new TreeMap<>(pendingEdits);
        runningByBroker.forEach((node, running) -> {
            NextStart next = nextStarts.get(node);
            ConfigChange edit = next == null
                    ? ConfigChange.NONE
                    : PendingEdits.between(FileValues.loadedBy(running), next, changeFor(node));
            if (!edit.isEmpty()) {
                edits.put(node, edit);
                ConfigChange merged = editedChanges.merge(node, edit, Changes::merge);
                editedBrokers.put(node, new Broker(running, Changes.settingsAfter(merged, running)));
            }
        });
        return new PredictedNodes(editedChanges, editedBrokers, edits);
    }

    /** Applies the changes of pins to each broker whose settings could be read. */
    PredictedNodes withPinChanges(List<PinChange> pinChanges) {
        Map<Integer, Broker> changed = new TreeMap<>(brokers);
        changed.replaceAll((node, broker) -> broker.isRead()
                ? new Broker(broker.before(), applyPinChanges(node, broker.after(), pinChanges))
                : broker);
        return new PredictedNodes(changes, changed, pendingEdits);
    }

    /** Returns a broker's settings after a rollback, which undoes the request, but keeps the pending edits and the raised pins. */
    BrokerSettings settingsAfterRollback(int node, Broker broker, List<PinChange> pinChanges) {
        BrokerSettings edited =
                Changes.settingsAfter(pendingEdits.getOrDefault(node, ConfigChange.NONE), broker.before());
        return applyPinChanges(
                node, edited, pinChanges.stream().filter(PinChange::isRaise).toList());
    }

    private static BrokerSettings applyPinChanges(int node, BrokerSettings broker, List<PinChange> pinChanges) {
        BrokerSettings changed = broker;
        for (PinChange pin : pinChanges) {
            changed = pin.settingsAfter(node, changed);
        }
        return changed;
    }

    ConfigChange changeFor(int node) {
        return changes.getOrDefault(node, ConfigChange.NONE);
    }

    PinRules pinRules() {
        Map<Integer, BrokerSettings> after = new TreeMap<>();
        brokers.forEach((node, broker) -> after.put(node, broker.after()));
        return new PinRules(after, this::changeFor);
    }

    /** Returns the keys that change on these brokers, and whose new values can be judged. */
    Set<String> judgeableKeys(Set<Integer> brokerIds, UpgradeRequest request) {
        Set<String> keys = new TreeSet<>();
        brokerIds.forEach(node -> Changes.keys(changes.getOrDefault(node, request.change())).stream()
                .filter(key -> isJudgeable(node, key))
                .forEach(keys::add));
        return keys;
    }

    /** Whether the effect of a key's change can be predicted: it gets no new value, or one that Kafka can parse and that has no variable. */
    boolean isJudgeable(int node, String key) {
        String value = changeFor(node).set().get(key);
        return value == null
                || (!BrokerKeys.hasVariable(value)
                        && BrokerKeys.expectedIfInvalid(key, value).isEmpty());
    }

    /** Returns the directories that a broker's dynamic cordon names, and that its next start takes out of its log dirs. */
    List<String> removedCordonedDirs(int node) {
        Broker broker = brokers.get(node);
        if (broker == null) {
            return List.of();
        }
        List<String> removed = StaleCordon.missingDirs(broker.after());
        // A broker whose cordon is stale already loses nothing more.
        return StaleCordon.missingDirs(broker.before()).isEmpty() ? removed : List.of();
    }
}
