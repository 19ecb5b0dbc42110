// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** The oracle: Kafka's own {@link LogConfig} and synonyms, read the way {@code UnifiedLog} and {@code LogValidator} read them. */
final class KafkaLog {
    private KafkaLog() {}

    /** What a broker with these properties reports: also the defaults, but no value for an unset synonym of higher precedence. */
    static Map<String, String> described(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>();
        LogConfig defaults = new LogConfig(Map.of());
        ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.forEach((key, name) -> all.put(name, value(defaults, key)));
        all.remove("log.retention.ms");
        all.put("log.retention.hours", "168");
        all.putAll(properties);
        return all;
    }

    static LogConfig of(Map<String, String> broker, Map<String, String> overrides) {
        Map<String, String> defaults = new HashMap<>();
        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.forEach((key, synonyms) -> synonyms.stream()
                .filter(synonym -> broker.containsKey(synonym.name()))
                .findFirst()
                .ifPresent(synonym -> defaults.put(key, synonym.converter().apply(broker.get(synonym.name())))));
        // As KafkaConfig does with -1 hours.
        defaults.computeIfPresent("retention.ms", (key, value) -> Long.parseLong(value) < 0 ? "-1" : value);
        Properties own = new Properties();
        own.putAll(overrides);
        return LogConfig.fromProps(defaults, own);
    }

    static String value(LogConfig config, String key) {
        return ConfigDef.convertToString(
                config.values().get(key), LogConfig.configType(key).orElseThrow());
    }

    /** What the change does to a topic with three replicas in sync. */
    static Set<Risk> effects(LogConfig before, LogConfig after) {
        Set<Risk> risks = EnumSet.noneOf(Risk.class);
        boolean beginsToCompact = after.compact && !before.compact;
        if (beginsToCompact
                || (before.compact && !after.compact && kept(after, after.retentionSize) < Long.MAX_VALUE)
                || kept(after, after.retentionMs) < kept(before, before.retentionMs)
                || kept(after, after.retentionSize) < kept(before, before.retentionSize)
                || (after.compact && after.deleteRetentionMs < before.deleteRetentionMs)
                || (after.compact && after.compactionLagMs < before.compactionLagMs)
                || (after.segmentSize() < before.segmentSize()
                        && kept(after, after.retentionSize) < before.segmentSize())
                || (before.remoteStorageEnable() && !after.remoteStorageEnable())) {
            risks.add(Risk.DATA_LOSS);
        }
        if (beginsToCompact
                || after.maxMessageSize() < before.maxMessageSize()
                || after.segmentSize() < Math.min(before.segmentSize(), after.maxMessageSize())
                || after.messageTimestampType != before.messageTimestampType
                || (after.messageTimestampType == TimestampType.CREATE_TIME
                        && after.messageTimestampBeforeMaxMs < before.messageTimestampBeforeMaxMs)) {
            risks.add(Risk.PRODUCER_BREAK);
        }
        if (after.minInSyncReplicas < before.minInSyncReplicas
                || (after.uncleanLeaderElectionEnable && !before.uncleanLeaderElectionEnable)) {
            risks.add(Risk.DURABILITY);
        }
        if (after.minInSyncReplicas > before.minInSyncReplicas && after.minInSyncReplicas >= 3) {
            risks.add(Risk.AVAILABILITY);
        }
        return risks;
    }

    static boolean uses(LogConfig config, String key) {
        return key.startsWith("retention.")
                ? kept(config, 0) == 0
                : config.compact
                        || !Set.of("delete.retention.ms", "min.compaction.lag.ms")
                                .contains(key);
    }

    private static long kept(LogConfig config, long limit) {
        boolean expires = config.delete || (!config.compact && config.remoteStorageEnable());
        return expires && limit >= 0 ? limit : Long.MAX_VALUE;
    }
}
