// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.risk.ElrImpact;
import java.util.Map;

/**
 * Judges what a higher default {@code min.insync.replicas} does to a topic. {@code MinIsrRaise} asks when it plans, and
 * {@code ClusterSteps} asks again just before the write.
 */
public final class DefaultMinIsr {
    /** The level of {@code metadata.version} that Kafka 3.7 finalizes (3.7-IV4). */
    private static final int METADATA_VERSION_3_7 = 19;

    private DefaultMinIsr() {}

    /** Whether a topic inherits the default, and with the raised default would reject writes, at once or after the loss of one broker. */
    public static boolean wouldHarm(ClusterState state, Topic topic, int raisedDefault) {
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).getOrDefault(topic.name(), new ConfigSet(Map.of()));
        ConfigValue value = configs.values().get(ElrImpact.CONFIG);
        boolean inherited = value == null || value.source() != ConfigValue.Source.DYNAMIC_TOPIC;
        // Since 3.7 the effective value is min(min.insync.replicas, replicas), so a partition with one replica is
        // unaffected. Earlier releases reject its writes.
        boolean capped = BrokerRelease.finalizedMetadataVersion(state.features()) >= METADATA_VERSION_3_7;
        int maxUnaffectedFactor = capped ? 1 : 0;
        return inherited
                && topic.partitions().stream()
                        .anyMatch(partition -> partition.targetReplicationFactor() > maxUnaffectedFactor
                                && partition.targetReplicationFactor() <= raisedDefault);
    }
}
