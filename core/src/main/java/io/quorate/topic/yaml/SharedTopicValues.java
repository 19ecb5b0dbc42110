// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Moves the values that many topics share into the section {@code defaults} when {@link PolicyWriter} writes a file. */
final class SharedTopicValues {
    private static final Set<String> PER_TOPIC_KEYS = Set.of("name", "id", "coPartitionedWith");
    private static final String CONFIGS = "configs";

    private SharedTopicValues() {}

    /**
     * Returns the defaults, and removes them from the topics' maps. A key's most frequent value becomes a default if at least two topics,
     * and at least half of all, have that value. A key that some topic lacks gets no default, because that topic would inherit it.
     */
    static Map<String, Object> extractDefaults(List<Map<String, Object>> topics) {
        Map<String, Object> common = new LinkedHashMap<>();
        if (topics.size() < 2) {
            return common;
        }
        for (String word : List.copyOf(topics.getFirst().keySet())) {
            if (word.equals(CONFIGS)) {
                Map<String, Object> configs = extractDefaults(
                        topics.stream().map(SharedTopicValues::configs).toList());
                if (!configs.isEmpty()) {
                    common.put(CONFIGS, configs);
                    topics.stream().filter(topic -> configs(topic).isEmpty()).forEach(topic -> topic.remove(CONFIGS));
                }
            } else if (!PER_TOPIC_KEYS.contains(word)) {
                mostFrequent(word, topics).ifPresent(value -> {
                    common.put(word, value);
                    topics.forEach(topic -> topic.remove(word, value));
                });
            }
        }
        return common;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> configs(Map<String, Object> topic) {
        return (Map<String, Object>) topic.getOrDefault(CONFIGS, Map.of());
    }

    private static Optional<Object> mostFrequent(String word, List<Map<String, Object>> topics) {
        Map<Object, Integer> counts = new HashMap<>();
        Object most = null;
        for (Map<String, Object> topic : topics) {
            Object value = topic.get(word);
            if (value == null) {
                return Optional.empty();
            }
            int count = counts.merge(value, 1, Integer::sum);
            if (most == null || count > counts.getOrDefault(most, 0)) {
                most = value;
            }
        }
        int count = most == null ? 0 : counts.getOrDefault(most, 0);
        return count > 1 && 2 * count >= topics.size() ? Optional.ofNullable(most) : Optional.empty();
    }
}
