// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.observe.Section;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads cached replication throttles again once nothing is being reassigned, because the tool that set them removes them at about that
 * time. Otherwise the monitor would report a left-over throttle until the next regular read of the configs. {@link MonitorCycle} calls it
 * on the monitor's thread while it reads the cluster. It does nothing in a monitor of own topics, which does not read reassignments.
 *
 * <p>Some throttles are permanent, so the configs are read only at the first, second, fourth, eighth (and so on) such poll.
 */
final class ThrottleRefresh {
    private final ClusterSource source;
    private final SectionCache cache;

    /** The number of consecutive polls that showed no reassignment while a topic or broker had a cached throttle. */
    private long idleThrottledPolls;

    ThrottleRefresh(ClusterSource source, SectionCache cache) {
        this.source = source;
        this.cache = cache;
    }

    /** If a read is due, updates the cached configs of the throttled topics and of all brokers. Returns whether it read them. */
    boolean rereadIfDue(ClusterState state) {
        Set<String> throttledTopics = throttledResources(state.topicConfigs());
        boolean nothingIsReassigned =
                state.reassignments().value().filter(List::isEmpty).isPresent();
        idleThrottledPolls = nothingIsReassigned
                        && !(throttledTopics.isEmpty()
                                && throttledResources(state.brokerConfigs()).isEmpty())
                ? idleThrottledPolls + 1
                : 0;
        // Read only when the count is a power of two.
        if (Long.bitCount(idleThrottledPolls) != 1) {
            return false;
        }
        ClusterState reread =
                source.observe(EnumSet.of(Section.TOPIC_CONFIGS, Section.BROKER_CONFIGS), throttledTopics::contains);
        cache.store(reread, EnumSet.of(Section.BROKER_CONFIGS));
        // A topic whose configs could not be read keeps its cached configs.
        Map<String, ConfigSet> answered = reread.topicConfigs().orElse(Map.of());
        cache.addTopicConfigs(state, answered.keySet(), Observed.present(answered));
        return true;
    }

    /** Returns the topic names or broker ids whose configs have a value for a replication throttle, either a rate or a list of replicas. */
    private static <K> Set<K> throttledResources(Observed<Map<K, ConfigSet>> section) {
        Set<K> resources = new HashSet<>();
        section.orElse(Map.of())
                .forEach((resource, configs) -> configs.values().forEach((key, config) -> {
                    if (key.contains(".replication.throttled.")
                            && !config.value().isEmpty()) {
                        resources.add(resource);
                    }
                }));
        return resources;
    }
}
