// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.planning.StoredPlanJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What a deletion plan remembers of each log besides its offsets, to recognize new records that the offsets do not reveal. The marks are
 * stored as optional fields of the plan's cuts, and are not facts. A partition without a mark is judged by its offsets alone.
 *
 * @param leaderEpochs for a deletion of records, the leader epoch at planning time; no planned record has a later one
 * @param highestTimestamps for the deletion of a topic, the highest record timestamp at planning time, or {@link #HIDDEN}
 */
record DeletionLogMarks(Map<TopicPartition, Integer> leaderEpochs, Map<TopicPartition, Long> highestTimestamps) {
    static final DeletionLogMarks NONE = new DeletionLogMarks(Map.of(), Map.of());

    /**
     * The highest timestamp of a partition below min ISR that has records, but reports none with a timestamp. Kafka answers so if the record
     * with the highest timestamp is beyond the high watermark, which does not advance below min ISR.
     */
    static final long HIDDEN = -1;

    DeletionLogMarks {
        leaderEpochs = Map.copyOf(leaderEpochs);
        highestTimestamps = Map.copyOf(highestTimestamps);
    }

    /** Returns whether later marks show a write. A lower timestamp does not, because retention or compaction may have removed a record. */
    boolean hasWritesUntil(DeletionLogMarks later) {
        return highestTimestamps.entrySet().stream().anyMatch(planned -> {
            long now = later.highestTimestamps.getOrDefault(planned.getKey(), planned.getValue());
            return planned.getValue() != HIDDEN && (now == HIDDEN || now > planned.getValue());
        });
    }

    JsonObject addTo(JsonObject cut, TopicPartition partition) {
        Optional.ofNullable(leaderEpochs.get(partition)).ifPresent(epoch -> cut.put("leaderEpoch", epoch));
        Optional.ofNullable(highestTimestamps.get(partition)).ifPresent(time -> cut.put("highestTimestamp", time));
        return cut;
    }

    static DeletionLogMarks read(StoredPlanJson json) {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        Map<TopicPartition, Long> timestamps = new HashMap<>();
        var _ = json.list("cuts", TopicPartition.class, cut -> {
            TopicPartition partition = StoredPlanJson.toPartition(cut);
            cut.optional("leaderEpoch", field -> field.integer()).ifPresent(epoch -> epochs.put(partition, epoch));
            cut.optional("highestTimestamp", field -> field.number())
                    .ifPresent(time -> timestamps.put(partition, time));
            return partition;
        });
        return new DeletionLogMarks(epochs, timestamps);
    }
}
