// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Where a read or a copy resumes. Unlike plain offsets, it has the topic's id, so {@link RecordQuery#fromPosition} notices if the topic was
 * deleted and created again. Store {@link #toString()}, and {@link #parse} it for the next run. Immutable.
 *
 * @param topic the topic name
 * @param topicId the topic's id, or {@link Uuid#ZERO_UUID} if it is unknown, as before Kafka 2.8
 * @param offsets the next offset to read, by partition; a partition without one is read from its oldest record
 */
public record ReadPosition(String topic, Uuid topicId, SortedMap<Integer, Long> offsets) {
    // Users store this text. Another format must have another shape, so that both can be parsed.
    private static final Pattern TEXT = Pattern.compile("(.+):([\\w-]{22})?:([\\d=,]*)");
    private static final Pattern OFFSET = Pattern.compile("(\\d{1,9})=(\\d{1,19})");

    /** Checks the values, and copies the map. */
    public ReadPosition {
        if (requireNonNull(topic, "topic").isBlank()) {
            throw new IllegalArgumentException("The topic name is empty");
        }
        requireNonNull(topicId, "topicId");
        SortedMap<Integer, Long> ascending = new TreeMap<>();
        ascending.putAll(offsets);
        ascending.forEach((partition, offset) -> {
            RecordQuery.requireAtLeast(0, "partition", partition);
            RecordQuery.requireAtLeast(0, "offset", offset);
        });
        offsets = Collections.unmodifiableSortedMap(ascending);
    }

    /**
     * {@return the position for a first run: the oldest record of each partition, in whichever topic has this name}
     *
     * @param topic the topic name
     */
    public static ReadPosition beginningOf(String topic) {
        return new ReadPosition(topic, Uuid.ZERO_UUID, new TreeMap<>());
    }

    /**
     * Parses a stored position. Surrounding white space is ignored.
     *
     * @param text what {@link #toString()} has returned, in any release
     * @return the position
     * @throws IllegalArgumentException if the text is not a position
     */
    public static ReadPosition parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            throw notAPosition(text);
        }
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        for (String entry :
                parts.group(3).isEmpty() ? new String[0] : parts.group(3).split(",", -1)) {
            Matcher offset = OFFSET.matcher(entry);
            if (!offset.matches()
                    || offsets.put(Integer.valueOf(offset.group(1)), Long.valueOf(offset.group(2))) != null) {
                throw notAPosition(text);
            }
        }
        String id = parts.group(2);
        return new ReadPosition(parts.group(1), id == null ? Uuid.ZERO_UUID : Uuid.fromString(id), offsets);
    }

    private static IllegalArgumentException notAPosition(String text) {
        return new IllegalArgumentException(
                "Cannot parse \"" + text + "\" as a position: expected TOPIC:TOPIC_ID:0=OFFSET,1=OFFSET"
                        + " with each partition at most once. For a first run, use ReadPosition.beginningOf(topic).");
    }

    /** {@return the text to store, such as {@code orders:b8tRS7h4TJ2Vt43Dp85v2A:0=20,1=5}} An unknown id is left empty. */
    @Override
    public String toString() {
        return topic + ":" + (topicId.equals(Uuid.ZERO_UUID) ? "" : topicId.toString()) + ":"
                + offsets.entrySet().stream()
                        .map(next -> next.getKey() + "=" + next.getValue())
                        .collect(Collectors.joining(","));
    }
}
