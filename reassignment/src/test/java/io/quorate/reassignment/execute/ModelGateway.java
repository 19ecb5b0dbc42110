// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.States;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;

/** What the clusters in memory have in common. */
interface ModelGateway extends ClusterGateway {
    @Override
    default ClusterState observeOnly(Set<Section> sections, Set<String> topics, Set<Integer> brokers) {
        ClusterState state = observe(sections, topics::contains);
        var dirs = new HashMap<>(state.logDirs().orElse(Map.of()));
        return dirs.keySet().retainAll(brokers)
                ? state.toBuilder()
                        .logDirs(Observed.of(dirs, state.logDirs().gaps()))
                        .build()
                : state;
    }

    @Override
    default Set<TopicPartition> reassigning() {
        return observe(Set.of(Section.REASSIGNMENTS), name -> false).reassignments().orElse(List.of()).stream()
                .map(OngoingReassignment::partition)
                .collect(Collectors.toSet());
    }

    @Override
    default Map<LogDirMove, ReplicaInfo> futureReplicas(Set<Integer> brokers) {
        return Map.of();
    }

    @Override
    default Map<Integer, BrokerSettings> brokerSettings(Set<Integer> brokers) {
        return Map.of();
    }

    @Override
    default Map<String, ConfigSet> topicConfigs(Set<String> topics) {
        return topics.stream().collect(Collectors.toMap(topic -> topic, topic -> new ConfigSet(Map.of())));
    }

    /** Every partition has a record that is ten days old. */
    @Override
    default Map<TopicPartition, OldestRecord> oldestRecords(Set<TopicPartition> partitions) {
        return partitions.stream()
                .collect(Collectors.toMap(
                        name -> name, name -> new OldestRecord.At(States.NOW.minus(Duration.ofDays(10)))));
    }

    @Override
    default TopicVisibility topicVisibility() {
        return observe(Set.of(), name -> false).topicVisibility();
    }

    @Override
    default ClusterState observeWithVisibility(Set<Section> sections) {
        TopicVisibility visibility = topicVisibility();
        return observe(sections, name -> true).toBuilder()
                .topicVisibility(visibility)
                .build();
    }

    @Override
    default void unregisterController(int node) {}
}
