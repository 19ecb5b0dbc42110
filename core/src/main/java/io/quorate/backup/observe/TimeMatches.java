// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.observe.RecordWindows.Window;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    Map<PartitionTime, Observed<Long>> find(
            LogOffsets logs,
            Map<TopicPartition, List<OffsetBackup>> offsets,
            Map<TopicPartition, Observed<LogRange>> ranges) {
        Map<PartitionTime, List<OffsetBackup>> saved = new HashMap<>();
        offsets.forEach((partition, all) -> all.forEach(offset -> offset.recordTime()
                .ifPresent(at -> saved.computeIfAbsent(new PartitionTime(partition, at), _ -> new ArrayList<>())
                        .add(offset))));
        Map<PartitionTime, Observed<Long>> answers = new HashMap<>();
        Map<PartitionTime, Window> unmatched = new HashMap<>();
        Map<String, String> signs = new HashMap<>();
        Set<PartitionTime> times = new HashSet<>(saved.keySet());
        // In a copy with new timestamps, the planner also needs the first record that arrived after the backup began.
        saved.keySet().stream()
                .map(PartitionTime::partition)
                .filter(partition ->
                        EffectiveConfigs.of(target, partition.topic()).usesLogAppendTime())
                .forEach(partition -> times.add(new PartitionTime(partition, backup.observedAt())));
        logs.atTimes(times).forEach((at, answer) -> {
            LogOffsets.Found first = answer.orElse(new LogOffsets.Found(-1, -1));
            answers.put(
                    at,
                    answer.isComplete()
                            ? Observed.present(first.offset())
                            : Observed.unavailable(answer.gaps().getFirst()));
            LogRange log =
                    Objects.requireNonNull(ranges.get(at.partition())).value().orElse(null);
            String topic = at.partition().topic();
            // There is nothing to check if the log is unknown, the lookup found no record or the very first one, or
            // brokers assign the timestamps.
            if (log == null || first.offset() <= log.start() || hasBrokerTimes(topic)) {
                return;
            }
            if (first.timestamp() != RecordTime.clampedMillis(at.time())) {
                unmatched.put(at, new Window(at.partition(), first.offset() - 1, first.offset() + REACH));
            } else if (!EffectiveConfigs.of(target, topic).compacts()
                    && saved.getOrDefault(at, List.of()).stream()
                            .anyMatch(one -> countsIndicateSkip(first.offset(), log, one))) {
                signs.put(topic, "has more records before a saved time than the original had, and fewer after it");
            }
        });
        findUnexplainedMismatches(unmatched, answers)
                .forEach(at ->
                        signs.put(at.partition().topic(), "has no record near a saved position with exactly its time"));
        answers.replaceAll((at, answer) -> {
            String topic = at.partition().topic();
            return signs.containsKey(topic)
                    ? withDoubtGap(at, answer, Gap.Category.FAILED, "topic " + topic + " " + signs.get(topic))
                    : answer;
        });
        return answers;
    }

    /**
     * Reads the records near each lookup that had no exact match, and returns the lookups that still have no harmless explanation. One
     * explanation is that a record with the exact timestamp follows a newer record. The other is that the lookup leads into a hole of a
     * compacted log; its entry in {@code answers} then gets a {@code VANISHED} gap.
     */
    private Set<PartitionTime> findUnexplainedMismatches(
            Map<PartitionTime, Window> unmatched, Map<PartitionTime, Observed<Long>> answers) {
        Set<PartitionTime> unexplained = new HashSet<>(unmatched.keySet());
        Set<String> readable = windows.readableTopics(unexplained.stream().map(PartitionTime::partition));
        unmatched.keySet().removeIf(at -> !readable.contains(at.partition().topic()));
        windows.read(unmatched, windows.time().now().plus(PATIENCE), (at, times) -> {
            Observed<Long> answer = Objects.requireNonNull(answers.get(at));
            if (times.containsValue(RecordTime.clampedMillis(at.time()))) {
                unexplained.remove(at);
            } else if (EffectiveConfigs.of(target, at.partition().topic()).compacts()
                    && !times.isEmpty()
                    // The window starts one offset before the found record, so this means a hole right before that
                    // record.
                    && times.firstKey() >= answer.orElseThrow()) {
                unexplained.remove(at);
                answers.put(
                        at,
                        withDoubtGap(
                                at,
                                answer,
                                Gap.Category.VANISHED,
                                "compaction has removed the records that could confirm it"));
            }
        });
        return unexplained;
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

    private static Observed<Long> withDoubtGap(
            PartitionTime at, Observed<Long> answer, Gap.Category kind, String sign) {
        Gap gap = new Gap(
                new Subject.Part("record of " + at.time(), "in", new Subject.Partition(at.partition())), kind, sign);
        return Observations.withOnlyGaps(answer, List.of(gap));
    }

    /** A record that follows a marker gets a later time from the brokers of either cluster. */
    private boolean hasBrokerTimes(String topic) {
        ConfigBackup saved = backup.configs(ConfigScope.TOPIC).orElse(Map.of()).getOrDefault(topic, ConfigBackup.NONE);
        return EffectiveConfigs.of(target, topic).usesLogAppendTime()
                || EffectiveConfigs.of(saved.values()).usesLogAppendTime();
    }
}
