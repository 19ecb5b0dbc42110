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
import io.quorate.internal.RecordTime;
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
 * Looks up the times of a backup at the target, and adds a gap to each answer that may lie beyond unread records. A backup does not say
 * whether a time is that of a transaction marker, so the copy has to show it. A record can have a marker's time by chance, so one such
 * sign puts all times of its topic in doubt.
 */
record TimeMatches(ClusterBackup backup, ClusterState target, RecordWindows windows) {
    private static final String TIMESTAMP_TYPE = "message.timestamp.type";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int REACH = 4096;

    Map<PartitionTime, Observed<Long>> find(
            LogOffsets logs,
            Map<TopicPartition, List<OffsetBackup>> offsets,
            Map<TopicPartition, Observed<LogRange>> ranges) {
        Map<PartitionTime, List<OffsetBackup>> saved = new HashMap<>();
        offsets.forEach((partition, all) -> all.forEach(offset -> offset.recordTime()
                .ifPresent(at -> saved.computeIfAbsent(new PartitionTime(partition, at), any -> new ArrayList<>())
                        .add(offset))));
        Map<PartitionTime, Observed<Long>> answers = new HashMap<>();
        Map<PartitionTime, Window> unmatched = new HashMap<>();
        Map<String, String> signs = new HashMap<>();
        logs.atTimes(saved.keySet()).forEach((at, answer) -> {
            LogOffsets.Found first = answer.orElse(new LogOffsets.Found(-1, -1));
            answers.put(
                    at,
                    answer.isComplete()
                            ? Observed.present(first.offset())
                            : Observed.unavailable(answer.gaps().get(0)));
            LogRange log =
                    Objects.requireNonNull(ranges.get(at.partition())).value().orElse(null);
            String topic = at.partition().topic();
            if (log == null || first.offset() <= log.start() || hasBrokerTimes(topic)) {
                return;
            }
            if (first.timestamp() != RecordTime.millis(at.time())) {
                unmatched.put(at, new Window(at.partition(), first.offset() - 1, first.offset() + REACH));
            } else if (!isCompacted(topic)
                    && saved.getOrDefault(at, List.of()).stream().anyMatch(one -> isLater(first.offset(), log, one))) {
                signs.put(topic, "has more records before a saved time than the original had, and fewer after it");
            }
        });
        unexplained(unmatched, answers)
                .forEach(at ->
                        signs.put(at.partition().topic(), "has no record near a saved position with exactly its time"));
        answers.replaceAll((at, answer) -> {
            String topic = at.partition().topic();
            return signs.containsKey(topic)
                    ? doubted(at, answer, Gap.Kind.FAILED, "topic " + topic + " " + signs.get(topic))
                    : answer;
        });
        return answers;
    }

    /** Leaves out the times whose record follows a newer one, and those that lead into a hole of a compacted log. */
    private Set<PartitionTime> unexplained(
            Map<PartitionTime, Window> unmatched, Map<PartitionTime, Observed<Long>> answers) {
        Set<PartitionTime> left = new HashSet<>(unmatched.keySet());
        Set<String> readable = windows.readable(left.stream().map(PartitionTime::partition));
        unmatched.keySet().removeIf(at -> !readable.contains(at.partition().topic()));
        windows.read(unmatched, windows.time().now().plus(PATIENCE), (at, times) -> {
            Observed<Long> answer = Objects.requireNonNull(answers.get(at));
            if (times.containsValue(RecordTime.millis(at.time()))) {
                left.remove(at);
            } else if (isCompacted(at.partition().topic())
                    && !times.isEmpty()
                    && times.firstKey() >= answer.orElseThrow()) {
                left.remove(at);
                answers.put(
                        at,
                        doubted(
                                at,
                                answer,
                                Gap.Kind.VANISHED,
                                "compaction has removed the records that could confirm it"));
            }
        });
        return left;
    }

    /** Duplicates alone explain only the first half, and a mirror's lag only the second. */
    private static boolean isLater(long found, LogRange log, OffsetBackup saved) {
        long offset = saved.commit().offset();
        return found > offset
                && saved.log()
                        .filter(was -> log.end() - found < was.end() - offset)
                        .isPresent();
    }

    private static Observed<Long> doubted(PartitionTime at, Observed<Long> answer, Gap.Kind kind, String sign) {
        Gap gap = new Gap("record of " + at.time() + " in " + at.partition(), kind, sign);
        return answer.value().map(offset -> Observed.of(offset, List.of(gap))).orElse(answer);
    }

    /** A record that follows a marker gets a later time from the brokers of either cluster. */
    private boolean hasBrokerTimes(String topic) {
        ConfigBackup saved = backup.configs(ConfigScope.TOPIC).orElse(Map.of()).get(topic);
        return config(topic, TIMESTAMP_TYPE).equals("LogAppendTime")
                || (saved != null && "LogAppendTime".equals(saved.values().get(TIMESTAMP_TYPE)));
    }

    private boolean isCompacted(String topic) {
        return config(topic, "cleanup.policy").contains("compact");
    }

    private String config(String topic, String key) {
        var configs = target.topicConfigs().orElse(Map.of()).get(topic);
        return configs == null ? "" : configs.value(key).orElse("");
    }
}
