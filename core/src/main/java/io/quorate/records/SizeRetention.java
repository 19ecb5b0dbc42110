// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.text.Text;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Checks, at the end of a copy, whether the records copied to one topic fit its {@code retention.bytes}. Kafka deletes a segment if the
 * rest of the partition still reaches that limit. So older records do not endanger the copies, and a loss is certain once the copies alone
 * exceed the limit by a segment. {@link Copying} keeps one instance for each target topic.
 */
final class SizeRetention {
    /** The smallest segment of Kafka 4. Less is not worth a warning that the limit is unknown. */
    private static final long SMALL_COPY = 1 << 20;

    private final ClusterAccess cluster;
    private final TargetTopics targets;
    private final String topic;
    private final Map<TopicPartition, Copies> copies = new ConcurrentHashMap<>();

    /** The copies in one partition: their first offset, their number, their size before compression, and their first and highest timestamp. */
    private record Copies(long first, long count, long bytes, long firstTime, long highestTime) {
        Copies and(Copies later) {
            return new Copies(
                    first,
                    count + later.count,
                    bytes + later.bytes,
                    firstTime,
                    Math.max(highestTime, later.highestTime));
        }
    }

    SizeRetention(ClusterAccess cluster, TargetTopics targets, String topic) {
        this.cluster = cluster;
        this.targets = targets;
        this.topic = topic;
    }

    /** Counts an acknowledged record. Any thread may call this. */
    void add(RecordMetadata at, long bytes) {
        copies.merge(
                new TopicPartition(topic, at.partition()),
                new Copies(at.offset(), 1, bytes, at.timestamp(), at.timestamp()),
                Copies::and);
    }

    /** Reports the partitions that have lost their first copies already. Unlike the estimates, this needs no further ACL. */
    void reportDeletedCopies(Consumer<Gap> failure, Consumer<Gap> unverified) {
        List<TopicPartition> shortened = new ArrayList<>();
        cluster.calls()
                .leaders(List.of())
                .listOffsets(OffsetQuery.START, copies.keySet())
                .forEach((partition, reply) -> {
                    reply.error()
                            .ifPresent(error -> unverified.accept(AdminErrors.gap(
                                    new Subject.Part("log start after the copy", new Subject.Partition(partition)),
                                    error)));
                    if (reply.error().isEmpty()
                            && reply.get()
                                    > requireNonNull(copies.get(partition)).first()) {
                        shortened.add(partition);
                    }
                });
        if (!shortened.isEmpty()) {
            failure.accept(
                    new Gap(
                            subject(),
                            Gap.Category.FAILED,
                            "the first of them in " + Text.list(shortened)
                                    + " have already been deleted, probably by retention.bytes or retention.ms."
                                    + " Keep the source. To retain all records, copy them to an empty topic with higher retention limits."));
        }
    }

    private Subject subject() {
        return new Subject.Other("the copies in topic " + topic);
    }

    /** Reports a certain or likely loss as a failure, and any other doubt as a warning. Sends no request for copies below the limit. */
    void reportOverflow(Writing.Traffic sent, Consumer<Gap> failure, Consumer<Gap> warning) {
        if (targets.config(topic, "retention.bytes").isEmpty()
                && !partitionsWithCopiesAbove(SMALL_COPY).isEmpty()) {
            warning.accept(
                    new Gap(
                            subject(),
                            Gap.Category.DENIED,
                            "could not read its retention.bytes, which needs DESCRIBE_CONFIGS. Check that the copies fit before you delete the source."));
        }
        if (!targets.configsOf(topic).expiresBySize()) {
            return;
        }
        long limit = targets.configsOf(topic).limit("retention.bytes").orElseThrow();
        long extraSends = sent.records()
                - copies.values().stream().mapToLong(Copies::count).sum();
        // The producer's byte count shows the stored size only if it covers all copies and the broker does not
        // recompress.
        boolean storedAsSent = extraSends >= 0 && config("compression.type").equals("producer");
        List<TopicPartition> large = partitionsWithCopiesAbove(limit);
        if (large.isEmpty() || (storedAsSent && sent.bytes() <= limit)) {
            return;
        }
        Map<TopicPartition, Long> sizes = logSizes(large);
        if (large.stream().allMatch(partition -> sizes.getOrDefault(partition, limit) < limit)) {
            return;
        }
        long limitPlusSegment = limit + WriteSizes.numberOrZero(config("segment.bytes"));
        // Compare a lower bound of the stored bytes with an upper bound of what the partitions can keep of the copies.
        // The producer counts bytes by topic, and also for records that were sent again or rejected.
        long minStoredBytes = storedAsSent ? sent.bytes() - extraSends * WriteSizes.storedAtMost(1, sent.largest()) : 0;
        long maxRetainedBytes = copies.values().stream()
                .mapToLong(all -> Math.min(limitPlusSegment, WriteSizes.storedAtMost(all.count(), all.bytes())))
                .sum();
        String excess = "retention.bytes=" + limit + ", which applies to each partition";
        String remedy = " Keep the source. To retain all records, copy them to an empty topic with a higher limit.";
        Map<TopicPartition, Long> starts = offsets(OffsetQuery.START, sizes.keySet());
        boolean overflows = minStoredBytes > maxRetainedBytes || overflowsAlone(sizes, starts, limit, limitPlusSegment);
        // Compaction may make room in time.
        if (overflows && !targets.configsOf(topic).compacts()) {
            failure.accept(new Gap(
                    subject(),
                    Gap.Category.FAILED,
                    "they exceed " + excess + ", so Kafka deletes the first of them." + remedy));
        } else if (overflows || probablyOverflows(sent, sizes, starts, limit, limitPlusSegment)) {
            failure.accept(new Gap(
                    subject(),
                    Gap.Category.FAILED,
                    "they probably exceed " + excess + ", so Kafka may delete the first of them." + remedy));
        } else {
            warning.accept(new Gap(
                    subject(),
                    Gap.Category.FAILED,
                    "those in " + Text.list(large) + " may exceed " + excess
                            + ", so Kafka may delete the first of them." + remedy));
        }
    }

    /**
     * Whether the copies in some partition exceed the limit if the broker compresses them as well as the producer did. They may exceed
     * it by a segment, unless a segment can have closed after the first few of them.
     */
    private boolean probablyOverflows(
            Writing.Traffic sent,
            Map<TopicPartition, Long> sizes,
            Map<TopicPartition, Long> starts,
            long limit,
            long limitPlusSegment) {
        Copies all = copies.values().stream().reduce(Copies::and).orElseThrow();
        // The producer's counts include the records that it sent again.
        double compression = config("compression.type").equals("uncompressed") || sent.records() == 0
                ? 1
                : ((double) sent.bytes() / sent.records()) / ((double) all.bytes() / all.count());
        return copies.entrySet().stream().anyMatch(one -> {
            double stored = Math.min(
                    one.getValue().bytes() * compression, (double) sizes.getOrDefault(one.getKey(), Long.MAX_VALUE));
            return stored
                    > (mayCloseSegmentEarly(one.getValue(), sizes.get(one.getKey()), starts.get(one.getKey()))
                            ? limit
                            : limitPlusSegment);
        });
    }

    /**
     * A segment closes when its timestamps span {@code segment.ms}, or when it is full, to which earlier records contribute. No segment has
     * become full if the whole log, which still has the first copy, is smaller than one.
     */
    private boolean mayCloseSegmentEarly(Copies written, @Nullable Long logSize, @Nullable Long logStart) {
        long segmentMillis = targets.configsOf(topic).limit("segment.ms").orElse(Long.MAX_VALUE);
        boolean isBelowOneSegment = logSize != null
                && logSize <= WriteSizes.numberOrZero(config("segment.bytes"))
                && logStart != null
                && logStart <= written.first();
        return written.highestTime() - written.firstTime() > segmentMillis
                || (written.first() > 0 && !isBelowOneSegment);
    }

    private List<TopicPartition> partitionsWithCopiesAbove(long bytes) {
        return copies.entrySet().stream()
                .filter(one -> one.getValue().bytes() > bytes)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Empty without DESCRIBE on the cluster, and for a tiered topic, of which the log dirs hold only a part. */
    private Map<TopicPartition, Long> logSizes(List<TopicPartition> partitions) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        if (!targets.configsOf(topic).isTiered()) {
            cluster.calls()
                    .replicas()
                    .describeLogDirs(
                            targets.leaders(topic),
                            dirs -> dirs.values().stream()
                                    .flatMap(dir -> dir.replicaInfos().entrySet().stream())
                                    .filter(replica -> copies.containsKey(replica.getKey()))
                                    .toList())
                    .forEach((broker, reply) -> reply.observed(topic)
                            .orElse(List.of())
                            .forEach(replica -> sizes.merge(
                                    replica.getKey(), replica.getValue().size(), Math::max)));
        }
        sizes.keySet().retainAll(partitions);
        return sizes;
    }

    /** Whether a log of nothing but copies is too large, or is full and has lost some. This holds however the broker compresses. */
    private boolean overflowsAlone(
            Map<TopicPartition, Long> sizes, Map<TopicPartition, Long> starts, long limit, long limitPlusSegment) {
        Map<TopicPartition, Long> ends = offsets(OffsetQuery.END, sizes.keySet());
        return copies.entrySet().stream().anyMatch(one -> {
            long first = one.getValue().first();
            long size = sizes.getOrDefault(one.getKey(), -1L);
            boolean onlyCopiesFromFirst = ends.getOrDefault(one.getKey(), -1L)
                    == first + one.getValue().count();
            boolean firstCopyDeleted = starts.getOrDefault(one.getKey(), first) > first;
            return onlyCopiesFromFirst && (firstCopyDeleted ? size >= limit : first == 0 && size > limitPlusSegment);
        });
    }

    private Map<TopicPartition, Long> offsets(OffsetQuery query, Collection<TopicPartition> partitions) {
        return cluster.calls()
                .leaders(List.of())
                .listOffsets(query, partitions)
                .observed(Reading::subject)
                .orElse(Map.of());
    }

    private String config(String key) {
        return targets.config(topic, key).orElse("");
    }
}
