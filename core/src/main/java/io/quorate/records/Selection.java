// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link RecordQuery} that do not depend on its types. Never changed once a query holds it. */
final class Selection {
    final String topic;

    @Nullable
    SortedSet<Integer> partitions;

    boolean fromBeginning;

    @Nullable
    Offsets fromOffset;

    /** The partitions that {@link #fromOffset} was given for by number. */
    Set<Integer> startPartitions = Set.of();

    /** The position that {@link #fromOffset} was taken from. It need not have an offset for each partition. */
    @Nullable
    ReadPosition position;

    /** The group whose committed offsets take the place of {@link #fromOffset}. */
    @Nullable
    String group;

    @Nullable
    Offsets untilOffset;

    @Nullable
    Long fromTime;

    @Nullable
    Long untilTime;

    long limit = Long.MAX_VALUE;

    @Nullable
    Long scanLimit;

    IsolationLevel isolation = IsolationLevel.READ_COMMITTED;
    boolean allowPartial;
    boolean allowHeldBack;
    boolean allowReorderedKeys;

    Selection(String topic) {
        if (requireNonNull(topic, "topic").isBlank()) {
            throw new IllegalArgumentException("The topic name is empty");
        }
        this.topic = topic;
    }

    Selection copy() {
        Selection copy = new Selection(topic);
        copy.partitions = partitions;
        copy.fromBeginning = fromBeginning;
        copy.fromOffset = fromOffset;
        copy.startPartitions = startPartitions;
        copy.position = position;
        copy.group = group;
        copy.untilOffset = untilOffset;
        copy.fromTime = fromTime;
        copy.untilTime = untilTime;
        copy.limit = limit;
        copy.scanLimit = scanLimit;
        copy.isolation = isolation;
        copy.allowPartial = allowPartial;
        copy.allowHeldBack = allowHeldBack;
        copy.allowReorderedKeys = allowReorderedKeys;
        return copy;
    }

    /** Forgets the start by offsets, by position or by group, because each of them replaces the others. */
    void clearStartOffsets() {
        fromOffset = null;
        startPartitions = Set.of();
        position = null;
        group = null;
    }

    /** Rejects an end time without end offsets: the follow would continue forever after that time, and drop every record. */
    void requireEndOfFollow() {
        if (untilTime != null && untilOffset == null) {
            throw new IllegalArgumentException("Cannot follow topic " + topic
                    + " with until(time), because a late record can always arrive. Use forEach, or end it with the"
                    + " stop condition.");
        }
    }

    boolean hasStart() {
        return fromBeginning || fromOffset != null || group != null || fromTime != null;
    }

    boolean includesTime(long timestamp) {
        return (fromTime == null || timestamp >= fromTime)
                && (untilTime == null || (timestamp >= 0 && timestamp < untilTime));
    }

    /**
     * Returns the selected partitions of a topic with {@code count} partitions. Throws if the query does not fit the topic or contradicts
     * itself.
     */
    List<TopicPartition> partitionsOf(int count) {
        List<Integer> numbers =
                partitions == null ? IntStream.range(0, count).boxed().toList() : List.copyOf(partitions);
        List<String> problems = new ArrayList<>();
        if (fromTime != null && untilTime != null && fromTime > untilTime) {
            problems.add("the start time is after the end time");
        }
        for (int number : numbers) {
            Optional<Long> from = fromOffset == null || position != null
                    ? firstOffset(number).or(() -> Optional.of(0L))
                    : firstOffset(number);
            Optional<Long> until = untilOffset == null ? Optional.of(Long.MAX_VALUE) : untilOffset.of(number);
            if (number >= count) {
                problems.add("partition " + number + " does not exist (the partition count is " + count + ")");
            } else if (from.isEmpty() || until.isEmpty()) {
                problems.add("partition " + number + " has no " + (from.isEmpty() ? "start" : "end")
                        + " offset (add one, or choose the partitions)");
            } else if (from.get() > until.get()) {
                problems.add(
                        "partition " + number + " starts at offset " + from.get() + ", after its end " + until.get());
            }
        }
        if (partitions == null) {
            // Such offsets are those of another topic.
            new TreeSet<>(startPartitions)
                    .tailSet(count)
                    .forEach(number -> problems.add("partition " + number
                            + " has a start offset but does not exist (the partition count is " + count + ")"));
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Cannot read topic " + topic + ": " + String.join("; ", problems) + ".");
        }
        return numbers.stream().map(number -> new TopicPartition(topic, number)).toList();
    }

    /**
     * Returns the start offsets that the query states, by partition. {@code count} is the topic's partition count, or 0 if it is unknown.
     */
    SortedMap<Integer, Long> statedStarts(int count) {
        SortedMap<Integer, Long> starts = new TreeMap<>();
        Stream<Integer> numbers = partitions == null
                ? Stream.concat(
                        startPartitions.stream(), IntStream.range(0, count).boxed())
                : partitions.stream();
        numbers.forEach(number -> firstOffset(number).ifPresent(offset -> starts.put(number, offset)));
        return starts;
    }

    Optional<Long> firstOffset(int partition) {
        return fromOffset == null ? Optional.empty() : fromOffset.of(partition);
    }

    long endOffset(int partition) {
        return untilOffset == null ? Long.MAX_VALUE : untilOffset.of(partition).orElse(Long.MAX_VALUE);
    }

    List<?> values() {
        return List.of(
                Arrays.asList(
                        fromBeginning, fromOffset, startPartitions, position, group, untilOffset, fromTime, untilTime),
                Arrays.asList(
                        topic,
                        partitions,
                        limit,
                        scanLimit,
                        isolation,
                        allowPartial,
                        allowHeldBack,
                        allowReorderedKeys));
    }

    record Offsets(Map<Integer, Long> byPartition, @Nullable Long forAll) {
        Optional<Long> of(int partition) {
            return Optional.ofNullable(forAll != null ? forAll : byPartition.get(partition));
        }
    }
}
