// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.topic.ByPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Reads the start and end offsets of partitions for {@link CutoverObserver}. */
final class LogReader {
    private final AdminCalls calls;
    private final List<TopicPartition> partitions;

    LogReader(AdminCalls calls, Set<TopicPartition> partitions) {
        this.calls = calls;
        this.partitions = partitions.stream().sorted(ByPartition.ORDER).toList();
    }

    Observed<Map<TopicPartition, Long>> ends() {
        return offsets(OffsetQuery.END);
    }

    Observed<Map<TopicPartition, Long>> starts() {
        return offsets(OffsetQuery.START);
    }

    /**
     * Reads the end offsets a second time, and the last record of each log. Leaves out a partition if its start or either end is unknown.
     */
    Observed<Map<TopicPartition, SeenLog>> readLogsWithSecondEnds(
            Observed<Map<TopicPartition, Long>> before,
            Observed<Map<TopicPartition, Long>> starts,
            RecordReader records) {
        Observed<Map<TopicPartition, Long>> ends = ends();
        List<Gap> gaps = new ArrayList<>(before.gaps());
        gaps.addAll(starts.gaps());
        gaps.addAll(ends.gaps());

        Map<TopicPartition, RecordReader.Range> ranges = new HashMap<>();
        for (TopicPartition partition : partitions) {
            @Nullable Long start = starts.orElse(Map.of()).get(partition);
            @Nullable Long end = ends.orElse(Map.of()).get(partition);
            if (start != null && end != null && before.orElse(Map.of()).containsKey(partition)) {
                ranges.put(partition, new RecordReader.Range(start, end));
            }
        }
        Map<TopicPartition, Observed<Optional<RecordStamp>>> last = records.readLastRecords(ranges);
        Map<TopicPartition, SeenLog> logs = new HashMap<>();
        before.orElse(Map.of()).forEach((partition, first) -> {
            RecordReader.@Nullable Range range = ranges.get(partition);
            @Nullable Observed<Optional<RecordStamp>> record = last.get(partition);
            if (range != null && record != null) {
                logs.put(partition, new SeenLog(range.from(), first, range.end(), record));
            }
        });
        return Observed.of(logs, gaps);
    }

    private Observed<Map<TopicPartition, Long>> offsets(OffsetQuery question) {
        var asked = question.send(calls.leaders(List.of()), partitions);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        List<Gap> gaps = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Observed<Long> answer = asked.get(partition).get();
            answer.value().ifPresent(offset -> offsets.put(partition, offset));
            gaps.addAll(answer.gaps());
        }
        return Observed.of(offsets, gaps);
    }
}
