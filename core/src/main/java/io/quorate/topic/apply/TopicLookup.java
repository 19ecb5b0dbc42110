// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads topics and their offsets for {@link TopicOperations}, {@link TopicEdits} and {@link DeletionReader}, and builds the exceptions for
 * topics that are missing or unreadable.
 */
final class TopicLookup {
    private final AdminCalls calls;

    TopicLookup(AdminCalls calls) {
        this.calls = calls;
    }

    Optional<Topic> find(String topic) {
        return read(topic).topic(topic);
    }

    ClusterState read(String topic) {
        return read(topic, "describe topic " + topic);
    }

    /** Reads a topic, and throws if it is unreadable; a missing topic is no error. The message begins with "Did not" and the action. */
    ClusterState read(String topic, String action) {
        ClusterState state = readByName(Set.of(topic));
        requireNoGaps(state.topics().gaps(), action);
        return state;
    }

    /**
     * Returns the state with the ongoing reassignments of its topics. Only a topic with a replica out of sync can be in a reassignment, so
     * the controller is usually not asked.
     */
    ClusterState withReassignments(ClusterState state) {
        List<Topic> outOfSync = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.partitions().stream().allMatch(Partition::isFullyInSync))
                .toList();
        return state.toBuilder()
                .reassignments(calls.replicas().observeReassignments(outOfSync))
                .build();
    }

    /** Finds the leaders of a topic, for a read of its offsets. Throws if the topic is missing or unreadable. */
    LeaderCalls leadersOf(String topic) {
        LeaderCalls leaders = calls.leaders(List.of());
        KafkaException error = leaders.describeAsFirstCall(topic).orElse(null);
        if (error == null && leaders.offlinePartitions(topic).isEmpty()) {
            return leaders;
        }
        if (error != null && (AdminErrors.isTransient(error) || AdminErrors.isFailedLogin(error))) {
            throw new ClusterObservationException(AdminErrors.gap(Gap.topicSubject(topic), error), error);
        }
        // An observation looks twice for a topic or a leader that is new, and explains the other errors.
        return calls.leaders(List.of(find(topic).orElseThrow(() -> missingTopicError("read offsets of", topic))));
    }

    SortedMap<Integer, Long> offsets(String topic, OffsetQuery query) {
        LeaderCalls leaders = leadersOf(topic);
        return offsets(leaders, leaders.partitionsOf(topic), query);
    }

    static SortedMap<Integer, Long> offsets(LeaderCalls leaders, List<TopicPartition> partitions, OffsetQuery query) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        leaders.listOffsets(query, partitions).forEach((partition, reply) -> {
            try {
                offsets.put(partition.partition(), reply.get());
            } catch (KafkaException e) {
                throw failed(
                        "read the offset of " + partition, AdminErrors.problem(new Subject.Partition(partition), e), e);
            }
        });
        return offsets;
    }

    /** Returns for each partition the first offset whose record is not known to be older than the time; -1 if all records are older. */
    static SortedMap<Integer, Long> firstNotOlder(LeaderCalls leaders, List<TopicPartition> partitions, long millis) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        leaders.findFirstOffsetsNotOlderThan(partitions, _ -> millis).forEach((partition, found) -> {
            requireNoGaps(found.value().isEmpty() ? found.gaps() : List.of(), "read the offset of " + partition);
            offsets.put(partition.partition(), found.orElse(-1L));
        });
        return offsets;
    }

    static KafkaOperationException failed(String what, Reason problem, KafkaException error) {
        return toException(problem.withMessage("Did not " + what + ": " + problem.message()), error);
    }

    static KafkaOperationException toException(Reason problem, @Nullable Throwable cause) {
        return new KafkaOperationException(problem.message(), List.of(problem), cause);
    }

    static void requireNoGaps(List<Gap> gaps, String what) {
        if (!gaps.isEmpty()) {
            List<String> reasons = gaps.stream().map(Gap::describe).toList();
            throw new KafkaOperationException("Did not " + what + ": " + String.join("; ", reasons), gaps);
        }
    }

    KafkaOperationException missingTopicError(String what, String topic) {
        return missingTopicError(what, topic, null);
    }

    KafkaOperationException missingTopicError(String what, String topic, @Nullable KafkaException cause) {
        return toException(
                Reason.of(
                        UnknownTopicOrPartitionException.class,
                        new Subject.Topic(topic),
                        "Did not " + what + " topic " + topic + ": it does not exist. "
                                + new MissingTopics(calls)
                                        .findSimilarTopic(topic)
                                        .map(name -> "Did you mean " + name + "?")
                                        .orElse("Check the name and the cluster.")),
                cause);
    }

    ClusterState readByName(Set<String> names) {
        return readByName(names, Set.of());
    }

    /**
     * Reads topics and their configs by name. If a name yields neither a value nor a gap, the read is repeated with a listing of all
     * topics, which shows whether another broker already knows the topic.
     */
    ClusterState readByName(Set<String> names, Set<String> configKeys) {
        return readByName(
                names, observer(Section.TOPIC_CONFIGS, Section.FEATURES).topicConfigKeys(configKeys));
    }

    /** Like {@link #readByName(Set)}, for a caller to which the brokers' release does not matter. */
    ClusterState readWithoutFeatures(Set<String> names) {
        return readByName(names, observer(Section.TOPIC_CONFIGS));
    }

    private static ClusterState readByName(Set<String> names, ClusterObserver.Builder observer) {
        observer.withoutVisibilityCheck().topics(names::contains).topicsByName(names);
        ClusterObserver withListing = observer.build();
        ClusterState state = observer.withoutListing().build().observe();
        return Stream.of(state.topics(), state.topicConfigs())
                        .allMatch(read -> read.value().map(Map::size).orElse(0)
                                        + read.gaps().size()
                                >= names.size())
                ? state
                : withListing.observe();
    }

    ClusterState visible() {
        return observer().withoutVisibilityCheck().build().observe();
    }

    /** All topics, with a check whether some are hidden. */
    ClusterState all(Section... more) {
        return observer(more).build().observe();
    }

    private ClusterObserver.Builder observer(Section... more) {
        return ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .sections(EnumSet.of(Section.TOPICS, more));
    }
}
