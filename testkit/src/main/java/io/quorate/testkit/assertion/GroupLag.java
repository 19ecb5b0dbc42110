// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Measures a consumer group's lag by partition. Used by {@link GroupAssert}. */
final class GroupLag {
    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private final Admin admin;
    private final String groupId;

    /** {@code clientConfig} throws {@link IllegalStateException} if there is only an admin client. */
    GroupLag(Admin admin, String groupId) {
        this.admin = admin;
        this.groupId = groupId;
    }

    /** Returns a sorted, mutable map with the lag of each partition that has a committed offset. */
    Map<TopicPartition, Lag> ofCommitted() throws ExecutionException, InterruptedException, TimeoutException {
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>(
                AssertionPoller.get(admin.listConsumerGroupOffsets(groupId).partitionsToOffsetAndMetadata()));
        // A partition whose offset has expired is answered with null.
        committed.values().removeIf(Objects::isNull);
        Map<TopicPartition, Lag> lags = new TreeMap<>(ORDER);
        offsets(committed.keySet(), OffsetSpec.latest())
                .forEach((partition, end) -> lags.put(
                        partition,
                        new Lag(
                                true,
                                Objects.requireNonNull(committed.get(partition)).offset(),
                                end.offset())));
        return lags;
    }

    /** Returns the lag, counted from the start offset, of those partitions whose log is not empty. */
    Map<TopicPartition, Lag> ofUncommitted(Set<TopicPartition> partitions)
            throws ExecutionException, InterruptedException, TimeoutException {
        Set<TopicPartition> existing = ofExistingTopics(partitions);
        Map<TopicPartition, ListOffsetsResultInfo> starts = offsets(existing, OffsetSpec.earliest());
        Map<TopicPartition, Lag> lags = new HashMap<>();
        for (var end : offsets(existing, OffsetSpec.latest()).entrySet()) {
            long start = Objects.requireNonNull(starts.get(end.getKey())).offset();
            Lag lag = new Lag(false, start, end.getValue().offset());
            if (lag.records() > 0) {
                lags.put(end.getKey(), lag);
            }
        }
        return lags;
    }

    /** Returns every partition of the topics to which these partitions belong. */
    Set<TopicPartition> allPartitionsOfTheTopics(Set<TopicPartition> partitions)
            throws ExecutionException, InterruptedException, TimeoutException {
        Set<String> names =
                ofExistingTopics(partitions).stream().map(TopicPartition::topic).collect(Collectors.toSet());
        Set<TopicPartition> all = new HashSet<>();
        AssertionPoller.get(admin.describeTopics(names).allTopicNames())
                .forEach((name, topic) ->
                        topic.partitions().forEach(one -> all.add(new TopicPartition(name, one.partition()))));
        return all;
    }

    /** An assignment can still name a topic that was deleted. */
    private Set<TopicPartition> ofExistingTopics(Set<TopicPartition> partitions)
            throws ExecutionException, InterruptedException, TimeoutException {
        if (partitions.isEmpty()) {
            return partitions;
        }
        Set<String> names = AssertionPoller.get(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        return partitions.stream().filter(one -> names.contains(one.topic())).collect(Collectors.toSet());
    }

    /**
     * Replaces lags in offsets by lags in records, until it is clear whether their sum exceeds {@code limit}. The offsets decide if a partition
     * cannot be read, or if records were deleted before the group had committed them.
     */
    void countRecords(Map<TopicPartition, Lag> lags, long limit, WaitingRecords waiting)
            throws ExecutionException, InterruptedException, TimeoutException {
        if (sum(lags) <= limit) {
            return;
        }
        Map<TopicPartition, ListOffsetsResultInfo> starts = offsets(lags.keySet(), OffsetSpec.earliest());
        long left = limit;
        for (var entry : lags.entrySet()) {
            Lag lag = entry.getValue();
            if (left >= 0
                    && lag.records() > 0
                    && lag.from()
                            >= Objects.requireNonNull(starts.get(entry.getKey()))
                                    .offset()) {
                entry.setValue(
                        new Lag(lag.isCommitted(), lag.from(), lag.end(), waiting.count(entry.getKey(), lag, left)));
            }
            left -= entry.getValue().records();
        }
    }

    static long sum(Map<TopicPartition, Lag> lags) {
        return lags.values().stream().mapToLong(Lag::records).sum();
    }

    private Map<TopicPartition, ListOffsetsResultInfo> offsets(Set<TopicPartition> partitions, OffsetSpec spec)
            throws ExecutionException, InterruptedException, TimeoutException {
        return AssertionPoller.get(
                admin.listOffsets(partitions.stream().collect(Collectors.toMap(one -> one, one -> spec)))
                        .all());
    }

    static String text(Map<TopicPartition, Lag> lags) {
        return lags.isEmpty()
                ? "no committed offset"
                : lags.entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + entry.getValue().text())
                        .collect(Collectors.joining("\n  ", "", adviceFor(lags)));
    }

    private static String adviceFor(Map<TopicPartition, Lag> lags) {
        return lags.values().stream().allMatch(lag -> lag.isCommitted() || lag.records() == 0)
                ? ""
                : "\n  A partition without a committed offset counts from its start. If the group skips it on purpose, as with"
                        + " auto.offset.reset=latest, assert hasCommitted for the others.";
    }

    /** Describes lags that are too large, and says so if they may be only transaction markers. */
    static String describeExcess(Map<TopicPartition, Lag> lags) {
        return lags.isEmpty()
                        || lags.values().stream().anyMatch(lag -> lag.counted().isPresent())
                ? text(lags)
                : text(lags)
                        + "\n  No records were read, so transaction markers and aborted records count as lag. To leave them out,"
                        + " use assertThat(TestCluster) with a principal that may read the topics.";
    }

    /** {@code from} is the committed offset, or the partition's start offset if there is none. {@code counted} is empty unless the records were read. */
    record Lag(boolean isCommitted, long from, long end, OptionalLong counted) {
        Lag(boolean isCommitted, long from, long end) {
            this(isCommitted, from, end, OptionalLong.empty());
        }

        long records() {
            return counted.orElse(Math.max(0, end - from));
        }

        String text() {
            return "%s %s, end %s, lag %s"
                    .formatted(isCommitted ? "committed" : "no committed offset, start", from, end, records());
        }
    }
}
