// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.Observations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Presents the topics of a backup as a {@link ClusterState} with every replica in sync, so that {@link ExistingTopics} can export them. */
final class SavedTopics {
    private SavedTopics() {}

    static ClusterState state(ClusterBackup backup) {
        return ClusterState.builder(backup.clusterId(), backup.observedAt())
                .topics(values(backup.topics(), SavedTopics::topic))
                .topicConfigs(values(backup.configs(ConfigScope.TOPIC), (name, configs) -> configs(configs)))
                .build();
    }

    private static <V, R> Observed<Map<String, R>> values(
            Observed<Map<String, V>> section, BiFunction<String, V, R> translate) {
        return Observations.map(section, saved -> {
            Map<String, R> translated = new HashMap<>();
            saved.forEach((name, value) -> translated.put(name, translate.apply(name, value)));
            return translated;
        });
    }

    private static Topic topic(String name, TopicBackup saved) {
        Topic.Builder topic = Topic.builder(name).id(saved.id());
        for (int index = 0; index < saved.replicas().size(); index++) {
            List<Integer> replicas = saved.replicas().get(index);
            topic.partition(Partition.builder(index)
                    .leader(replicas.isEmpty() ? Partition.NO_LEADER : replicas.getFirst())
                    .replicas(replicas)
                    .isr(replicas)
                    .build());
        }
        return topic.build();
    }

    private static ConfigSet configs(ConfigBackup saved) {
        Map<String, ConfigValue> values = new HashMap<>();
        saved.values()
                .forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC)));
        return new ConfigSet(values);
    }
}
