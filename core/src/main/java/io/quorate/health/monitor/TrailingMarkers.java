// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.health.group.internal.LogEvidence;
import io.quorate.health.monitor.TailProofs.Content;
import io.quorate.health.monitor.TailProofs.Tail;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Decides whether a small lag that stays is transaction markers or records. Markers have offsets but are not delivered as records, so a
 * group can have read everything and still stay behind the last marker. {@link AdminSource} passes each background read of the groups
 * through this class. It sets a lag of only markers to zero, and reports a lag of records as evidence of a stall. Without a proof from
 * {@link TailProofs}, the lag stays and is no evidence.
 *
 * <p>A group that keeps committing causes no request. This class is thread-safe, because an interrupted read of the groups may overlap the
 * next one.
 */
final class TrailingMarkers {
    /** The largest lag that is checked. */
    private static final int MAX_MARKERS = 100;

    /** The most tails that are checked after one read of the groups. It also limits the verdicts that are kept for vanished tails. */
    private static final int MAX_CHECKS_PER_READ = 1000;

    /** The reads with an unchanged commit until a check, which must precede the third read, at which a group would be STOPPED. */
    private static final int READS_WITHOUT_MEMBERS = 2;

    /** The same for a group with members, which can be STALLED at the ninth read. */
    private static final int READS_WITH_MEMBERS = 7;

    /** For how many reads a check that found no records spares the partition: an hour with the monitor's default. */
    private static final int READS_UNTIL_NEXT_SEARCH = 360;

    private record Reader(String groupId, TopicPartition partition) {}

    /**
     * What waits for a group in one partition, and for how many reads something has waited from the same offset.
     *
     * @param mayAlarm whether the group may get an alarming status without a check, because it has no members or the log has grown since
     *     its commit
     */
    private record Wait(Tail tail, int reads, boolean hasMembers, boolean mayAlarm) {
        boolean isDue() {
            return tail.length() <= MAX_MARKERS && reads >= (hasMembers ? READS_WITH_MEMBERS : READS_WITHOUT_MEMBERS);
        }
    }

    private record Evidence(
            Map<String, Uuid> topicIds,
            Map<String, Map<TopicPartition, UncommittedLog>> logs,
            Set<Reader> behindRecords)
            implements LogEvidence {
        @Override
        public Optional<UncommittedLog> uncommittedLog(String groupId, TopicPartition partition) {
            return Optional.ofNullable(logs.getOrDefault(groupId, Map.of()).get(partition));
        }

        @Override
        public boolean hasWaitingRecords(String groupId, TopicPartition partition) {
            return !behindRecords.isEmpty() && behindRecords.contains(new Reader(groupId, partition));
        }
    }

    private final Map<Tail, Content> contents = new HashMap<>();
    private Map<Reader, Wait> waits = Map.of();
    private Map<String, ConsumerGroup> previousGroups = Map.of();
    private long readCount;

    /** For each recently checked tail in which no records were found, the number of that read. */
    private final Map<Tail, Long> searchedInVainAt = new HashMap<>();

    /** The groups that have had a commit since they last had no members. A recreated topic can take all of a group's commits with it. */
    private final Set<String> committingGroups = new HashSet<>();

    /**
     * Checks the tails that are due, and returns the groups without their lag of markers, together with the evidence. A tail that has a
     * verdict is not checked again.
     *
     * @param logs by group id, the logs of the partitions without a commit
     * @param prover finds the contents of tails; not called if none is due
     */
    synchronized GroupRead examine(
            Observed<Map<String, ConsumerGroup>> groups,
            Map<String, Uuid> topicIds,
            Map<String, Map<TopicPartition, UncommittedLog>> logs,
            Function<Map<TopicPartition, Tail>, Map<Tail, Content>> prover) {
        Set<Reader> behindRecords = new HashSet<>();
        Evidence evidence = new Evidence(topicIds, logs, behindRecords);
        Map<String, ConsumerGroup> byId = groups.orElse(Map.of());
        Map<Reader, Wait> current = new HashMap<>();
        byId.values().forEach(group -> addWaits(group, evidence, current));
        // A group whose commits this read has missed keeps its count, or its check would come after the alarm.
        waits.forEach((reader, wait) -> {
            ConsumerGroup group = byId.get(reader.groupId());
            if (group == null ? groups.value().isEmpty() : isUnread(group, reader.partition())) {
                current.put(reader, wait);
            }
        });
        waits = current;
        previousGroups = byId;
        if (groups.value().isPresent()) {
            committingGroups.retainAll(byId.keySet());
        }
        if (byId.isEmpty()) {
            return new GroupRead(groups, evidence);
        }
        checkDueTails(prover);
        Map<String, Set<TopicPartition>> behindMarkers = new HashMap<>();
        waits.forEach((reader, wait) -> {
            Content content = contents.get(wait.tail());
            if (content == Content.ONLY_MARKERS) {
                behindMarkers
                        .computeIfAbsent(reader.groupId(), _ -> new HashSet<>())
                        .add(reader.partition());
            } else if (content == Content.RECORDS && wait.hasMembers()) {
                behindRecords.add(reader);
            }
        });
        Map<String, ConsumerGroup> result = new HashMap<>(byId);
        behindMarkers.forEach(
                (id, partitions) -> result.computeIfPresent(id, (_, group) -> withoutLagIn(partitions, group)));
        return new GroupRead(Observed.of(result, groups.gaps()), evidence);
    }

    private static boolean isUnread(ConsumerGroup group, TopicPartition partition) {
        GroupPartition position = group.partitions().orElse(Map.of()).get(partition);
        return position == null ? !group.partitions().isComplete() : position.lag() instanceof PartitionLag.EndUnknown;
    }

    private void addWaits(ConsumerGroup group, LogEvidence evidence, Map<Reader, Wait> current) {
        // Share groups are left out, because their lag is not the distance to the log end. The type is compared by
        // name, because old kafka-clients do not have that constant.
        if (group.type().name().equals("SHARE")) {
            return;
        }
        boolean hasMembers = group.members().orElse(1) > 0;
        Map<TopicPartition, GroupPartition> positions = group.partitions().orElse(Map.of());
        boolean commits =
                positions.values().stream().anyMatch(one -> one.commit().isPresent());
        positions.forEach((partition, position) -> {
            Reader reader = new Reader(group.groupId(), partition);
            Uuid topicId = evidence.topicIds().getOrDefault(partition.topic(), Uuid.ZERO_UUID);
            Optional<Wait> previous = Optional.ofNullable(waits.get(reader))
                    .filter(wait -> wait.tail().topicId().equals(topicId));
            Optional<Tail> found = Optional.empty();
            if (position.lag() instanceof PartitionLag.Lag lag && lag.offsets() > 0 && lag.offsets() <= MAX_MARKERS) {
                found = position.commit().map(commit -> new Tail(partition, topicId, commit.offset(), lag.offsets()));
            } else if (position.lag() instanceof PartitionLag.NoCommit
                    && (commits || committingGroups.contains(group.groupId()))) {
                found = evidence.uncommittedLog(group.groupId(), partition)
                        .filter(UncommittedLog::assigned)
                        .map(log -> tailSinceFirstRead(log, topicId, previous));
            }
            found.ifPresent(tail -> {
                int earlierReads = previous.filter(wait -> continuesWait(wait.tail(), tail, hasMembers))
                        .map(Wait::reads)
                        .orElse(0);
                int reads = tail.length() == 0 ? 0 : Math.min(READS_WITH_MEMBERS, earlierReads + 1);
                boolean mayAlarm = !hasMembers
                        || (earlierReads > 0 && previous.orElseThrow().mayAlarm())
                        || mayHaveGrownSinceCommit(reader, position);
                current.put(reader, new Wait(tail, reads, hasMembers, mayAlarm));
            });
        });
        if (commits) {
            committingGroups.add(group.groupId());
        } else if (!hasMembers) {
            committingGroups.remove(group.groupId());
        }
    }

    /**
     * Whether the reads of the earlier tail count for the current one. A job without members commits only at checkpoints, so a tail that
     * grows between them is normal. It is checked once it stops growing, or if it held only markers before.
     */
    private boolean continuesWait(Tail earlier, Tail current, boolean hasMembers) {
        return earlier.from() == current.from()
                && (hasMembers || earlier.equals(current) || contents.get(earlier) == Content.ONLY_MARKERS);
    }

    private boolean mayHaveGrownSinceCommit(Reader reader, GroupPartition position) {
        return Optional.ofNullable(previousGroups.get(reader.groupId()))
                .map(group -> group.partitions().orElse(Map.of()).get(reader.partition()))
                .map(before -> offsetOf(before).equals(offsetOf(position))
                        && !before.lag().equals(position.lag()))
                .orElse(true);
    }

    private static Optional<Long> offsetOf(GroupPartition position) {
        return position.commit().map(CommittedOffset::offset);
    }

    /** Without a commit, only what was written since the first read is known to wait. */
    private static Tail tailSinceFirstRead(UncommittedLog log, Uuid topicId, Optional<Wait> previous) {
        long from = previous.map(wait -> wait.tail().from())
                .filter(first -> first < log.end() && !log.isEmpty())
                .orElse(log.end());
        return new Tail(log.partition(), topicId, from, log.end() - from);
    }

    private void checkDueTails(Function<Map<TopicPartition, Tail>, Map<Tail, Content>> prover) {
        // Drop the verdicts of vanished tails only when the verdicts outnumber the present tails by more than the
        // limit of checks. A read that misses a group must not discard the proofs for that group, which cannot be
        // repeated once the producers have expired.
        if (contents.size() > waits.size() + MAX_CHECKS_PER_READ) {
            contents.keySet().retainAll(waits.values().stream().map(Wait::tail).collect(Collectors.toSet()));
        }
        // A healthy consumer of a transactional topic stops behind a new marker after each burst. Do not search for
        // records each time.
        readCount++;
        searchedInVainAt.values().removeIf(read -> readCount - read > READS_UNTIL_NEXT_SEARCH);
        Map<TopicPartition, Uuid> spared = new HashMap<>();
        searchedInVainAt.keySet().forEach(tail -> spared.put(tail.partition(), tail.topicId()));
        // Check the smallest lags first, and at most one tail of each partition. The others wait for a later read.
        Map<TopicPartition, Tail> tailsToCheck = new HashMap<>();
        waits.values().stream()
                .filter(wait -> wait.isDue() && !contents.containsKey(wait.tail()))
                .filter(wait -> wait.mayAlarm()
                        || !wait.tail().topicId().equals(spared.get(wait.tail().partition())))
                .map(Wait::tail)
                .distinct()
                .sorted(Comparator.comparingLong(Tail::length))
                .limit(MAX_CHECKS_PER_READ)
                .forEach(tail -> tailsToCheck.putIfAbsent(tail.partition(), tail));
        if (!tailsToCheck.isEmpty()) {
            prover.apply(tailsToCheck).forEach((tail, content) -> {
                contents.put(tail, content);
                if (content != Content.RECORDS) {
                    searchedInVainAt.put(tail, readCount);
                }
            });
        }
    }

    private static ConsumerGroup withoutLagIn(Set<TopicPartition> partitions, ConsumerGroup group) {
        Map<TopicPartition, GroupPartition> all =
                new HashMap<>(group.partitions().orElse(Map.of()));
        all.replaceAll(
                (partition, position) -> partitions.contains(partition) && position.lag() instanceof PartitionLag.Lag
                        ? new GroupPartition(position.commit(), new PartitionLag.Lag(0))
                        : position);
        return new ConsumerGroup(
                group.groupId(),
                group.type(),
                group.phase(),
                group.members(),
                group.partitions().map(_ -> all),
                group.assignedTopics());
    }
}
