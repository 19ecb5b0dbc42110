// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.ByPartition;
import io.quorate.internal.DiagnosedGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Calls that go to the leaders of partitions. For a partition that has no leader or does not exist, {@code Admin} requests metadata
 * without a pause until the call times out, so such a partition fails here at once and is never sent.
 *
 * <p>A broker that has just died stays the leader until it is fenced. A partition with no other in-sync replica would then go offline
 * during the call, which cannot be cancelled, so its leader is pinged first. A topic may also be deleted during the call, so the
 * first attempt is short.
 *
 * <p>Remembers the leaders, so use it for one operation only. Not thread-safe.
 */
public final class LeaderCalls {
    private static final int MAX_PARTITIONS = 1000;

    /** A Kafka 4 broker takes 110 look-ups by time in tiered logs at once by default, and consumers share that queue. */
    private static final int MAX_REMOTE_LOOKUPS = 50;

    private final AdminCalls calls;
    private final Map<String, Reply<Layout>> topics = new HashMap<>();

    private final Map<Integer, Reply<?>> pings = new HashMap<>();

    private record Layout(int partitions, IntUnaryOperator leader, IntUnaryOperator isrSize) {}

    LeaderCalls(AdminCalls calls, Collection<Topic> observed) {
        this.calls = calls;
        for (Topic topic : observed) {
            Layout layout = new Layout(topic.partitionCount(), topic::leader, topic::inSyncCount);
            topics.put(topic.name(), () -> layout);
        }
    }

    public <T> Replies<TopicPartition, T> offsets(
            OffsetQuery query,
            Collection<TopicPartition> partitions,
            Function<ListOffsetsResult.ListOffsetsResultInfo, T> convert) {
        return read(partitions, listOffsets(query, convert), !query.equals(OffsetQuery.START));
    }

    private <T> Call<TopicPartition, T> listOffsets(
            OffsetQuery query, Function<ListOffsetsResult.ListOffsetsResultInfo, T> convert) {
        return new Call<TopicPartition, T>("ListOffsets", (batch, timeoutMs) -> {
                    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
                    batch.forEach(partition -> specs.put(partition, query.spec().apply(partition)));
                    var options = new ListOffsetsOptions(query.isolation()).timeoutMs(timeoutMs);
                    return Call.converted(calls.admin().listOffsets(specs, options)::partitionResult, convert);
                })
                .maxKeys(MAX_PARTITIONS)
                .mayOverflowAbove(MAX_REMOTE_LOOKUPS)
                .needs(partition -> RequiredAcl.topic(AclOperation.DESCRIBE, partition.topic()));
    }

    /**
     * The first offset of each log that is not known to be older than its time; -1 if all are older. The result is partial if records
     * from that offset on may have no timestamp, with an {@code UNSUPPORTED} gap if none with a timestamp was found.
     */
    public Map<TopicPartition, Observed<Long>> firstNotOlder(
            Collection<TopicPartition> partitions, Function<TopicPartition, Long> millis) {
        return firstNotOlder(partitions, millis, offsets -> Map.of());
    }

    /** Also checks the record before each offset. A {@code NOT_ASKED} gap means that it is in doubt, and counted as old. */
    public Map<TopicPartition, Observed<Long>> firstNotOlder(
            Collection<TopicPartition> partitions,
            Function<TopicPartition, Long> millis,
            Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<Long>>> preceding) {
        return new TimeLookup(this, partitions.stream().collect(Collectors.toMap(one -> one, millis))).run(preceding);
    }

    public Replies<TopicPartition, Long> offsets(OffsetQuery query, Collection<TopicPartition> partitions) {
        return offsets(query, partitions, ListOffsetsResult.ListOffsetsResultInfo::offset);
    }

    public Replies<TopicPartition, DescribeProducersResult.PartitionProducerState> producers(
            Collection<TopicPartition> partitions) {
        return read(
                partitions,
                new Call<TopicPartition, DescribeProducersResult.PartitionProducerState>(
                                "DescribeProducers",
                                (batch, timeoutMs) -> calls.admin()
                                                .describeProducers(
                                                        batch, new DescribeProducersOptions().timeoutMs(timeoutMs))
                                        ::partitionResult)
                        .needs(partition -> RequiredAcl.topic(AclOperation.READ, partition.topic())),
                false);
    }

    /** Deletes the records before each offset. Kafka takes -1 for the high watermark: pass only offsets that were read. */
    public Map<TopicPartition, KafkaException> deleteRecords(Map<TopicPartition, Long> before) {
        describeUnknown(before.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        return calls.write(
                before.keySet(),
                new Call<TopicPartition, DeletedRecords>("DeleteRecords", (batch, timeoutMs) -> {
                            Map<TopicPartition, RecordsToDelete> records = new HashMap<>();
                            batch.forEach(partition -> records.put(
                                    partition, RecordsToDelete.beforeOffset(requireNonNull(before.get(partition)))));
                            return calls.admin()
                                    .deleteRecords(records, new DeleteRecordsOptions().timeoutMs(timeoutMs))
                                    .lowWatermarks()::get;
                        })
                        .maxKeys(MAX_PARTITIONS)
                        .guardedBy(keys -> this::obstacle)
                        .needs(partition -> RequiredAcl.topic(AclOperation.DELETE, partition.topic())));
    }

    /** The partitions of a topic that have no leader; none if it cannot be described. */
    public List<Integer> offlinePartitions(String topic) {
        int count = partitionCounts(Set.of(topic)).orElse(Map.of()).getOrDefault(topic, 0);
        return IntStream.range(0, count)
                .filter(index -> obstacle(new TopicPartition(topic, index)).isPresent())
                .boxed()
                .toList();
    }

    /** The partition count of each topic that can be described. */
    public Observed<Map<String, Integer>> partitionCounts(Set<String> names) {
        describeUnknown(names);
        Map<String, Integer> counts = new HashMap<>();
        List<Gap> gaps = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            Observed<Layout> layout = requireNonNull(topics.get(name)).observed(() -> Gap.topicSubject(name));
            layout.value().ifPresent(found -> counts.put(name, found.partitions()));
            gaps.addAll(layout.gaps());
        }
        return Observed.of(counts, gaps);
    }

    private <T> Replies<TopicPartition, T> read(
            Collection<TopicPartition> partitions, Call<TopicPartition, T> call, boolean needsEnd) {
        // Partitions of a topic go into the same batch, so that a request names the topic once.
        ByPartition<TopicPartition> grouped = new ByPartition<>();
        partitions.forEach(partition -> grouped.put(partition, partition));
        AtomicInteger attempts = new AtomicInteger();
        return calls.read(
                grouped.values(),
                call.maxKeys(MAX_PARTITIONS)
                        .withTrial(Duration.ofSeconds(1).plusMillis(partitions.size() / 5))
                        .guardedBy(keys -> {
                            Set<String> names =
                                    keys.stream().map(TopicPartition::topic).collect(Collectors.toSet());
                            int attempt = attempts.incrementAndGet();
                            if (attempt > 1) {
                                names.forEach(
                                        topics::remove); // the first attempt may have failed because a leader was lost
                            }
                            describeUnknown(names);
                            keys.forEach(partition -> soleLeader(partition)
                                    .ifPresent(leader -> pings.computeIfAbsent(leader, calls.cluster()::ping)));
                            Function<TopicPartition, Optional<KafkaException>> down = partition -> obstacle(partition)
                                    .or(() -> soleLeader(partition).flatMap(leader -> unresponsive(leader, partition)));
                            // With followers in sync, the end is usually known again soon: those get the whole timeout.
                            var endless = withoutEnd(keys.stream()
                                    .filter(key -> needsEnd
                                            && attempt > 1
                                            && down.apply(key).isEmpty()
                                            && (attempt > 2 || soleLeader(key).isPresent()))
                                    .toList());
                            return key -> down.apply(key).or(() -> Optional.ofNullable(endless.get(key)));
                        }));
    }

    /** {@code Admin} retries OFFSET_NOT_AVAILABLE and reports only a timeout. Its sign is a leader that tells the start but not the end. */
    private Map<TopicPartition, KafkaException> withoutEnd(List<TopicPartition> suspects) {
        AdminCalls probe = calls.withoutRetries().within(Duration.ofSeconds(1));
        var ends = probe.read(suspects, listOffsets(OffsetQuery.END, answer -> answer));
        var starts = probe.read(suspects, listOffsets(OffsetQuery.START, answer -> answer));
        Map<TopicPartition, KafkaException> errors = ends.failures();
        errors.keySet().removeAll(starts.failures().keySet());
        errors.values().removeIf(error -> !AdminErrors.isTransient(error));
        errors.replaceAll((partition, error) -> new OffsetNotAvailableException("The leader of " + partition
                + " responds, but does not tell the end of its log. A new leader cannot until enough replicas are in"
                + " sync: start or replace the missing replicas, or lower min.insync.replicas."));
        return errors;
    }

    /** The leader, if no other replica is in sync. */
    private Optional<Integer> soleLeader(TopicPartition partition) {
        if (obstacle(partition).isPresent()) {
            return Optional.empty();
        }
        Layout layout = requireNonNull(topics.get(partition.topic())).get();
        return layout.isrSize().applyAsInt(partition.partition()) == 1
                ? Optional.of(layout.leader().applyAsInt(partition.partition()))
                : Optional.empty();
    }

    private Optional<KafkaException> unresponsive(int leader, TopicPartition partition) {
        return requireNonNull(pings.get(leader))
                .error()
                .filter(AdminErrors::isTransient)
                .map(error -> {
                    String seen = "Broker " + leader + ", the leader and only in-sync replica of " + partition
                            + ", does not respond.";
                    return new LeaderNotAvailableException(
                            DiagnosedGap.in(String.valueOf(calls.explain(error).getMessage()))
                                    .map(why -> why.addTo(seen))
                                    .orElse(seen),
                            error);
                });
    }

    private void describeUnknown(Set<String> names) {
        calls.topics()
                .describe(
                        names.stream()
                                .filter(name -> !topics.containsKey(name))
                                .sorted()
                                .toList(),
                        LeaderCalls::layout)
                .forEach(topics::put);
    }

    private static Layout layout(TopicDescription topic) {
        int[] leaders = new int[topic.partitions().size()];
        int[] isrSizes = new int[leaders.length];
        for (TopicPartitionInfo info : topic.partitions()) {
            leaders[info.partition()] = info.leader() == null || info.leader().isEmpty()
                    ? Partition.NO_LEADER
                    : info.leader().id();
            isrSizes[info.partition()] = info.isr().size();
        }
        return new Layout(leaders.length, index -> leaders[index], index -> isrSizes[index]);
    }

    /** Why a partition of a described topic cannot be sent. */
    Optional<KafkaException> obstacle(TopicPartition partition) {
        Layout layout;
        try {
            layout = requireNonNull(topics.get(partition.topic())).get();
        } catch (KafkaException e) {
            return Optional.of(e);
        }
        if (partition.partition() < 0 || partition.partition() >= layout.partitions()) {
            return Optional.of(new UnknownTopicOrPartitionException("Partition " + partition
                    + " does not exist: the topic's partition count is " + layout.partitions()));
        }
        return layout.leader().applyAsInt(partition.partition()) != Partition.NO_LEADER
                ? Optional.empty()
                : Optional.of(new LeaderNotAvailableException(
                        "Partition " + partition + " has no leader. Start a broker that hosts one of its replicas."
                                + " If no in-sync replica returns, run an unclean election."));
    }

    /** Every partition of the topics. */
    public static List<TopicPartition> partitions(Collection<Topic> topics) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::topicPartition))
                .toList();
    }
}
