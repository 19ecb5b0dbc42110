// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/**
 * Removes the lag of groups without members where it consists of transaction markers only. A lag of n does if n producers
 * last wrote a marker, and nothing before the committed offset is as new as those markers. Without that proof (Kafka
 * before 2.8, no READ on the topic, expired producers), the lag stays. Thread-safe, because an interrupted read may overlap the next.
 */
final class TrailingMarkers {
    private static final int MAX_MARKERS = 100;
    private static final int MAX_CHECKS_PER_POLL = 1000;

    private record Tail(TopicPartition partition, long commit, long lag) {}

    private final Map<Tail, Boolean> onlyMarkers = new HashMap<>();
    private Set<Tail> previous = Set.of();

    /** Checks a lag once, when two polls in a row have seen it. */
    synchronized Map<String, ConsumerGroup> discount(Map<String, ConsumerGroup> groups, LeaderCalls leaders) {
        Set<Tail> tails = new HashSet<>();
        groups.values().forEach(group -> tails.addAll(tails(group)));
        // A poll that misses a group must not discard a proof, because the producers may have expired since.
        if (onlyMarkers.size() > tails.size() + MAX_CHECKS_PER_POLL) {
            onlyMarkers.keySet().retainAll(tails);
        }
        Map<TopicPartition, Tail> due = new HashMap<>();
        tails.stream()
                .filter(tail -> previous.contains(tail) && !onlyMarkers.containsKey(tail))
                .sorted(Comparator.comparingLong(Tail::lag))
                .limit(MAX_CHECKS_PER_POLL)
                .forEach(tail -> due.putIfAbsent(tail.partition(), tail));
        previous = tails;
        if (!due.isEmpty()) {
            check(due, leaders);
        }
        Map<String, ConsumerGroup> result = new HashMap<>(groups);
        result.replaceAll((id, group) -> withoutMarkers(group));
        return result;
    }

    private static List<Tail> tails(ConsumerGroup group) {
        // The lag of a share group is not the distance to the log end. By name: old clients do not have the type.
        if (group.members().orElse(1) > 0 || group.type().name().equals("SHARE")) {
            return List.of();
        }
        return group.partitions().orElse(Map.of()).entrySet().stream()
                .flatMap(one -> tail(one.getKey(), one.getValue()).stream())
                .toList();
    }

    private static Optional<Tail> tail(TopicPartition partition, GroupPartition at) {
        return at.lag() instanceof PartitionLag.Lag lag && lag.offsets() > 0 && lag.offsets() <= MAX_MARKERS
                ? at.commit().map(commit -> new Tail(partition, commit.offset(), lag.offsets()))
                : Optional.empty();
    }

    private void check(Map<TopicPartition, Tail> due, LeaderCalls leaders) {
        Map<TopicPartition, Long> times = new HashMap<>();
        leaders.producers(due.keySet()).forEach((partition, reply) -> {
            Tail tail = Objects.requireNonNull(due.get(partition));
            var seen = reply.observed(() -> "producers of " + partition);
            if (seen.gaps().stream().noneMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE)) {
                seen.value().stream()
                        .flatMap(state -> state.activeProducers().stream())
                        .filter(one -> one.coordinatorEpoch().orElse(-1) >= 0
                                && one.currentTransactionStartOffset().isEmpty())
                        .map(ProducerState::lastTimestamp)
                        .filter(time -> time >= 0)
                        .sorted(Comparator.reverseOrder())
                        .skip(tail.lag() - 1)
                        .findFirst()
                        .ifPresentOrElse(time -> times.put(partition, time), () -> onlyMarkers.put(tail, false));
            }
        });
        var firsts = OffsetQuery.atTime(partition -> Objects.requireNonNull(times.get(partition)))
                .send(leaders, times.keySet());
        // Read again, because a marker may have been written after the lag was computed.
        var ends = OffsetQuery.END.send(leaders, times.keySet());
        times.keySet().forEach(partition -> {
            Tail tail = Objects.requireNonNull(due.get(partition));
            if (ends.get(partition).get() instanceof Observed.Present<Long> end
                    && firsts.get(partition).get() instanceof Observed.Present<Long> first) {
                onlyMarkers.put(tail, first.content() == tail.commit() && end.content() == tail.commit() + tail.lag());
            }
        });
    }

    private ConsumerGroup withoutMarkers(ConsumerGroup group) {
        List<Tail> markers = tails(group).stream()
                .filter(tail -> onlyMarkers.getOrDefault(tail, false))
                .toList();
        if (markers.isEmpty()) {
            return group;
        }
        Map<TopicPartition, GroupPartition> all =
                new HashMap<>(group.partitions().orElse(Map.of()));
        markers.forEach(tail -> all.computeIfPresent(
                tail.partition(), (partition, at) -> new GroupPartition(at.commit(), new PartitionLag.Lag(0))));
        return new ConsumerGroup(
                group.groupId(),
                group.type(),
                group.phase(),
                group.members(),
                Observed.of(all, group.partitions().gaps()),
                group.assignedTopics());
    }
}
