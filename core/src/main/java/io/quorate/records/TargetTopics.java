// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.problem.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Checks the target topics of one send or copy before the producer gets a record, because a producer would create a missing topic. It
 * caches each topic's description and configs, from which it also derives size limits. {@link Writing} and {@link Copying} create it.
 */
final class TargetTopics {
    /** About the default of {@code max.message.bytes}. */
    private static final long USUAL_LIMIT = 1_000_000;

    private static final long SMALL_RECORD = 1024;

    private final ClusterAccess cluster;
    private final MissingTopics missing;
    private final Map<String, Reply<Topic>> topics = new HashMap<>();
    private final Map<String, Gap> failures = new HashMap<>();
    private final Map<String, Optional<Config>> configs = new HashMap<>();
    private final Map<String, Long> safeSizes = new HashMap<>();

    TargetTopics(ClusterAccess cluster) {
        this.cluster = cluster;
        this.missing = new MissingTopics(cluster.calls());
    }

    /** Why nothing may be written to a topic. */
    Optional<Gap> reasonToRefuse(String name) {
        // Brokers do not mark all of their topics as internal, for example __remote_log_metadata.
        if (InternalTopics.contains(name)) {
            return internalTopicRefusal(name);
        }
        Reply<Topic> topic = topic(name);
        return topic.error()
                .map(error -> failures.computeIfAbsent(
                        name,
                        _ -> ClusterAccess.gap(
                                name, AdminErrors.withMissingTopicAcl(error, AclOperation.WRITE, name), missing)))
                .or(() -> topic.get().isInternal() ? internalTopicRefusal(name) : Optional.empty());
    }

    /** Why a record cannot be written. */
    Optional<Gap> reasonToRefuse(ProducerRecord<byte[], byte[]> record) {
        String name = record.topic();
        Optional<Gap> objection = reasonToRefuse(name);
        if (objection.isPresent()) {
            return objection;
        }
        Topic topic = topic(name).get();
        Integer partition = record.partition();
        if (partition != null && partition >= topic.partitionCount()) {
            return refusal(
                    name,
                    UnknownTopicOrPartitionException.class,
                    "partition " + partition + " does not exist; the partition count is " + topic.partitionCount());
        }
        // The broker would reject the valid records of the same batch too.
        return record.key() == null && isCompacted(name).orElse(false)
                ? refusal(name, InvalidRecordException.class, "it is compacted, so each record needs a key")
                : Optional.empty();
    }

    /** Whether the producer chooses among several partitions for a record that passed the check. */
    boolean needsPartitioner(ProducerRecord<byte[], byte[]> record) {
        return record.partition() == null && topic(record.topic()).get().partitionCount() > 1;
    }

    /**
     * Whether a topic that passed the check has since been deleted or recreated. Brokers without topic ids show only a deletion.
     *
     * @throws KafkaException if the topic cannot be described
     */
    boolean wasDeletedSinceCheck(String name) {
        Reply<Topic> now = cluster.describeTopic(name);
        if (now.error().filter(ClusterAccess::isMissing).isPresent()) {
            return true;
        }
        Uuid before = topic(name).get().id();
        Uuid after = now.get().id();
        return !before.equals(after) && !before.equals(Uuid.ZERO_UUID) && !after.equals(Uuid.ZERO_UUID);
    }

    private Reply<Topic> topic(String name) {
        return topics.computeIfAbsent(name, cluster::describeTopic);
    }

    /** Empty if that cannot be read, as without DESCRIBE_CONFIGS. */
    Optional<Boolean> isCompacted(String name) {
        return config(name, "cleanup.policy").map(policy -> configsOf(name).compacts());
    }

    EffectiveConfigs configsOf(String name) {
        return new EffectiveConfigs(key -> config(name, key));
    }

    /**
     * Adds the partition count and batch limit of a topic that passed the check to {@code sizes}. Batches keep Kafka's default size unless
     * the topic is known to accept larger ones.
     */
    void addTo(WriteSizes sizes, String name) {
        // Both sizes are 0 if the configs cannot be read.
        long limit = WriteSizes.numberOrZero(config(name, "max.message.bytes").orElse(""));
        long segment = WriteSizes.numberOrZero(config(name, "segment.bytes").orElse(""));
        // The producer only estimates compressed sizes. It splits a batch above the limit, but not one above a segment.
        long safe = limit - limit / 8;
        sizes.addTarget(
                topic(name).get().partitionCount(),
                limit == 0 ? WriteSizes.USUAL_BATCH : segment < limit ? Math.min(safe, WriteSizes.USUAL_BATCH) : safe);
    }

    /**
     * Whether the brokers may reject the next record for its size before compression. If the limit is unknown, a record is suspected only
     * if it is clearly larger than all before it, so that ordinary ones rarely are. For that, each call may raise the topic's remembered
     * size.
     */
    boolean mayBeTooLarge(String name, long bytes) {
        long stored = WriteSizes.storedAtMost(1, bytes);
        if (stored <= safeSizes.getOrDefault(name, 0L)) {
            return false;
        }
        long limit = Math.min(
                WriteSizes.numberOrZero(config(name, "max.message.bytes").orElse("")),
                WriteSizes.numberOrZero(config(name, "segment.bytes").orElse("")));
        safeSizes.put(name, limit > 0 ? limit : Math.min(USUAL_LIMIT, stored + stored / 8));
        return stored > (limit > 0 ? limit : SMALL_RECORD);
    }

    /** Returns the leaders of a topic that passed the check, as of that check. */
    List<Integer> leaders(String name) {
        Topic topic = topic(name).get();
        return IntStream.range(0, topic.partitionCount())
                .map(topic::leader)
                .filter(id -> id >= 0)
                .distinct()
                .boxed()
                .toList();
    }

    boolean isEventHubs() {
        return cluster.settings().safeCompression().equals("none");
    }

    /** Empty if the configs cannot be read. */
    Optional<String> config(String name, String key) {
        return configs.computeIfAbsent(
                        name,
                        _ -> cluster.calls()
                                .configs()
                                .describe(ConfigCalls.topicResource(name))
                                .observed(name)
                                .value())
                .map(config -> Optional.ofNullable(config.get(key))
                        .map(ConfigEntry::value)
                        .orElse(""));
    }

    private static Optional<Gap> internalTopicRefusal(String name) {
        return refusal(
                name,
                InvalidTopicException.class,
                "it is an internal Kafka topic, and writing to it can corrupt the brokers' state");
    }

    private static Optional<Gap> refusal(String name, Class<? extends Throwable> errorType, String cause) {
        return Optional.of(new Gap(Gap.Category.FAILED, Reason.of(errorType, Gap.topicSubject(name), cause)));
    }
}
