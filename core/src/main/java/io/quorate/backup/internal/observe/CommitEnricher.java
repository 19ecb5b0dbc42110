// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.GroupBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.internal.observe.RecordTimes.Position;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds two facts to each committed offset that {@link ClusterExport} saves: the offset range of its log, and the record timestamp from
 * which a restore can find the position in another log.
 */
final class CommitEnricher {
    private final LogOffsets logs;
    private final RecordTimes times;
    private final MarkerTimes markers;
    private final Instant deadline;
    private final boolean mayHaveMarkers;

    CommitEnricher(
            LeaderCalls leaders,
            RecordWindows windows,
            Duration patience,
            Predicate<String> isTiered,
            boolean mayHaveMarkers) {
        this.mayHaveMarkers = mayHaveMarkers;
        this.logs = new LogOffsets(leaders);
        this.times = new RecordTimes(logs, windows.time(), patience, isTiered);
        this.markers = new MarkerTimes(leaders, windows);
        this.deadline = windows.time().now().plus(patience);
    }

    /** Returns the groups with log ranges and timestamps. {@code rereadGroups} reads the groups with the given ids once more. */
    Observed<Map<String, GroupBackup>> addRangesAndTimes(
            Observed<Map<String, GroupBackup>> groups, Function<Set<String>, Map<String, GroupBackup>> rereadGroups) {
        if (groups.value().isEmpty()) {
            return groups;
        }
        Map<String, GroupBackup> all = new TreeMap<>(groups.value().get());
        var ranges = readLogRanges(all.values());
        Map<TopicPartition, LogRange> firstRanges = known(ranges);
        // An offset below the log start may be stale: the group may have committed again and purged the log between
        // the two reads. Such groups are read again, so that their offsets are read after the log start and before the
        // log end.
        Map<String, GroupBackup> suspects = new HashMap<>(all);
        suspects.values()
                .removeIf(group -> positions(List.of(group)).stream().noneMatch(position -> {
                    LogRange log = firstRanges.get(position.partition());
                    return log != null && position.offset() < log.start();
                }));
        if (!suspects.isEmpty()) {
            Map<String, GroupBackup> later = new HashMap<>(rereadGroups.apply(suspects.keySet()));
            later.values().removeIf(group -> !group.offsets().isComplete());
            all.putAll(later);
            var laterRanges = readLogRanges(later.values());
            ranges.putAll(laterRanges);
            known(laterRanges)
                    .forEach((partition, log) -> ranges.put(
                            partition,
                            Observed.present(new LogRange(
                                    firstRanges.getOrDefault(partition, log).start(), log.end()))));
        }
        var found = times.findTimes(positions(all.values()), known(ranges));
        Map<Position, Instant> saved = new HashMap<>();
        found.forEach((position, time) -> time.orElse(Optional.empty()).ifPresent(at -> saved.put(position, at)));
        Set<String> readable =
                markers.windows().readableTopics(saved.keySet().stream().map(Position::partition));
        found.putAll(markers.replaceMarkerTimes(saved, known(ranges), readable, deadline));
        all.replaceAll((id, group) ->
                withRangesAndTimes(group, ranges, found, topic -> mayHaveMarkers && !readable.contains(topic)));
        return Observed.of(all, groups.gaps());
    }

    private static Set<Position> positions(Collection<GroupBackup> groups) {
        Set<Position> positions = new HashSet<>();
        groups.forEach(group -> group.commits()
                .orElse(Map.of())
                .forEach((partition, commit) -> positions.add(new Position(partition, commit.offset()))));
        return positions;
    }

    private Map<TopicPartition, Observed<LogRange>> readLogRanges(Collection<GroupBackup> groups) {
        return logs.ranges(positions(groups).stream().map(Position::partition).collect(Collectors.toSet()));
    }

    private static Map<TopicPartition, LogRange> known(Map<TopicPartition, Observed<LogRange>> ranges) {
        Map<TopicPartition, LogRange> known = new HashMap<>();
        ranges.forEach((partition, range) -> range.value().ifPresent(log -> known.put(partition, log)));
        return known;
    }

    private static GroupBackup withRangesAndTimes(
            GroupBackup group,
            Map<TopicPartition, Observed<LogRange>> ranges,
            Map<Position, Observed<Optional<Instant>>> times,
            Predicate<String> hasUncheckedTimes) {
        if (group.offsets().value().isEmpty()) {
            return group;
        }
        List<Gap> gaps = new ArrayList<>(group.offsets().gaps());
        Map<TopicPartition, OffsetBackup> offsets = new HashMap<>();
        group.offsets().value().get().forEach((partition, offset) -> {
            Observed<LogRange> log = Objects.requireNonNull(ranges.get(partition));
            Observed<Optional<Instant>> time = Objects.requireNonNull(
                    times.get(new Position(partition, offset.commit().offset())));
            gaps.addAll(log.gaps());
            gaps.addAll(time.gaps());
            offsets.put(
                    partition,
                    new OffsetBackup(
                            offset.commit(),
                            time.orElse(Optional.empty()),
                            log.value(),
                            hasUncheckedTimes.test(partition.topic())));
        });
        return new GroupBackup(
                group.typeName(),
                group.phase(),
                Observed.of(offsets, gaps.stream().distinct().toList()));
    }
}
