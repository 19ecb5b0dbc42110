// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds out for {@link TrailingMarkers} whether the end of a log holds records or only transaction markers. Admin cannot read the log, so
 * both proofs use the state of the partition's producers, which needs Kafka 2.8 and READ on the topic.
 *
 * <p><b>Only markers.</b> If n producers last wrote a marker, and nothing before the committed offset is as new as the oldest of those n
 * markers, then the markers fill all n offsets of the lag. For example, take a commit at 10 and a log end of 12. Two producers last wrote a
 * marker, at the times 500 and 700. If the first offset with a time of at least 500 is 10, then offsets 10 and 11 are these markers.
 *
 * <p><b>Records.</b> If no producer is transactional, the log does not end with a marker, unless the marker's producer has expired. That is
 * ruled out if another producer is still known, because it would have expired earlier, or if the log was written recently.
 */
final class TailProofs {
    /** Far below the default of {@code producer.id.expiration.ms}, one day, because a cluster may have lowered it. */
    private static final Duration RECENT = Duration.ofHours(1);

    /** The end of a log that waits for a group: {@code length} offsets, starting at {@code from}. */
    record Tail(TopicPartition partition, Uuid topicId, long from, long length) {}

    enum Content {
        ONLY_MARKERS,
        RECORDS,
        UNKNOWN
    }

    private TailProofs() {}

    /** Attempts the proofs. A tail is missing from the result if a request for it got no response, so that it is worth another attempt. */
    static Map<Tail, Content> findContents(Map<TopicPartition, Tail> tails, AdminCalls calls, Instant now) {
        LeaderCalls leaders = calls.leaders(List.of());
        Map<Tail, Content> contents = new HashMap<>();
        Set<TopicPartition> readable = withoutDenied(tails.keySet(), calls);
        tails.forEach((partition, tail) -> {
            if (!readable.contains(partition)) {
                contents.put(tail, Content.UNKNOWN);
            }
        });
        Map<TopicPartition, Long> oldestMarkerTimes = new HashMap<>();
        Set<TopicPartition> withoutProducers = new HashSet<>();
        leaders.describeProducers(readable).forEach((partition, reply) -> {
            Tail tail = Objects.requireNonNull(tails.get(partition));
            var state = reply.observed(() -> new Subject.Part("producers", new Subject.Partition(partition)));
            if (state.value().isEmpty()) {
                if (state.gaps().stream().noneMatch(gap -> gap.category() == Gap.Category.UNREACHABLE)) {
                    contents.put(tail, Content.UNKNOWN);
                }
                return;
            }
            List<ProducerState> producers = state.value().get().activeProducers();
            if (producers.isEmpty()) {
                withoutProducers.add(partition);
            } else if (producers.stream().noneMatch(one -> hasWrittenMarker(one) || hasOpenTransaction(one))) {
                contents.put(tail, Content.RECORDS);
            } else {
                oldestOfNewestMarkerTimes(producers, tail.length())
                        .ifPresentOrElse(
                                time -> oldestMarkerTimes.put(partition, time),
                                () -> contents.put(tail, Content.UNKNOWN));
            }
        });
        var recentOffsets =
                OffsetQuery.atTime(_ -> now.minus(RECENT).toEpochMilli()).send(leaders, withoutProducers);
        var offsetsAtMarkerTime = OffsetQuery.atTime(
                        partition -> Objects.requireNonNull(oldestMarkerTimes.get(partition)))
                .send(leaders, oldestMarkerTimes.keySet());
        // Read the log end again, because a marker may have been written after the lag was computed.
        var endOffsets = OffsetQuery.END.send(leaders, oldestMarkerTimes.keySet());
        tails.forEach((partition, tail) -> {
            long tailEnd = tail.from() + tail.length();
            if (withoutProducers.contains(partition)
                    && recentOffsets.get(partition).get() instanceof Observed.Present<Long> recent) {
                boolean isRecent = recent.content() >= 0 && recent.content() < tailEnd;
                contents.put(tail, isRecent ? Content.RECORDS : Content.UNKNOWN);
            } else if (oldestMarkerTimes.containsKey(partition)
                    && endOffsets.get(partition).get() instanceof Observed.Present<Long> end
                    && offsetsAtMarkerTime.get(partition).get() instanceof Observed.Present<Long> first) {
                boolean fillsTail = first.content() == tail.from() && end.content() == tailEnd;
                contents.put(tail, fillsTail ? Content.ONLY_MARKERS : Content.UNKNOWN);
            }
        });
        return contents;
    }

    /** Leaves out the topics that the principal is known not to read, because a broker logs each denied request. */
    private static Set<TopicPartition> withoutDenied(Set<TopicPartition> partitions, AdminCalls calls) {
        Map<String, Set<AclOperation>> authorized = calls.topics()
                .readAuthorizedOperations(
                        partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                .observed(Gap::topicSubject)
                .orElse(Map.of());
        return partitions.stream()
                .filter(partition -> {
                    Set<AclOperation> operations = authorized.getOrDefault(partition.topic(), Set.of());
                    return operations.isEmpty() || operations.contains(AclOperation.READ);
                })
                .collect(Collectors.toSet());
    }

    /** Returns the time of the oldest of the {@code count} newest markers; empty if fewer producers last wrote a marker. */
    private static Optional<Long> oldestOfNewestMarkerTimes(List<ProducerState> producers, long count) {
        // The last timestamp of such a producer is the time of its marker, or negative if unknown.
        return producers.stream()
                .filter(producer -> hasWrittenMarker(producer) && !hasOpenTransaction(producer))
                .map(ProducerState::lastTimestamp)
                .filter(time -> time >= 0)
                .sorted(Comparator.reverseOrder())
                .skip(count - 1)
                .findFirst();
    }

    /** Only a marker sets the coordinator epoch. */
    private static boolean hasWrittenMarker(ProducerState producer) {
        return producer.coordinatorEpoch().orElse(-1) >= 0;
    }

    private static boolean hasOpenTransaction(ProducerState producer) {
        return producer.currentTransactionStartOffset().isPresent();
    }
}
