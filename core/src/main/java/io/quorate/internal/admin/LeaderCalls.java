// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.ByPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The {@code Admin} calls that go to the leaders of partitions: listing offsets, describing producers and deleting records. An operation
 * gets an instance from {@link AdminCalls#leaders}. The instance remembers the topics that it has described, so that the steps of an
 * operation share one description. Use it for one operation only. Not thread-safe.
 *
 * <p>For a partition that has no leader or does not exist, {@code Admin} requests metadata without a pause until the call times out, and a
 * call cannot be cancelled. So such a partition fails here at once, and is never sent. Reads take two more precautions against a partition
 * that gets into this state during the call:
 *
 * <ul>
 *   <li>A broker that has just died stays the leader until it is fenced, and a partition with no other in-sync replica then goes offline.
 *     So the leader of such a partition is pinged first, unless it has responded to the client while the topic was described.
 *   <li>A topic may be deleted. So the first attempt is short, and the topics are described again before each retry.
 * </ul>
 */
public final class LeaderCalls {
    private static final int MAX_PARTITIONS = 1000;

    /**
     * The batch size for resending lookups that have overflowed a broker's queue. By default a Kafka 4 broker accepts 110 lookups by time
     * in tiered logs at once, and consumers share that queue.
     */
    private static final int MAX_REMOTE_LOOKUPS = 50;

    private final AdminCalls calls;
    /** For each topic name, its leaders as the caller observed them or as they were described here, or the error of that description. */
    private final Map<String, Reply<TopicLeaders>> leadersByTopic = new HashMap<>();

    /** By topic, the brokers that are known to have responded to any request of the client while the topic was described. */
    private final Map<String, Set<Integer>> respondedWhileDescribed = new HashMap<>();

    /** By broker id. Each broker is pinged at most once by this instance. */
    private final Map<Integer, Reply<?>> pings = new HashMap<>();

    /** The topics that join the next description: see {@link #describeWithNextTopics}. */
    private final Set<String> joiningTopics = new HashSet<>();

    private boolean readsAuthorizedOperations;

    /**
     * What is kept of a topic's description. The functions take a partition's number.
     *
     * @param authorizedOperations empty if they were not asked for, or not reported
     */
    private record TopicLeaders(
            Uuid id,
            int partitions,
            IntUnaryOperator leader,
            IntUnaryOperator isrSize,
            IntUnaryOperator replicaCount,
            Set<AclOperation> authorizedOperations) {}

    LeaderCalls(AdminCalls calls, Collection<Topic> observed) {
        this.calls = calls;
        for (Topic topic : observed) {
            TopicLeaders topicLeaders = new TopicLeaders(
                    topic.id(),
                    topic.partitionCount(),
                    topic::leader,
                    topic::inSyncCount,
                    topic::replicationFactor,
                    Set.of());
            leadersByTopic.put(topic.name(), () -> topicLeaders);
        }
    }

    public <T> Replies<TopicPartition, T> listOffsets(
            OffsetQuery query,
            Collection<TopicPartition> partitions,
            Function<ListOffsetsResult.ListOffsetsResultInfo, T> convert) {
        return readFromLeaders(partitions, listOffsetsCall(query, convert), !query.equals(OffsetQuery.START));
    }

    private <T> Call<TopicPartition, T> listOffsetsCall(
            OffsetQuery query, Function<ListOffsetsResult.ListOffsetsResultInfo, T> convert) {
        return new Call<TopicPartition, T>("ListOffsets", (batch, timeoutMs) -> {
                    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
                    batch.forEach(partition -> specs.put(partition, query.spec().apply(partition)));
                    var options = new ListOffsetsOptions(query.isolation()).timeoutMs(timeoutMs);
                    return Call.converted(calls.admin().listOffsets(specs, options)::partitionResult, convert);
                })
                .maxKeysPerBatch(MAX_PARTITIONS)
                .sharedAs(query, convert)
                .mayOverflowAbove(MAX_REMOTE_LOOKUPS)
                .needsAcl(partition -> RequiredAcl.topic(AclOperation.DESCRIBE, partition.topic()));
    }

    /**
     * Finds in each partition the first offset whose record is not known to be older than the partition's time; -1 if all records are
     * older. The result is partial if records from that offset on may have no timestamp. Its gap is {@code UNSUPPORTED} if no record with
     * a timestamp was found at all. {@link TimeLookup} explains the search.
     */
    public Map<TopicPartition, Observed<Long>> findFirstOffsetsNotOlderThan(
            Collection<TopicPartition> partitions, Function<TopicPartition, Long> millis) {
        return findFirstOffsetsNotOlderThan(partitions, millis, offsets -> Map.of());
    }

    /**
     * Finds the same offsets as the method above, and confirms each one by the timestamp of the record before it. A result with a
     * {@code NOT_ASKED} gap means that this record could not be checked, and was assumed to be old.
     *
     * @param readPrecedingTimestamps reads the timestamp of the last record before each of the offsets that it is given
     */
    public Map<TopicPartition, Observed<Long>> findFirstOffsetsNotOlderThan(
            Collection<TopicPartition> partitions,
            Function<TopicPartition, Long> millis,
            Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<Long>>> readPrecedingTimestamps) {
        return new TimeLookup(this, partitions.stream().collect(Collectors.toMap(partition -> partition, millis)))
                .findOffsets(readPrecedingTimestamps);
    }

    public Replies<TopicPartition, Long> listOffsets(OffsetQuery query, Collection<TopicPartition> partitions) {
        return listOffsets(query, partitions, ListOffsetsResult.ListOffsetsResultInfo::offset);
    }

    public Replies<TopicPartition, DescribeProducersResult.PartitionProducerState> describeProducers(
            Collection<TopicPartition> partitions) {
        return readFromLeaders(
                partitions,
                new Call<TopicPartition, DescribeProducersResult.PartitionProducerState>(
                                "DescribeProducers",
                                (batch, timeoutMs) -> calls.admin()
                                                .describeProducers(
                                                        batch, new DescribeProducersOptions().timeoutMs(timeoutMs))
                                        ::partitionResult)
                        .needsAcl(partition -> RequiredAcl.topic(AclOperation.READ, partition.topic())),
                false);
    }

    /**
     * Deletes the records before each offset, and returns the error of each partition that failed. Pass only offsets that were read from
     * the log: Kafka takes -1 to mean the high watermark, and would delete everything.
     */
    public Map<TopicPartition, KafkaException> deleteRecords(Map<TopicPartition, Long> beforeOffsets) {
        describeUncachedTopics(
                beforeOffsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        return calls.write(
                beforeOffsets.keySet(),
                new Call<TopicPartition, DeletedRecords>("DeleteRecords", (batch, timeoutMs) -> {
                            Map<TopicPartition, RecordsToDelete> records = new HashMap<>();
                            batch.forEach(partition -> records.put(
                                    partition,
                                    RecordsToDelete.beforeOffset(requireNonNull(beforeOffsets.get(partition)))));
                            return calls.admin()
                                    .deleteRecords(records, new DeleteRecordsOptions().timeoutMs(timeoutMs))
                                    .lowWatermarks()::get;
                        })
                        .maxKeysPerBatch(MAX_PARTITIONS)
                        .withPrecheck(keys -> this::errorIfNoLeader)
                        .needsAcl(partition -> RequiredAcl.topic(AclOperation.DELETE, partition.topic())));
    }

    /** Describes the topic for an operation that begins with this read, and returns the error if that fails. */
    public Optional<KafkaException> describeAsFirstCall(String topic) {
        awaitAndCache(() -> calls.topics().describeAsFirstCall(List.of(topic), LeaderCalls::toTopicLeaders));
        return requireNonNull(leadersByTopic.get(topic)).error();
    }

    /** Says what the client had received just before the caller observed its topics. A leader that has responded since is not pinged. */
    public void noteResponsesBeforeObservation(BrokerResponses before) {
        Set<Integer> responded = BrokerResponses.countOf(calls.admin()).brokersThatRespondedSince(before);
        leadersByTopic.keySet().forEach(name -> respondedWhileDescribed.put(name, responded));
    }

    /** Has these topics described together with the next ones that are needed. Describing them later would take two more requests. */
    public void describeWithNextTopics(Collection<String> topics) {
        joiningTopics.addAll(topics);
    }

    /** Makes the descriptions from now on ask what the principal may do, for {@link #authorizedOperations}. */
    public void includeAuthorizedOperations() {
        readsAuthorizedOperations = true;
    }

    /** Returns what the principal may do with a topic. The set is empty if that was not asked, or if the cluster did not say. */
    public Set<AclOperation> authorizedOperations(String topic) {
        return descriptionOf(topic)
                .map(TopicLeaders::authorizedOperations)
                .observed(Gap.topicSubject(topic))
                .orElse(Set.of());
    }

    /** Returns the id of a topic, or the error of its description. */
    public Reply<Uuid> topicId(String topic) {
        return descriptionOf(topic).map(TopicLeaders::id);
    }

    /** Whether the topic could be described, and each of its partitions has a leader and all replicas in sync. */
    public boolean isFullyInSync(String topic) {
        Reply<TopicLeaders> reply = descriptionOf(topic);
        if (reply.error().isPresent()) {
            return false;
        }
        TopicLeaders found = reply.get();
        return IntStream.range(0, found.partitions())
                .allMatch(index -> found.leader().applyAsInt(index) != Partition.NO_LEADER
                        && found.isrSize().applyAsInt(index)
                                == found.replicaCount().applyAsInt(index));
    }

    private Reply<TopicLeaders> descriptionOf(String topic) {
        describeUncachedTopics(Set.of(topic));
        return requireNonNull(leadersByTopic.get(topic));
    }

    /** Returns the partitions of a topic, in order. The list is empty if the topic cannot be described. */
    public List<TopicPartition> partitionsOf(String topic) {
        int count = partitionCounts(Set.of(topic)).orElse(Map.of()).getOrDefault(topic, 0);
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    /** Returns the numbers of the topic's partitions that have no leader. The list is empty if the topic cannot be described. */
    public List<Integer> offlinePartitions(String topic) {
        return partitionsOf(topic).stream()
                .filter(partition -> errorIfNoLeader(partition).isPresent())
                .map(TopicPartition::partition)
                .toList();
    }

    /** Returns the partition count of each topic that can be described, and a gap for each other topic. */
    public Observed<Map<String, Integer>> partitionCounts(Set<String> names) {
        describeUncachedTopics(names);
        Map<String, Integer> counts = new HashMap<>();
        List<Gap> gaps = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            Observed<TopicLeaders> topicLeaders =
                    requireNonNull(leadersByTopic.get(name)).observed(() -> Gap.topicSubject(name));
            topicLeaders.value().ifPresent(found -> counts.put(name, found.partitions()));
            gaps.addAll(topicLeaders.gaps());
        }
        return Observed.of(counts, gaps);
    }

    /**
     * Sends a read to the leaders, with a short first attempt (one second, plus a millisecond for every five partitions) and up to two
     * retries. Before each attempt, the precheck fails the partitions that should not be sent: those that do not exist or have no leader,
     * those whose leader is the only in-sync replica and does not respond, and on retries of a call that needs the end of the log, those
     * whose leader cannot report it.
     *
     * @param needsLogEnd whether a leader can answer the call only if it knows the end of its log, which a new leader does not until enough
     *     replicas are in sync
     */
    private <T> Replies<TopicPartition, T> readFromLeaders(
            Collection<TopicPartition> partitions, Call<TopicPartition, T> call, boolean needsLogEnd) {
        // Partitions of a topic go into the same batch, so that a request names the topic once.
        ByPartition<TopicPartition> groupedByTopic = new ByPartition<>();
        partitions.forEach(partition -> groupedByTopic.put(partition, partition));
        AtomicInteger attempts = new AtomicInteger();
        return calls.read(
                groupedByTopic.values(),
                call.maxKeysPerBatch(MAX_PARTITIONS)
                        .withShortFirstAttempt(Duration.ofSeconds(1).plusMillis(partitions.size() / 5))
                        .withPrecheck(keys -> {
                            Set<String> names =
                                    keys.stream().map(TopicPartition::topic).collect(Collectors.toSet());
                            int attempt = attempts.incrementAndGet();
                            if (attempt > 1) {
                                // Forget the leaders: the previous attempt may have failed because one was lost.
                                names.forEach(leadersByTopic::remove);
                            }
                            describeUncachedTopics(names);
                            // Send all pings before waiting for any of them.
                            keys.forEach(partition -> leaderToPing(partition)
                                    .ifPresent(leader -> pings.computeIfAbsent(leader, calls.cluster()::ping)));
                            Function<TopicPartition, Optional<KafkaException>> leaderError =
                                    partition -> errorIfNoLeader(partition)
                                            .or(() -> leaderToPing(partition)
                                                    .flatMap(leader -> errorIfPingFailed(leader, partition)));
                            // On a retry, test the partitions without a leaderError for a leader that cannot report the
                            // end of its log. A leader that is alone in the ISR is tested from the second attempt on.
                            // Other leaders usually know the end again soon, so their second attempt gets the rest of
                            // the timeout, and they are tested only before the third.
                            var unknownEndErrors = probeForUnknownLogEnds(keys.stream()
                                    .filter(key -> needsLogEnd
                                            && attempt > 1
                                            && leaderError.apply(key).isEmpty()
                                            && (attempt > 2
                                                    || leaderIfAloneInIsr(key).isPresent()))
                                    .toList());
                            return key ->
                                    leaderError.apply(key).or(() -> Optional.ofNullable(unknownEndErrors.get(key)));
                        }));
    }

    /**
     * Returns an error for each of these partitions whose leader cannot report the end of its log yet. Such a leader answers
     * OFFSET_NOT_AVAILABLE, but {@code Admin} retries that and reports only a timeout. So the state is recognized by two reads that share
     * one second: the read of the log's start succeeds, while the read of its end fails with a transient error.
     */
    private Map<TopicPartition, KafkaException> probeForUnknownLogEnds(List<TopicPartition> suspects) {
        AdminCalls probe = calls.withoutRetries().within(Duration.ofSeconds(1));
        var ends = probe.read(suspects, listOffsetsCall(OffsetQuery.END, answer -> answer));
        var starts = probe.read(suspects, listOffsetsCall(OffsetQuery.START, answer -> answer));
        Map<TopicPartition, KafkaException> errors = ends.failures();
        errors.keySet().removeAll(starts.failures().keySet());
        errors.values().removeIf(error -> !AdminErrors.isTransient(error));
        errors.replaceAll((partition, error) -> new OffsetNotAvailableException("The leader of " + partition
                + " responds, but does not tell the end of its log. A new leader cannot until enough replicas are in"
                + " sync: start or replace the missing replicas, or lower min.insync.replicas."));
        return errors;
    }

    private Optional<Integer> leaderToPing(TopicPartition partition) {
        Set<Integer> responded = respondedWhileDescribed.getOrDefault(partition.topic(), Set.of());
        return leaderIfAloneInIsr(partition).filter(leader -> !responded.contains(leader));
    }

    /** Returns the id of the partition's leader, if the ISR has no other replica. */
    private Optional<Integer> leaderIfAloneInIsr(TopicPartition partition) {
        if (errorIfNoLeader(partition).isPresent()) {
            return Optional.empty();
        }
        TopicLeaders topicLeaders =
                requireNonNull(leadersByTopic.get(partition.topic())).get();
        return topicLeaders.isrSize().applyAsInt(partition.partition()) == 1
                ? Optional.of(topicLeaders.leader().applyAsInt(partition.partition()))
                : Optional.empty();
    }

    /**
     * Waits for the ping that was sent to this leader. Returns an error for the partition if the ping failed with a transient error; any
     * other error shows that the broker responds.
     */
    private Optional<KafkaException> errorIfPingFailed(int leader, TopicPartition partition) {
        return requireNonNull(pings.get(leader))
                .error()
                .filter(AdminErrors::isTransient)
                .map(error -> {
                    String message = "Broker " + leader + ", the leader and only in-sync replica of " + partition
                            + ", does not respond.";
                    return DiagnosisMark.find(calls.explain(error))
                            .map(found -> DiagnosisMark.addTo(
                                    new LeaderNotAvailableException(found.addTo(message), error), found))
                            .orElseGet(() -> new LeaderNotAvailableException(message, error));
                });
    }

    /** Requests the descriptions of the topics that are not cached yet, and caches the replies without waiting for them. */
    private void describeUncachedTopics(Set<String> names) {
        if (leadersByTopic.keySet().containsAll(names)) {
            return;
        }
        List<String> uncached = Stream.concat(names.stream(), joiningTopics.stream())
                .filter(name -> !leadersByTopic.containsKey(name))
                .distinct()
                .sorted()
                .toList();
        joiningTopics.clear();
        if (readsAuthorizedOperations) {
            awaitAndCache(() -> calls.topics().describeWithAuthorizedOperations(uncached, LeaderCalls::toTopicLeaders));
            // Before Kafka 2.3, that request fails as a whole.
            readsAuthorizedOperations = descriptionOf(uncached.getFirst())
                    .error()
                    .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.UNSUPPORTED)
                    .isEmpty();
        }
        if (!readsAuthorizedOperations) {
            awaitAndCache(() -> calls.topics().describe(uncached, LeaderCalls::toTopicLeaders));
        }
    }

    private void awaitAndCache(Supplier<Replies<String, TopicLeaders>> describe) {
        BrokerResponses before = BrokerResponses.countOf(calls.admin());
        Replies<String, TopicLeaders> replies = describe.get();
        var _ = replies.failures();
        Set<Integer> responded = BrokerResponses.countOf(calls.admin()).brokersThatRespondedSince(before);
        replies.forEach((name, reply) -> {
            leadersByTopic.put(name, reply);
            respondedWhileDescribed.put(name, responded);
        });
    }

    private static TopicLeaders toTopicLeaders(TopicDescription topic) {
        int[] leaders = new int[topic.partitions().size()];
        int[] isrSizes = new int[leaders.length];
        int[] replicaCounts = new int[leaders.length];
        for (TopicPartitionInfo info : topic.partitions()) {
            leaders[info.partition()] = info.leader() == null || info.leader().isEmpty()
                    ? Partition.NO_LEADER
                    : info.leader().id();
            isrSizes[info.partition()] = info.isr().size();
            replicaCounts[info.partition()] = info.replicas().size();
        }
        return new TopicLeaders(
                topic.topicId(),
                leaders.length,
                index -> leaders[index],
                index -> isrSizes[index],
                index -> replicaCounts[index],
                requireNonNullElse(topic.authorizedOperations(), Set.of()));
    }

    /**
     * Returns why no request for the partition may be sent: its topic could not be described, it does not exist, or it has no leader. The
     * topic must already be in the cache, for example through {@link #partitionCounts}.
     */
    Optional<KafkaException> errorIfNoLeader(TopicPartition partition) {
        TopicLeaders topicLeaders;
        try {
            topicLeaders = requireNonNull(leadersByTopic.get(partition.topic())).get();
        } catch (KafkaException e) {
            return Optional.of(e);
        }
        if (partition.partition() < 0 || partition.partition() >= topicLeaders.partitions()) {
            return Optional.of(new UnknownTopicOrPartitionException("Partition " + partition
                    + " does not exist: the topic's partition count is " + topicLeaders.partitions()));
        }
        return topicLeaders.leader().applyAsInt(partition.partition()) != Partition.NO_LEADER
                ? Optional.empty()
                : Optional.of(new LeaderNotAvailableException(
                        "Partition " + partition + " has no leader. Start a broker that hosts one of its replicas."
                                + " If no in-sync replica returns, run an unclean election."));
    }

    public static List<TopicPartition> allPartitionsOf(Collection<Topic> topics) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::topicPartition))
                .toList();
    }
}
