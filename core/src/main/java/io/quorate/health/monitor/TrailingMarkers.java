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
 * Sets the lag of a group without members to zero where that lag consists only of transaction markers. Markers have offsets but are not
 * delivered as records. So a job that assigns its own partitions, and thus has no members, can have read everything and still stay behind
 * the last marker. {@link AdminSource} passes each background read of the groups through this class, so that the monitor does not take such
 * a job for lagging.
 *
 * <p>Admin cannot read the log, so the proof for a lag of n uses the state of the partition's producers. If n producers last wrote a
 * marker, and nothing before the committed offset is as new as the oldest of those n markers, then the markers fill all n offsets of the
 * lag. For example, take a commit at 10 and a log end of 12. Two producers last wrote a marker, at the times 500 and 700. If the first
 * offset with a time of at least 500 is 10, then offsets 10 and 11 are these markers.
 *
 * <p>Without that proof (Kafka before 2.8, no READ on the topic, expired producers), the lag stays. This class is thread-safe, because an
 * interrupted read of the groups may overlap the next one.
 */
final class TrailingMarkers {
    /** The largest lag that is checked. */
    private static final int MAX_MARKERS = 100;

    /** The most tails that are checked after one read of the groups. It also limits the verdicts that are kept for vanished tails. */
    private static final int MAX_CHECKS_PER_READ = 1000;

    /** The end of a log that a group has not read: {@code lag} offsets, starting at the committed offset. */
    private record Tail(TopicPartition partition, long commit, long lag) {}

    /** For each tail that has been checked, whether it was proved to hold only markers. */
    private final Map<Tail, Boolean> holdsOnlyMarkers = new HashMap<>();

    private Set<Tail> tailsOfPreviousRead = Set.of();

    /**
     * Returns the groups with a lag of zero for each tail that is proved to hold only markers. A tail is checked when two reads of the
     * groups in a row have shown it. Once it has a verdict, it is not checked again.
     */
    synchronized Map<String, ConsumerGroup> removeMarkerLag(Map<String, ConsumerGroup> groups, LeaderCalls leaders) {
        Set<Tail> tails = new HashSet<>();
        groups.values().forEach(group -> tails.addAll(candidateTails(group)));
        // Drop the verdicts of vanished tails only when the verdicts outnumber the present tails by more than the
        // limit of checks. A read that misses a group must not discard the proofs for that group, which cannot be
        // repeated once the producers have expired.
        if (holdsOnlyMarkers.size() > tails.size() + MAX_CHECKS_PER_READ) {
            holdsOnlyMarkers.keySet().retainAll(tails);
        }
        // Check the smallest lags first, and at most one tail of each partition. The others wait for a later read.
        Map<TopicPartition, Tail> tailsToCheck = new HashMap<>();
        tails.stream()
                .filter(tail -> tailsOfPreviousRead.contains(tail) && !holdsOnlyMarkers.containsKey(tail))
                .sorted(Comparator.comparingLong(Tail::lag))
                .limit(MAX_CHECKS_PER_READ)
                .forEach(tail -> tailsToCheck.putIfAbsent(tail.partition(), tail));
        tailsOfPreviousRead = tails;
        if (!tailsToCheck.isEmpty()) {
            checkAndStoreVerdicts(tailsToCheck, leaders);
        }
        Map<String, ConsumerGroup> result = new HashMap<>(groups);
        result.replaceAll((id, group) -> withoutMarkerLag(group));
        return result;
    }

    /** Returns the group's tails that are small enough to check; none unless the group is known to have no members. */
    private static List<Tail> candidateTails(ConsumerGroup group) {
        // Share groups are left out, because their lag is not the distance to the log end. The type is compared by
        // name, because old kafka-clients do not have that constant.
        if (group.members().orElse(1) > 0 || group.type().name().equals("SHARE")) {
            return List.of();
        }
        return group.partitions().orElse(Map.of()).entrySet().stream()
                .flatMap(entry -> candidateTail(entry.getKey(), entry.getValue()).stream())
                .toList();
    }

    private static Optional<Tail> candidateTail(TopicPartition partition, GroupPartition position) {
        return position.lag() instanceof PartitionLag.Lag lag && lag.offsets() > 0 && lag.offsets() <= MAX_MARKERS
                ? position.commit().map(commit -> new Tail(partition, commit.offset(), lag.offsets()))
                : Optional.empty();
    }

    /**
     * Attempts the proof for each tail, and stores the verdict. A tail gets no verdict, and is checked again at a later read, if the
     * request for its producers got no response or an offset could not be read. Below, n is the tail's lag.
     */
    private void checkAndStoreVerdicts(Map<TopicPartition, Tail> tailsToCheck, LeaderCalls leaders) {
        // Step 1: for a lag of n, find the time of the oldest of the n newest markers.
        Map<TopicPartition, Long> oldestMarkerTimes = new HashMap<>();
        leaders.describeProducers(tailsToCheck.keySet()).forEach((partition, reply) -> {
            Tail tail = Objects.requireNonNull(tailsToCheck.get(partition));
            var producers = reply.observed(() -> "producers of " + partition);
            if (producers.gaps().stream().noneMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE)) {
                // A producer last wrote a marker if it has a coordinator epoch, which only a marker sets, and no open
                // transaction. Its last timestamp is then the time of that marker, or negative if unknown. The
                // verdict is false if there are fewer than n such times, or if the request was refused or failed,
                // which leaves no producers.
                producers.value().stream()
                        .flatMap(state -> state.activeProducers().stream())
                        .filter(producer -> producer.coordinatorEpoch().orElse(-1) >= 0
                                && producer.currentTransactionStartOffset().isEmpty())
                        .map(ProducerState::lastTimestamp)
                        .filter(time -> time >= 0)
                        .sorted(Comparator.reverseOrder())
                        .skip(tail.lag() - 1)
                        .findFirst()
                        .ifPresentOrElse(
                                time -> oldestMarkerTimes.put(partition, time),
                                () -> holdsOnlyMarkers.put(tail, false));
            }
        });
        // Step 2: the first offset at or after that time must be the committed one, and the log must end n offsets
        // later.
        var offsetsAtMarkerTime = OffsetQuery.atTime(
                        partition -> Objects.requireNonNull(oldestMarkerTimes.get(partition)))
                .send(leaders, oldestMarkerTimes.keySet());
        // Read the log end again, because a marker may have been written after the lag was computed.
        var endOffsets = OffsetQuery.END.send(leaders, oldestMarkerTimes.keySet());
        oldestMarkerTimes.keySet().forEach(partition -> {
            Tail tail = Objects.requireNonNull(tailsToCheck.get(partition));
            if (endOffsets.get(partition).get() instanceof Observed.Present<Long> end
                    && offsetsAtMarkerTime.get(partition).get() instanceof Observed.Present<Long> first) {
                holdsOnlyMarkers.put(
                        tail, first.content() == tail.commit() && end.content() == tail.commit() + tail.lag());
            }
        });
    }

    private ConsumerGroup withoutMarkerLag(ConsumerGroup group) {
        List<Tail> markerTails = candidateTails(group).stream()
                .filter(tail -> holdsOnlyMarkers.getOrDefault(tail, false))
                .toList();
        if (markerTails.isEmpty()) {
            return group;
        }
        Map<TopicPartition, GroupPartition> all =
                new HashMap<>(group.partitions().orElse(Map.of()));
        markerTails.forEach(tail -> all.computeIfPresent(
                tail.partition(),
                (partition, position) -> new GroupPartition(position.commit(), new PartitionLag.Lag(0))));
        return new ConsumerGroup(
                group.groupId(),
                group.type(),
                group.phase(),
                group.members(),
                Observed.of(all, group.partitions().gaps()),
                group.assignedTopics());
    }
}
