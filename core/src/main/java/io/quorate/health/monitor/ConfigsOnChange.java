// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.observe.Section;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a topic's configs again when its partitions have changed, which shows that ZooKeeper has just worked. While it is down, each read
 * holds a request handler, and there may be more monitors than handlers. Used by one thread.
 */
final class ConfigsOnChange {
    private final ClusterSource source;
    private final KeptSections sections;

    /** Each topic as it was when its configs were read. */
    private final Map<String, Topic> atLastRead = new HashMap<>();

    ConfigsOnChange(ClusterSource source, KeptSections sections) {
        this.source = source;
        this.sections = sections;
    }

    /** Updates the cached configs, given what this poll has read and the same state with the cached sections. */
    void refresh(ClusterState read, ClusterState cached) {
        Map<String, Topic> topics = read.topics().orElse(Map.of());
        if (read.topics().isComplete()) { // a topic that could not be described has not changed
            atLastRead.keySet().retainAll(topics.keySet());
        }
        if (read.topicConfigs().value().isPresent()) {
            remember(read);
            return;
        }
        Set<String> due = topics.values().stream()
                .filter(topic -> !Objects.equals(topic, atLastRead.get(topic.name())) || isBelowMinIsr(topic, cached))
                .map(Topic::name)
                .collect(Collectors.toSet());
        if (due.isEmpty()) {
            return;
        }
        atLastRead.keySet().removeAll(due);
        // With the topics, the observer adds the brokers' release if the effective min ISR depends on it.
        ClusterState more = source.observe(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS), due::contains);
        sections.addTopicConfigs(read, due, more.topicConfigs());
        sections.keep(more, EnumSet.of(Section.FEATURES, Section.BROKER_CONFIGS));
        remember(more);
    }

    private void remember(ClusterState read) {
        for (String name : read.topicConfigs().orElse(Map.of()).keySet()) {
            read.topic(name).ifPresent(topic -> atLastRead.put(name, topic));
        }
    }

    /** Lowering {@code min.insync.replicas} ends such an outage without any change to the partitions. */
    private static boolean isBelowMinIsr(Topic topic, ClusterState state) {
        return topic.partitions().stream()
                .filter(partition ->
                        !partition.isOffline() && !partition.replicas().isEmpty())
                .anyMatch(partition -> {
                    int minIsr =
                            state.minIsr().of(topic.name(), partition.leader()).orElse(0);
                    return partition.isr().size() < state.minIsr().required(topic, partition.index(), minIsr);
                });
    }
}
