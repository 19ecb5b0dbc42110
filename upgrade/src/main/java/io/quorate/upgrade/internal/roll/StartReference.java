// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.plan.internal.FileValues;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values with which {@link StartCheck} compares a broker's start: those that it ran with, or else those of the brokers that share its
 * partitions.
 *
 * @param values the static values, as in {@link RecordedSettings}
 * @param otherBrokers the brokers that run with these values; empty if they are the broker's own
 */
record StartReference(FileValues values, Set<Integer> otherBrokers) {

    /**
     * Returns the broker's own values if they are known, and otherwise one reference for each group of online brokers that agree. Sends no
     * request if this run has recorded the broker's values.
     */
    static List<StartReference> findAll(ClusterGateway gateway, RunJournal journal, int broker) {
        RecordedSettings recorded = RecordedSettings.expected(journal, broker);
        if (!recorded.read().isNothingKnown()) {
            return List.of(new StartReference(recorded.read(), Set.of()));
        }
        Map<Integer, FileValues> others = new TreeMap<>();
        RequiredReads.tryOnce(gateway::brokerSettings)
                .orElse(Map.of())
                .forEach((other, settings) -> others.put(other, FileValues.loadedBy(settings)));
        others.remove(broker);
        if (!recorded.readOfEarlierRun().isNothingKnown() && areUnchangedSinceEarlierRun(journal, others)) {
            return List.of(new StartReference(recorded.readOfEarlierRun(), Set.of()));
        }
        // Other keys, such as the log dirs, may differ between brokers.
        Set<String> sharedKeys = new TreeSet<>(InheritedConfigs.brokerKeys());
        sharedKeys.add(Tiering.BROKER_ENABLE_KEY);
        Map<FileValues, Set<Integer>> groups = new LinkedHashMap<>();
        others.forEach(
                (other, values) -> groups.computeIfAbsent(values.only(sharedKeys::contains), _ -> new TreeSet<>())
                        .add(other));
        return groups.entrySet().stream()
                .map(group -> new StartReference(group.getKey(), group.getValue()))
                .toList();
    }

    /**
     * If another broker was reconfigured since, this one probably was too, and what an earlier run recorded of it is out of date. A broker
     * of which no earlier run has a record says nothing about that.
     */
    private static boolean areUnchangedSinceEarlierRun(RunJournal journal, Map<Integer, FileValues> loadedByBroker) {
        return loadedByBroker.entrySet().stream().allMatch(loaded -> {
            FileValues earlier =
                    RecordedSettings.expected(journal, loaded.getKey()).readOfEarlierRun();
            return earlier.isNothingKnown() || earlier.equals(loaded.getValue());
        });
    }

    /** Completes "settings that ...". */
    String describeDifference() {
        return otherBrokers.isEmpty()
                ? "it did not run with before"
                : "differ from those of " + Text.named("broker", otherBrokers);
    }

    /**
     * Removes the topics for which these values say nothing about the broker, because it shares their partitions only with other online
     * brokers. A partition that it shares with none is compared with every reference.
     */
    ClusterState limitToSharedTopics(ClusterState state, int broker) {
        if (otherBrokers.isEmpty()) {
            return state;
        }
        Set<Integer> onlineOthers = new TreeSet<>(state.onlineBrokers());
        onlineOthers.remove(broker);
        Map<String, Topic> topics = new TreeMap<>(state.topics().orElse(Map.of()));
        topics.values()
                .removeIf(topic -> topic.replicaGap().isEmpty()
                        && topic.partitions().stream()
                                .map(Partition::replicas)
                                .filter(replicas -> replicas.contains(broker))
                                .allMatch(replicas -> Collections.disjoint(replicas, otherBrokers)
                                        && !Collections.disjoint(replicas, onlineOthers)));
        return state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build();
    }
}
