// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.records.RecordQuery;
import io.quorate.records.Records;
import io.quorate.time.Time;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Reads the timestamps of committed records in short ranges of offsets. {@code records} is null without client settings. */
record RecordWindows(AdminCalls calls, @Nullable Records records, Time time) {
    /** The offsets from {@code from} to before {@code end}. */
    record Window(TopicPartition partition, long from, long end) {}

    /** Brokers log a denied fetch, but not this question. */
    Set<String> readable(Stream<TopicPartition> partitions) {
        Set<String> topics = new HashSet<>();
        if (records != null) {
            calls.topics()
                    .authorizedOperations(
                            partitions.map(TopicPartition::topic).distinct().toList())
                    .forEach((topic, reply) -> {
                        if (reply.observed(topic).orElse(Set.of()).contains(AclOperation.READ)) {
                            topics.add(topic);
                        }
                    });
        }
        return topics;
    }

    /** Passes on the timestamps of each window, by offset. Leaves out a window that cannot be read before the deadline. */
    <K> void read(Map<K, Window> windows, Instant deadline, BiConsumer<K, NavigableMap<Long, Long>> action) {
        Map<String, Map<K, Window>> topics = new TreeMap<>();
        windows.forEach(
                (key, window) -> topics.computeIfAbsent(window.partition().topic(), any -> new HashMap<>())
                        .put(key, window));
        topics.forEach((topic, open) -> {
            while (!open.isEmpty() && time.now().isBefore(deadline)) {
                // A consumer is at one place in each partition.
                Map<Integer, Window> layer = new HashMap<>();
                open.values()
                        .forEach(window -> layer.putIfAbsent(window.partition().partition(), window));
                var found = read(topic, layer);
                open.forEach((key, window) ->
                        Optional.ofNullable(found.get(window)).ifPresent(times -> action.accept(key, times)));
                open.values().removeAll(Set.copyOf(layer.values()));
            }
        });
    }

    private Map<Window, NavigableMap<Long, Long>> read(String topic, Map<Integer, Window> layer) {
        Map<Integer, Long> starts = new HashMap<>();
        Map<Integer, Long> ends = new HashMap<>();
        Map<Window, NavigableMap<Long, Long>> found = new HashMap<>();
        layer.forEach((number, window) -> {
            starts.put(number, window.from());
            ends.put(number, window.end());
            found.put(window, new TreeMap<>());
        });
        var query = RecordQuery.bytes(topic)
                .partitions(layer.keySet())
                .fromOffsets(starts)
                .untilOffsets(ends);
        try {
            var result = Objects.requireNonNull(records)
                    .forEach(query.allowPartial(), one -> Objects.requireNonNull(found.get(layer.get(one.partition())))
                            .put(one.offset(), one.timestamp()));
            found.values().removeIf(times -> times.isEmpty() && !result.gaps().isEmpty());
            return found;
        } catch (IllegalArgumentException e) { // settings that only a consumer refuses
            return Map.of();
        }
    }
}
