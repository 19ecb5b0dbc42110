// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.result.OperationResult;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;

/**
 * The result of reading the records that a {@link RecordQuery} selects. The result also lists anything that could not be read. Immutable,
 * except for the records themselves.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class ReadResult<K, V> implements OperationResult {
    private static final int MAX_LINES = 20;

    private final String topic;
    private final List<ConsumerRecord<K, V>> records;
    private final long count;
    private final long unreadable;
    private final SortedMap<Integer, Long> nextOffsets;
    private final SortedMap<Integer, Long> heldBack;
    private final List<Gap> gaps;
    private final List<String> notes;
    private final List<Gap> unverified;
    private final ReadPosition position;
    private final long countBehindNewerRecord;
    private final String continuation;

    ReadResult(Reading<K, V> reading, List<ConsumerRecord<K, V>> records, SortedMap<Integer, Long> reached) {
        SortedMap<Integer, Long> next = new TreeMap<>(reached);
        // A later run may select the records that were too new for this one, so neither a read nor a copy resumes past
        // them.
        reading.firstOffsetPastEndTime.forEach((partition, offset) -> next.merge(partition, offset, Math::min));
        this.topic = reading.selection.topic;
        this.records = List.copyOf(records);
        this.count = reading.count;
        this.unreadable = reading.unreadable;
        this.nextOffsets = Collections.unmodifiableSortedMap(next);
        this.heldBack = Collections.unmodifiableSortedMap(new TreeMap<>(reading.heldBack));
        this.gaps = List.copyOf(reading.gaps);
        this.notes = List.copyOf(reading.notes);
        this.unverified = List.copyOf(reading.unverified);
        this.position = positionOf(reading, next);
        this.countBehindNewerRecord = reading.countBehindNewerRecord;
        this.continuation = continuationOf(reading, next, position);
    }

    /** Returns the query's position, if any, advanced to the given offsets. The partitions that were not read keep their offsets. */
    private static ReadPosition positionOf(Reading<?, ?> reading, SortedMap<Integer, Long> nextOffsets) {
        ReadPosition start = Objects.requireNonNullElseGet(
                reading.selection.position, () -> ReadPosition.beginningOf(reading.selection.topic));
        SortedMap<Integer, Long> offsets = new TreeMap<>(start.offsets());
        offsets.putAll(nextOffsets);
        Uuid id = reading.topicId().equals(Uuid.ZERO_UUID) ? start.topicId() : reading.topicId();
        return new ReadPosition(start.topic(), id, offsets);
    }

    /** {@return the records read by {@link Records#first} or {@link Records#last}, oldest first; empty for other kinds of read} */
    public List<ConsumerRecord<K, V>> records() {
        return records;
    }

    /** {@return how many records the query selected} */
    public long count() {
        return count;
    }

    /** {@return how many records the deserializers could not read} */
    public long unreadable() {
        return unreadable;
    }

    /**
     * {@return the next offset to read in each partition} To resume, pass the map to {@link RecordQuery#fromOffsets}. If a partition's
     * offsets could not be looked up, the map includes the partition only if the query has a start offset for that partition. The
     * offsets stop at the first record that is too new for {@link RecordQuery#until}.
     */
    public SortedMap<Integer, Long> nextOffsets() {
        return nextOffsets;
    }

    /** {@return the {@link #nextOffsets()} with the topic's id, to store and to pass to {@link RecordQuery#fromPosition}} */
    public ReadPosition position() {
        return position;
    }

    /**
     * {@return how many requested offsets were not read because of an open transaction, by partition} These offsets are not reported in
     * {@link #gaps()}.
     */
    public SortedMap<Integer, Long> heldBack() {
        return heldBack;
    }

    /** {@return a {@link Gap} with the reason for each part of the topic that could not be read} Only the first 1,000 are listed. */
    public List<Gap> gaps() {
        return gaps;
    }

    @Override
    public boolean isSuccess() {
        return gaps.isEmpty();
    }

    @Override
    public List<Gap> problems() {
        return gaps;
    }

    @Override
    public List<Gap> unverified() {
        return unverified;
    }

    @Override
    public Changed changed() {
        return Changed.NOTHING;
    }

    @Override
    public String describe() {
        return "Read " + Text.count(count, "record") + " of topic " + topic
                + (isSuccess() ? "." : "; the result is incomplete.") + details();
    }

    /** Returns the gaps, the notes and whatever else the read left out as lines of text, each preceded by a line break. */
    String details() {
        return lines(gaps.stream().map(gap -> "Not read: " + gap.describe()).toList())
                + lines(notes)
                + lines(unverified.stream()
                        .map(gap -> "Not verified: " + gap.describe())
                        .toList())
                + (countBehindNewerRecord == 0
                        ? ""
                        : "\nNote: resuming starts at the first record that is too new for until(time), and so repeats "
                                + Text.count(countBehindNewerRecord, "older record") + ".")
                + (unreadable == 0 ? "" : "\n" + Text.count(unreadable, "record") + " could not be deserialized.")
                + lines(heldBack.entrySet().stream()
                        .map(held -> "An open transaction holds back " + Text.count(held.getValue(), "offset") + " of "
                                + topic + "-" + held.getKey() + ".")
                        .toList());
    }

    /** How to continue an incomplete copy; some of its partitions may not have answered. */
    String continuation() {
        return continuation;
    }

    private static String continuationOf(
            Reading<?, ?> reading, SortedMap<Integer, Long> nextOffsets, ReadPosition position) {
        if (reading.topicWasRecreated) {
            return "To continue, copy the new topic from its beginning.";
        }
        if (reading.selection.position != null) {
            return "To continue, copy with fromPosition " + position + ".";
        }
        Set<Integer> selected = reading.selection.partitions;
        List<Integer> unlocated = IntStream.range(0, reading.partitionCount())
                .boxed()
                .filter(number -> (selected == null || selected.contains(number)) && !nextOffsets.containsKey(number))
                .toList();
        if (nextOffsets.isEmpty()) {
            return "To continue, repeat the copy.";
        }
        return unlocated.isEmpty()
                ? "To continue, copy with fromOffsets " + nextOffsets + "."
                : "To continue, copy partitions " + nextOffsets.keySet() + " with fromOffsets " + nextOffsets
                        + ", and partitions " + unlocated + " with the original start.";
    }

    static String lines(List<String> lines) {
        return Text.lines(lines, MAX_LINES, "").stream().map(Lines::next).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return describe();
    }
}
