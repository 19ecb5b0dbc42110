// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The topics in which Kafka keeps its own state. Others whose names begin with {@code __} belong to applications. */
public final class InternalTopics {
    private static final Set<String> COMPACTED = Set.of("__consumer_offsets", "__transaction_state");

    /** Kafka deletes their old records itself, or needs all of them. Brokers flag only the first as internal. */
    private static final Set<String> UNLIMITED =
            Set.of("__share_group_state", Tiering.METADATA_TOPIC, "__cluster_metadata");

    private InternalTopics() {}

    public static boolean contains(String topic) {
        return COMPACTED.contains(topic) || UNLIMITED.contains(topic);
    }

    /**
     * Whether a name begins with {@code __}, as those of Kafka, hosted services and tools do. Such a topic can be used and declared by
     * name like any other, unless it is Kafka's own, but is never adopted by an export or reported as undeclared.
     */
    public static boolean isHiddenByConvention(String topic) {
        return topic.startsWith("__");
    }

    /** Why a config change could lose Kafka's state: a clause without a final period. No value stands for a removal. */
    public static Optional<String> objection(String topic, String key, Optional<String> value) {
        Map<String, String> required = COMPACTED.contains(topic)
                ? Map.of("cleanup.policy", "compact")
                : UNLIMITED.contains(topic)
                        ? Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1")
                        : Map.of();
        return Optional.ofNullable(required.get(key))
                .filter(needed -> !value.map(String::strip).equals(Optional.of(needed)))
                .map(needed ->
                        "it is one of Kafka's internal topics, and loses state unless it has " + key + "=" + needed);
    }

    /** What else stops for consumers while these partitions take no writes: sentences, each after a space. */
    public static String consumerImpact(Collection<TopicPartition> partitions) {
        return impact(partitions, "__consumer_offsets", "Groups", "commit offsets or rebalance")
                + impact(partitions, "__share_group_state", "Share groups", "acknowledge records");
    }

    /** The same for producers. */
    public static String producerImpact(Collection<TopicPartition> partitions) {
        return impact(partitions, "__transaction_state", "Transactions", "begin, commit or abort");
    }

    private static String impact(Collection<TopicPartition> partitions, String topic, String who, String what) {
        return partitions.stream().anyMatch(partition -> partition.topic().equals(topic))
                ? " " + who + " stored in the affected partitions of " + topic + " cannot " + what + "."
                : "";
    }
}
