// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.internal.observe.LogOffsets.Found;
import io.quorate.backup.internal.observe.RecordWindows.Window;
import io.quorate.backup.plan.PartitionTime;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.topic.RecordTime;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * For a restore by timestamp, looks up the backup's timestamps at the target, and adds a gap to each resulting offset that may skip
 * unconsumed records. That can happen if the saved timestamp is that of a transaction marker. A backup does not say whether it is, so this
 * class looks for two signs in the copy: no nearby record has exactly that timestamp, or the record counts indicate a skip. A record can
 * have a marker's timestamp by chance, so one sign puts all timestamps of its topic in doubt.
 */
record TimeMatches(ClusterBackup backup, ClusterState target, RecordWindows windows) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int REACH = 4096;

    /** Why the result of a lookup is in doubt. If a topic has both signs of a marker, the later constant describes it. */
    private enum Doubt {
        /** This is no sign of a marker, so it concerns only its own lookup. */
        HOLE_IN_COMPACTED_LOG("compaction has removed the records that could confirm it"),
        COUNTS_INDICATE_SKIP("has more records before a saved time than the original had, and fewer after it"),
        NO_EXACT_MATCH("has no record near a saved position with exactly its time");

        private final String text;

        Doubt(String text) {
            this.text = text;
        }

        Gap toGap(PartitionTime at) {
            Subject subject = new Subject.Part("record of " + at.time(), "in", new Subject.Partition(at.partition()));
            return this == HOLE_IN_COMPACTED_LOG
                    ? new Gap(subject, Gap.Category.VANISHED, text)
                    : new Gap(
                            subject,
                            Gap.Category.FAILED,
                            "topic " + at.partition().topic() + " " + text);
        }
    }

    Map<PartitionTime, Observed<Long>> find(
            LogOffsets logs,
            Map<TopicPartition, List<OffsetBackup>> offsets,
            Map<TopicPartition, Observed<LogRange>> ranges) {
        Map<PartitionTime, List<OffsetBackup>> saved = new HashMap<>();
        offsets.forEach((partition, all) -> all.forEach(offset -> offset.recordTime()
                .ifPresent(at -> saved.computeIfAbsent(new PartitionTime(partition, at), _ -> new ArrayList<>())
                        .add(offset))));
        Map<PartitionTime, Observed<Found>> lookups = logs.atTimes(withTimeOfBackup(saved.keySet()));
        Map<PartitionTime, Doubt> doubts = new HashMap<>();
        lookups.forEach((at, lookup) -> Objects.requireNonNull(ranges.get(at.partition()))
                .value()
                .flatMap(log ->
                        lookup.value().flatMap(first -> findDoubt(at, first, log, saved.getOrDefault(at, List.of()))))
                .ifPresent(doubt -> doubts.put(at, doubt)));
        explainMismatches(doubts, lookups);
        return withGapsForDoubts(lookups, doubts);
    }

    /** In a copy with new timestamps, the planner also needs the first record that arrived after the backup began. */
    private Set<PartitionTime> withTimeOfBackup(Set<PartitionTime> saved) {
        Set<PartitionTime> times = new HashSet<>(saved);
        saved.stream()
                .map(PartitionTime::partition)
                .filter(partition ->
                        EffectiveConfigs.of(target, partition.topic()).usesLogAppendTime())
                .forEach(partition -> times.add(new PartitionTime(partition, backup.observedAt())));
        return times;
    }

    private Optional<Doubt> findDoubt(PartitionTime at, Found first, LogRange log, List<OffsetBackup> saved) {
        // There is nothing to check if the lookup found no record or the very first one, or brokers assign the
        // timestamps.
        if (first.offset() <= log.start() || hasBrokerTimes(at.partition().topic())) {
            return Optional.empty();
        }
        if (first.timestamp() != RecordTime.clampedMillis(at.time())) {
            return Optional.of(Doubt.NO_EXACT_MATCH);
        }
        return !isCompacted(at) && saved.stream().anyMatch(one -> countsIndicateSkip(first.offset(), log, one))
                ? Optional.of(Doubt.COUNTS_INDICATE_SKIP)
                : Optional.empty();
    }

    /**
     * Reads the records near each lookup that had no exact match, and lifts or lessens its doubt if there is a harmless explanation: a
     * record with the exact timestamp follows a newer record, or the lookup leads into a hole of a compacted log.
     */
    private void explainMismatches(Map<PartitionTime, Doubt> doubts, Map<PartitionTime, Observed<Found>> lookups) {
        Map<PartitionTime, Window> unmatched = new HashMap<>();
        doubts.forEach((at, doubt) -> {
            if (doubt == Doubt.NO_EXACT_MATCH) {
                long found =
                        Objects.requireNonNull(lookups.get(at)).orElseThrow().offset();
                unmatched.put(at, new Window(at.partition(), found - 1, found + REACH));
            }
        });
        Set<String> readable =
                windows.readableTopics(unmatched.keySet().stream().map(PartitionTime::partition));
        unmatched.keySet().removeIf(at -> !readable.contains(at.partition().topic()));
        windows.read(unmatched, windows.time().now().plus(PATIENCE), (at, times) -> {
            long offsetBeforeFound = Objects.requireNonNull(unmatched.get(at)).from();
            if (times.containsValue(RecordTime.clampedMillis(at.time()))) {
                doubts.remove(at);
            } else if (isCompacted(at) && !times.isEmpty() && times.firstKey() > offsetBeforeFound) {
                doubts.put(at, Doubt.HOLE_IN_COMPACTED_LOG);
            }
        });
    }

    private static Map<PartitionTime, Observed<Long>> withGapsForDoubts(
            Map<PartitionTime, Observed<Found>> lookups, Map<PartitionTime, Doubt> doubts) {
        Map<String, Doubt> signByTopic = doubts.entrySet().stream()
                .filter(doubt -> doubt.getValue() != Doubt.HOLE_IN_COMPACTED_LOG)
                .collect(Collectors.toMap(
                        doubt -> doubt.getKey().partition().topic(),
                        Map.Entry::getValue,
                        BinaryOperator.maxBy(Comparator.<Doubt>naturalOrder())));
        Map<PartitionTime, Observed<Long>> answers = new HashMap<>();
        lookups.forEach((at, lookup) -> {
            Observed<Long> offset = Observations.flatMap(lookup, first -> Observed.present(first.offset()));
            Doubt doubt = signByTopic.getOrDefault(at.partition().topic(), doubts.get(at));
            answers.put(at, doubt == null ? offset : Observations.withOnlyGaps(offset, List.of(doubt.toGap(at))));
        });
        return answers;
    }

    /**
     * Returns whether the found offset is higher than the saved one, and also has fewer offsets after it than the saved one had. Duplicates
     * alone explain only the first condition, and a mirror's lag only the second.
     */
    private static boolean countsIndicateSkip(long found, LogRange log, OffsetBackup saved) {
        long offset = saved.commit().offset();
        return found > offset
                && saved.log()
                        .filter(was -> log.end() - found < was.end() - offset)
                        .isPresent();
    }

    private boolean isCompacted(PartitionTime at) {
        return EffectiveConfigs.of(target, at.partition().topic()).compacts();
    }

    /** A record that follows a marker gets a later time from the brokers of either cluster. */
    private boolean hasBrokerTimes(String topic) {
        ConfigBackup saved = backup.configs(ConfigScope.TOPIC).orElse(Map.of()).getOrDefault(topic, ConfigBackup.NONE);
        return EffectiveConfigs.of(target, topic).usesLogAppendTime()
                || EffectiveConfigs.of(saved.values()).usesLogAppendTime();
    }
}
