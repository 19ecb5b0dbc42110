// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.config.Tiering;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Knows the topics in which Kafka keeps its own state. Other topics whose names begin with {@code __} belong to applications.
 *
 * <p>Operations on topics, configs and records ask here before they change a topic, because a deletion or a wrong cleanup policy would lose
 * committed offsets or transactions. Health findings and elections ask what stops while a partition of these topics takes no writes.
 */
public final class InternalTopics {
    private static final String SHARE_GROUP_STATE = "__share_group_state";

    private static final Set<String> COMPACTED = Set.of("__consumer_offsets", "__transaction_state");

    /**
     * These topics need unlimited retention, because Kafka deletes their old records itself, or needs all of them. Of the three, brokers
     * flag only {@code __share_group_state} as internal.
     */
    private static final Set<String> RETAINED_WITHOUT_LIMIT =
            Set.of(SHARE_GROUP_STATE, Tiering.METADATA_TOPIC, "__cluster_metadata");

    private InternalTopics() {}

    public static boolean contains(String topic) {
        return COMPACTED.contains(topic) || RETAINED_WITHOUT_LIMIT.contains(topic);
    }

    /**
     * Whether a name begins with {@code __}, as those of Kafka, hosted services and tools do. Such a topic can be used and declared by
     * name like any other, unless it is Kafka's own, but is never adopted by an export or reported as undeclared.
     */
    public static boolean isHiddenByConvention(String topic) {
        return topic.startsWith("__");
    }

    /**
     * Returns why a config change could lose Kafka's state, as a clause without a final period; empty if the change is allowed.
     *
     * @param value the new value, or empty if the override is removed. The removal of a required config is always objected to.
     */
    public static Optional<String> objectionToConfigChange(String topic, String key, Optional<String> value) {
        Map<String, String> required = COMPACTED.contains(topic)
                ? Map.of("cleanup.policy", "compact")
                : RETAINED_WITHOUT_LIMIT.contains(topic)
                        ? Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1")
                        : Map.of();
        return Optional.ofNullable(required.get(key))
                .filter(needed -> !value.map(String::strip).equals(Optional.of(needed)))
                .map(needed ->
                        "it is one of Kafka's internal topics, and loses state unless it has " + key + "=" + needed);
    }

    /**
     * Returns why a new default could lose the state of an internal topic that the principal may not describe, with the way forward; empty
     * if no such topic is known or likely.
     *
     * <p>Only a size limit counts. When Kafka creates these topics, it sets {@code cleanup.policy} on each, and {@code retention.ms} on
     * those that are not compacted, but never {@code retention.bytes}. If the hidden topics could not be named, one is likely only if no
     * internal topic is visible.
     *
     * @param key the key of the topic config that would inherit the value
     * @param value the new default; empty if it is unknown
     */
    public static Optional<String> objectionForHiddenTopics(ClusterState state, String key, Optional<String> value) {
        if (!key.equals("retention.bytes")) {
            return Optional.empty();
        }
        TopicVisibility visibility = state.topicVisibility();
        if (visibility.status() != TopicVisibility.Status.UNKNOWN) {
            return visibility.hiddenTopics().stream()
                    .flatMap(topic -> objectionToConfigChange(topic, key, value)
                            .map(reason -> "the hidden topic " + topic + " may inherit " + key + ": " + reason
                                    + "; grant DESCRIBE and DESCRIBE_CONFIGS on the topic")
                            .stream())
                    .findFirst();
        }
        boolean showsNone = state.topics().orElse(Map.of()).keySet().stream().noneMatch(InternalTopics::contains);
        return objectionToConfigChange(SHARE_GROUP_STATE, key, value)
                .filter(_ -> showsNone)
                .map(
                        reason -> SHARE_GROUP_STATE + " may be hidden and inherit " + key + ": " + reason
                                + "; grant DESCRIBE on the cluster and on all topics, or use assumeAllTopicsVisible() if none is hidden");
    }

    /**
     * Describes what else stops for consumers while these partitions take no writes. Each sentence begins with a space, so that it can be
     * appended. The text is empty if none of the partitions stores the state of groups.
     */
    public static String consumerImpact(Collection<TopicPartition> partitions) {
        return impactSentence(partitions, "__consumer_offsets", "Groups", "commit offsets or rebalance")
                + impactSentence(partitions, SHARE_GROUP_STATE, "Share groups", "acknowledge records");
    }

    /** Like {@link #consumerImpact}, for producers and the state of their transactions. */
    public static String producerImpact(Collection<TopicPartition> partitions) {
        return impactSentence(partitions, "__transaction_state", "Transactions", "begin, commit or abort");
    }

    private static String impactSentence(
            Collection<TopicPartition> partitions, String topic, String affected, String blockedActions) {
        return partitions.stream().anyMatch(partition -> partition.topic().equals(topic))
                ? " " + affected + " stored in the affected partitions of " + topic + " cannot " + blockedActions + "."
                : "";
    }
}
