// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.StartHazards;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The topic configs that change because the topics inherit them from their brokers. It is the last stage of {@link RestartedSettings}.
 *
 * @param inRun the changes when the brokers restart
 * @param ofRetentionInRollback the changes of retention and cleanup policy when the request is rolled back
 * @param newMinIsrByTopic for each visible topic that inherits a new {@code min.insync.replicas}, the highest one on any of its brokers
 */
record InheritedEffects(
        List<InheritedChange> inRun,
        List<InheritedChange> ofRetentionInRollback,
        Map<String, Integer> newMinIsrByTopic) {
    private static final String MIN_ISR = "min.insync.replicas";

    /** {@code changedKeys} are broker keys. {@code starts} has an entry for each broker. */
    static InheritedEffects find(
            ClusterState state,
            PredictedNodes nodes,
            Map<Integer, PredictedStart> starts,
            List<PinChange> pinChanges,
            Set<String> changedKeys) {
        // A broker that could not be read is assumed to be like the others, so it is left out unless none was read.
        boolean anyRead = nodes.brokers().values().stream().anyMatch(RestartedSettings.Broker::isRead);
        Map<Integer, InheritedChange.Defaults> defaultsInRun = new TreeMap<>();
        Map<Integer, InheritedChange.Defaults> defaultsInRollback = new TreeMap<>();
        nodes.brokers().forEach((node, broker) -> {
            BrokerSettings afterStart = Objects.requireNonNull(starts.get(node)).settings();
            // Skip a broker whose file does not change, and which starts with the settings that it has now.
            if ((broker.isRead() || !anyRead)
                    && (!nodes.changeFor(node).isEmpty() || !afterStart.equals(broker.before()))) {
                defaultsInRun.put(node, InheritedChange.Defaults.of(broker.before(), afterStart));
                defaultsInRollback.put(
                        node,
                        InheritedChange.Defaults.of(afterStart, nodes.settingsAfterRollback(node, broker, pinChanges)));
            }
        });
        Set<String> topicKeys = new TreeSet<>(InheritedChange.topicKeys(changedKeys));
        Set<String> retentionKeys = new TreeSet<>(topicKeys);
        retentionKeys.retainAll(StartHazards.RETENTION_KEYS);
        List<InheritedChange> inRollback =
                InheritedChange.findAll(state, retentionKeys, defaultsInRollback, Optional.empty());
        // A start bug can change the retention even if no key does.
        if (starts.values().stream().anyMatch(start -> start.bug().isPresent())) {
            topicKeys.addAll(StartHazards.RETENTION_KEYS);
        }
        List<InheritedChange> inRun = InheritedChange.findAll(state, topicKeys, defaultsInRun, Optional.empty());
        return new InheritedEffects(inRun, inRollback, highestNewMinIsrs(inRun));
    }

    private static Map<String, Integer> highestNewMinIsrs(List<InheritedChange> changes) {
        Map<String, Integer> byTopic = new HashMap<>();
        changes.stream()
                .filter(change -> change.key().equals(MIN_ISR) && !change.isOfUnobservedTopics())
                .forEach(change -> change.after()
                        .map(value -> value.value().strip())
                        .filter(text -> text.matches("\\d{1,9}"))
                        .ifPresent(text -> byTopic.merge(change.topic().name(), Integer.valueOf(text), Math::max)));
        return byTopic;
    }
}
