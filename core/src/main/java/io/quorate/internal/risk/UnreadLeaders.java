// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the records that edits of topic configs may delete on a leader whose defaults could not be read. Such a leader may keep more than
 * the broker that described the topic, so only its log shows whether a value that looks longer is harmless.
 */
public final class UnreadLeaders {
    private UnreadLeaders() {}

    /**
     * Returns the value for {@link ClusterState#partitionsAtRiskByKey()}.
     *
     * @param state the state with the defaults of all brokers that answered
     * @param readOldest reads the oldest records; it is not called if no edit depends on an unread leader
     */
    public static Map<String, Set<TopicPartition>> findPartitionsAtRisk(
            ClusterState state,
            Collection<ReplicaDefaults> edits,
            Function<List<TopicPartition>, Map<TopicPartition, OldestRecord>> readOldest) {
        List<TopicPartition> partitions = edits.stream()
                .filter(edit -> !edit.deletingConfigsByKey().isEmpty())
                .flatMap(edit -> edit.partitionsOfUnreadLeaders(state).stream())
                .toList();
        if (partitions.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, OldestRecord> oldest = readOldest.apply(partitions);
        Map<String, Set<TopicPartition>> atRisk = new HashMap<>();
        for (ReplicaDefaults edit : edits) {
            edit.deletingConfigsByKey()
                    .forEach((key, configs) -> edit.partitionsOfUnreadLeaders(state).stream()
                            .filter(partition -> mayLoseRecords(
                                    edit.topic(),
                                    configs,
                                    oldest.getOrDefault(partition, new OldestRecord.Unknown()),
                                    state.observedAt()))
                            .forEach(partition -> atRisk.computeIfAbsent(key, _ -> new HashSet<>())
                                    .add(partition)));
        }
        return atRisk;
    }

    /** The size of the log stays unknown, because reading it needs an ACL on the cluster too. */
    private static boolean mayLoseRecords(Topic topic, Map<String, String> configs, OldestRecord oldest, Instant now) {
        LogFacts log = new LogFacts(oldest, OptionalLong.empty(), false);
        return configs.entrySet().stream()
                .map(config -> fromWorstDefault(topic, config.getKey(), config.getValue()))
                .anyMatch(change -> RecordLoss.judge(change, log, now).isPossible());
    }

    /** Returns the change to this value from a default that keeps every record. */
    private static InheritedChange fromWorstDefault(Topic topic, String key, String value) {
        String keepsAll = key.equals(EffectiveConfigs.CLEANUP_POLICY) ? "" : "-1";
        Map<String, ConfigValue> before = Map.of(key, new ConfigValue(keepsAll, ConfigValue.Source.OTHER));
        Map<String, ConfigValue> after = Map.of(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC));
        return new InheritedChange(
                topic,
                /* areOverridesKnown= */ true,
                /* isTiered= */ false,
                key,
                Optional.ofNullable(before.get(key)),
                Optional.ofNullable(after.get(key)),
                InheritedChange.assessRisks(topic, key, before, after));
    }
}
