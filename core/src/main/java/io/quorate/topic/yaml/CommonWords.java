// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds what most topics have in common, so that a file says it once. */
final class CommonWords {
    private static final Set<String> OF_ONE_TOPIC = Set.of("name", "id", "coPartitionedWith");
    private static final String CONFIGS = "configs";

    private CommonWords() {}

    /**
     * Takes the most frequent value of each word from the topics that have it, and returns those. A word that a topic lacks stays where it
     * is, because that topic would get it.
     */
    static Map<String, Object> takeOut(List<Map<String, Object>> topics) {
        Map<String, Object> common = new LinkedHashMap<>();
        if (topics.size() < 2) {
            return common;
        }
        for (String word : List.copyOf(topics.get(0).keySet())) {
            if (word.equals(CONFIGS)) {
                Map<String, Object> configs =
                        takeOut(topics.stream().map(CommonWords::configs).toList());
                if (!configs.isEmpty()) {
                    common.put(CONFIGS, configs);
                    topics.stream().filter(topic -> configs(topic).isEmpty()).forEach(topic -> topic.remove(CONFIGS));
                }
            } else if (!OF_ONE_TOPIC.contains(word)) {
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
