// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.observe.Section;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** What ACLs or a managed service keep from the client of a {@link ControllerModel}. */
final class Restrictions {
    /** Brokers that apply config changes, but do not confirm them in time. */
    final Set<Integer> lagging = new HashSet<>();

    final Map<ConfigResource.Type, KafkaException> configWrites = new HashMap<>();
    final Map<Section, Gap> reads = new HashMap<>();
    Optional<KafkaException> cordons = Optional.empty();
    Optional<KafkaException> elections = Optional.empty();
    TopicVisibility visibility = TopicVisibility.complete();
    Optional<ClusterFeatures> features = Optional.empty();

    ClusterState apply(ClusterState state, Set<Section> sections) {
        ClusterState.Builder seen = state.toBuilder().topicVisibility(visibility);
        features.map(Observed::present).ifPresent(seen::features);
        state.topics().value().ifPresent(all -> {
            Map<String, Topic> visible = new HashMap<>(all);
            visible.keySet().removeAll(visibility.hiddenTopics());
            seen.topics(Observed.present(visible));
        });
        reads.forEach((section, gap) -> {
            if (sections.contains(section)) {
                switch (section) {
                    case LOG_DIRS -> seen.logDirs(Observed.of(Map.of(), List.of(gap)));
                    case TOPIC_CONFIGS -> seen.topicConfigs(Observed.of(Map.of(), List.of(gap)));
                    case REASSIGNMENTS -> seen.reassignments(Observed.unavailable(gap));
                    default -> throw new IllegalArgumentException("Not modelled: " + section);
                }
            }
        });
        return seen.build();
    }
}
