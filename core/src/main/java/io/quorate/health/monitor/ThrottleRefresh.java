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
 * Reads cached throttles again once nothing is being reassigned, because the tool that set them removes them at about that time. Some
 * throttles are permanent, so they are read only at the first, second, fourth, eighth (and so on) such poll. Used by one thread.
 */
final class ThrottleRefresh {
    private final ClusterSource source;
    private final KeptSections sections;
    private long polls;

    ThrottleRefresh(ClusterSource source, KeptSections sections) {
        this.source = source;
        this.sections = sections;
    }

    /** Returns whether the cached configs were read again. */
    boolean refresh(ClusterState state) {
        Set<String> topics = throttled(state.topicConfigs());
        boolean idle = state.reassignments().value().filter(List::isEmpty).isPresent();
        polls = idle && !(topics.isEmpty() && throttled(state.brokerConfigs()).isEmpty()) ? polls + 1 : 0;
        if (Long.bitCount(polls) != 1) {
            return false;
        }
        ClusterState read = source.observe(EnumSet.of(Section.TOPIC_CONFIGS, Section.BROKER_CONFIGS), topics::contains);
        sections.keep(read, EnumSet.of(Section.BROKER_CONFIGS));
        // A topic that did not answer keeps its cached configs.
        Map<String, ConfigSet> answered = read.topicConfigs().orElse(Map.of());
        sections.addTopicConfigs(state, answered.keySet(), Observed.present(answered));
        return true;
    }

    private static <K> Set<K> throttled(Observed<Map<K, ConfigSet>> section) {
        Set<K> owners = new HashSet<>();
        section.orElse(Map.of()).forEach((owner, configs) -> configs.values().forEach((key, config) -> {
            if (key.contains(".replication.throttled.") && !config.value().isEmpty()) {
                owners.add(owner);
            }
        }));
        return owners;
    }
}
