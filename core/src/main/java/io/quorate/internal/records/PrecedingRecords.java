// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.records;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.records.RecordQuery;
import io.quorate.records.Records;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the timestamp of the record before an offset, to confirm an offset that was looked up by time. Used to change a group's offsets and
 * to delete records. {@code records} is null if there are no client settings for a consumer.
 */
public record PrecedingRecords(@Nullable Records records) {
    /** The timestamp of the last record before each offset, or 0 if there is none. The gap is {@code NOT_ASKED} without the means to read. */
    public Map<TopicPartition, Observed<Long>> timestamps(Map<TopicPartition, Long> offsets) {
        Map<String, Map<Integer, Long>> topics = new HashMap<>();
        offsets.forEach((key, offset) ->
                topics.computeIfAbsent(key.topic(), _ -> new HashMap<>()).put(key.partition(), offset));
        Map<TopicPartition, Observed<Long>> all = new HashMap<>();
        topics.forEach((topic, ends) -> {
            Map<Integer, Long> found = new HashMap<>();
            Gap gap = read(topic, ends, found);
            ends.keySet()
                    .forEach(number -> all.put(
                            new TopicPartition(topic, number),
                            found.containsKey(number)
                                    ? Observed.present(found.get(number))
                                    : Observed.unavailable(gap)));
        });
        return all;
    }

    /** Returns the gap of the partitions that it does not add to {@code found}. */
    private Gap read(String topic, Map<Integer, Long> ends, Map<Integer, Long> found) {
        String subject = "records of " + topic;
        try {
            // The gap is made even if every partition was found; the caller then does not use it.
            return records != null && read(records, topic, ends, found)
                    ? new Gap(subject, Gap.Category.FAILED, "the read was incomplete")
                    : new Gap(subject, Gap.Category.NOT_ASKED, "needs Quorate.connect and READ on the topic");
        } catch (IllegalArgumentException e) { // settings that only a consumer refuses
            return new Gap(subject, Gap.Category.NOT_ASKED, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Adds the timestamps to {@code found}, and returns false if the read was denied. It first reads the last two offsets of all
     * partitions. A partition that was not read to its end is left out. One that has no record there is searched further back.
     */
    private static boolean read(Records records, String topic, Map<Integer, Long> ends, Map<Integer, Long> found) {
        var query =
                RecordQuery.bytes(topic).untilOffsets(ends).includeUncommitted().allowPartial();
        // One consumer for all partitions. Two offsets, because the last may be a transaction marker.
        Map<Integer, Long> starts = new HashMap<>(ends);
        starts.replaceAll((number, end) -> Math.max(0, end - 2));
        var near = records.forEach(
                query.partitions(ends.keySet()).fromOffsets(starts),
                one -> found.put(one.partition(), one.timestamp()));
        ends.forEach((number, end) -> {
            if (near.nextOffsets().getOrDefault(number, -1L) < end) {
                found.remove(number);
            } else if (!found.containsKey(number)) {
                var far = records.last(query.partitions(Set.of(number)), 1);
                if (far.isSuccess()) {
                    found.put(
                            number,
                            far.count() == 0 ? 0 : far.records().getFirst().timestamp());
                }
            }
        });
        return near.gaps().stream().noneMatch(gap -> gap.category() == Gap.Category.DENIED);
    }
}
