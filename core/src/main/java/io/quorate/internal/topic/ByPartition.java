// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * A mutable map from partitions to values that looks up the topic first, and then the partition number. Reads of the offsets of many
 * partitions use it instead of a {@code HashMap}, because the hash codes of {@code TopicPartition} collide in great numbers if topics have
 * numbered names.
 *
 * <p>The class also has the order in which plans and results list partitions, {@link #ORDER}.
 */
public final class ByPartition<V> {
    /** Orders partitions by topic name, then by partition number. */
    public static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private final Map<String, Map<Integer, V>> valuesByTopic = new LinkedHashMap<>();

    /** Returns an unmodifiable copy of a map, sorted by {@link #ORDER}. */
    public static <V> Map<TopicPartition, V> sorted(Map<TopicPartition, V> map) {
        Map<TopicPartition, V> copy = new TreeMap<>(ORDER);
        copy.putAll(map);
        return Collections.unmodifiableMap(copy);
    }

    /** Creates an empty map. */
    public ByPartition() {}

    /** Sets the value of a partition, and replaces any earlier one. */
    public void put(TopicPartition partition, V value) {
        valuesByTopic
                .computeIfAbsent(partition.topic(), topic -> new HashMap<>())
                .put(partition.partition(), value);
    }

    public boolean contains(TopicPartition partition) {
        return valuesByTopic.getOrDefault(partition.topic(), Map.of()).containsKey(partition.partition());
    }

    /** Returns the value of a partition, or throws {@code IllegalArgumentException} if it has none. */
    public V get(TopicPartition partition) {
        V value = valuesByTopic.getOrDefault(partition.topic(), Map.of()).get(partition.partition());
        if (value == null) {
            throw new IllegalArgumentException("No entry for partition " + partition);
        }
        return value;
    }

    /** Returns all values, grouped by topic. */
    public List<V> values() {
        List<V> all = new ArrayList<>();
        valuesByTopic.values().forEach(ofTopic -> all.addAll(ofTopic.values()));
        return all;
    }
}
